import { dataText, idIn } from '@milena/cli-runtime';
import { messageJson } from '@milena/cli-runtime/gateway';
import {
  MirrorGroupsVerificationSchema,
  MirrorPartitionVerificationSchema,
  type MirrorGroupsVerification,
  type MirrorPartitionVerification,
} from '@milena/proto/admin/mirror';
import { withScope, type ScopeOptions } from './mirror-scope';
import { counted, linesText } from './mirror-text';

/** The exit codes of a completed comparison, as in `milena topic verify`. */
const EXIT_CODES = { equal: 0, different: 4, incomplete: 5 };

type Outcome = keyof typeof EXIT_CODES;

/** `milena mirror verify`. As text, it prints each partition as soon as its comparison ends. */
export async function verifyMirror(link: string, options: ScopeOptions): Promise<void> {
  const { output } = options;
  const partitions: MirrorPartitionVerification[] = [];
  const groups = await withScope(link, options, async ({ client, name, topics }) => {
    let last: MirrorGroupsVerification | undefined;
    for await (const { result } of client.verifyMirror({ name, topics })) {
      if (result.case === 'groupOffsets') last = result.value;
      if (result.case !== 'mirrorPartition') continue;
      partitions.push(result.value);
      if (output === 'table') process.stdout.write(partitionText(result.value));
    }
    return last;
  });
  const outcomes = new Set([...partitions.map(outcomeOf), groups === undefined ? 'incomplete' : outcomeOf(groups)]);
  // A link without topics must not pass for a verified one.
  if (partitions.length === 0) outcomes.add('incomplete');
  const outcome = (['different', 'incomplete'] as const).find((each) => outcomes.has(each)) ?? 'equal';
  process.exitCode = EXIT_CODES[outcome];
  if (output === 'table') {
    const total = `Result for ${counted(partitions.length, 'partition')} and the group offsets: ${outcome}\n`;
    return void process.stdout.write(`${groups === undefined ? '' : groupsText(groups)}${total}`);
  }
  const data = {
    partitions: partitions.map((each) => messageJson(MirrorPartitionVerificationSchema, each)),
    groupOffsets: groups && messageJson(MirrorGroupsVerificationSchema, groups),
  };
  process.stdout.write(await dataText(output, data));
}

function outcomeOf(result: MirrorPartitionVerification | MirrorGroupsVerification): Outcome {
  if (result.differenceCount > 0) return 'different';
  return result.error !== '' || ('skippedGroupCount' in result && result.skippedGroupCount > 0)
    ? 'incomplete'
    : 'equal';
}

function partitionText(result: MirrorPartitionVerification): string {
  const { topic, partitionIndex, startOffset = 0n, endOffset = 0n, sourceEndOffset = 0n, differences } = result;
  const facts = [
    endOffset > startOffset ? `offsets ${startOffset} to ${endOffset - 1n}` : 'no offsets',
    `equal batches: ${result.equalBatchCount}`,
    result.compactedBatchCount > 0n && `compacted on one side: ${result.compactedBatchCount}`,
    result.error === '' &&
      sourceEndOffset > endOffset &&
      `not mirrored: ${counted(sourceEndOffset - endOffset, 'later offset')}`,
  ];
  return linesText([
    `${idIn('topics', topic)}-${partitionIndex}: ${outcomeOf(result)} (${facts.filter(Boolean).join(', ')})`,
    ...differences.map((each) => `  offsets ${each.startOffset} to ${(each.endOffset ?? 0n) - 1n}: ${each.reason}`),
    ...closingLines(result),
  ]);
}

function groupsText(result: MirrorGroupsVerification): string {
  const { groupCount, offsetCount, pendingOffsetCount, skippedGroupCount, skippedReasons, differences } = result;
  const pending = pendingOffsetCount > 0 ? `, ${pendingOffsetCount} not synced yet` : '';
  if (groupCount === 0 && outcomeOf(result) === 'equal')
    return 'group offsets: none compared (no group of the source has offsets in a read-only topic)\n';
  return linesText([
    `group offsets: ${outcomeOf(result)} (${counted(groupCount, 'group')}, ${counted(offsetCount, 'offset')}${pending})`,
    ...differences.map(({ group, partition, sourceOffset, mirrorOffset }) => {
      const here = mirrorOffset === sourceOffset ? 'other metadata' : (mirrorOffset ?? 'none');
      const where = idIn('topics', partition).replace('/partitions/', '-');
      return `  ${idIn('groups', group)}, ${where}: ${sourceOffset} in the source, ${here} here`;
    }),
    ...(skippedGroupCount > 0 ? [`  ${counted(skippedGroupCount, 'group')} could not be compared:`] : []),
    ...skippedReasons.map((reason) => `    ${reason}`),
    ...closingLines(result),
  ]);
}

function closingLines(result: MirrorPartitionVerification | MirrorGroupsVerification): readonly string[] {
  const omitted = result.differenceCount - result.differences.length;
  return [
    ...(omitted > 0 ? [`  and ${counted(omitted, 'more difference')}`] : []),
    ...(result.error === '' ? [] : [`  the comparison ended early: ${result.error}: ${result.errorMessage}`]),
  ];
}
