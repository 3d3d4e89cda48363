import { idIn } from '@milena/cli-runtime';
import { printMessage } from '@milena/cli-runtime/gateway';
import {
  MirrorPartition_Stop_Reason as Reason,
  PauseMirrorResponseSchema,
  ResumeMirrorResponseSchema,
  type MirrorPartition,
} from '@milena/proto/admin/mirror';
import { printWarnings } from '../print-warnings';
import {
  partitionsOf,
  topicsAfterCutover,
  topicsOf,
  withScope,
  type MirrorScope,
  type ScopeOptions,
} from './mirror-scope';
import { counted, cutoverWarnings, FAILOVER_COLUMNS, linesText, printTopics } from './mirror-text';

interface StateOptions extends ScopeOptions {
  readonly dryRun: boolean;
}

interface ResumeOptions extends StateOptions {
  readonly truncate: boolean;
  readonly acceptMissedTombstones: boolean;
}

/** `milena mirror pause`. */
export async function pause(link: string, options: StateOptions): Promise<void> {
  const { output, dryRun } = options;
  const response = await withScope(link, options, ({ client, name, topics }) =>
    client.pauseMirror({ name, topics, validateOnly: dryRun }),
  );
  if (output !== 'table') return await printMessage(output, PauseMirrorResponseSchema, response);
  process.stdout.write(
    `${dryRun ? 'Would pause' : 'Paused'} ${counted(response.topicCount, 'topic')} of link ${link}.\n`,
  );
}

/** `milena mirror resume`. */
export async function resume(link: string, options: ResumeOptions): Promise<void> {
  const { output, dryRun, truncate, acceptMissedTombstones } = options;
  const { response, stopped } = await withScope(link, options, async (scope) => {
    const { client, name, topics } = scope;
    const stopped = await stoppedPartitions(scope);
    const response = await client.resumeMirror({
      name,
      topics,
      truncate,
      acceptMissedTombstones,
      validateOnly: dryRun,
    });
    return { stopped, response };
  });
  const diverged = stopped.filter(({ stop }) => stop?.reason === Reason.SOURCE_TRUNCATED);
  const expired = stopped.filter(({ stop }) => stop?.reason === Reason.TOMBSTONES_EXPIRED);
  const outcome = acceptMissedTombstones
    ? 'may retain deleted keys and aborted records'
    : 'stays stopped, because it may have missed tombstones; only resume --accept-missed-tombstones continues';
  printWarnings(expired.map(({ topic, partitionIndex }) => `${idIn('topics', topic)}-${partitionIndex} ${outcome}`));
  if (!truncate)
    printWarnings(
      diverged.map(
        (each) => `a partition stays stopped; only resume --truncate continues, and deletes ${rangeText(each)}`,
      ),
    );
  if (output !== 'table') return await printMessage(output, ResumeMirrorResponseSchema, response);
  const deleted = truncate ? diverged.map((each) => `${dryRun ? 'Would delete' : 'Deleting'} ${rangeText(each)}.`) : [];
  const resumed = `${dryRun ? 'Would resume' : 'Resumed'} ${counted(response.topicCount, 'topic')} of link ${link}.`;
  process.stdout.write(linesText([...deleted, resumed]));
}

async function stoppedPartitions(scope: MirrorScope): Promise<readonly MirrorPartition[]> {
  const topics = (await topicsOf(scope, 'stopped_partition_count > 0')).map(({ name }) => name);
  return topics.length === 0 ? [] : partitionsOf({ ...scope, topics });
}

function rangeText({ topic, partitionIndex, stop }: MirrorPartition): string {
  const { offset = 0n, endOffset = 0n } = stop ?? {};
  return `${counted(endOffset - offset, 'offset')} of ${idIn('topics', topic)}-${partitionIndex}, from offset ${offset} on`;
}

/** `milena mirror failover`. */
export async function failover(link: string, options: StateOptions): Promise<void> {
  const { output, dryRun } = options;
  const [mirrorTopics, partitions] = await withScope(link, options, async (scope) => {
    const { client, name, topics } = scope;
    const { topicCount } = await client.failoverMirror({ name, topics, validateOnly: dryRun });
    // Before the next call, so that its failure cannot be mistaken for a failure of the failover.
    process.stderr.write(
      `${dryRun ? 'Would make' : 'Made'} ${counted(topicCount, 'topic')} of link ${link} writable.\n`,
    );
    return [await topicsAfterCutover(scope), await partitionsOf(scope)] as const;
  });
  await printTopics(output, mirrorTopics, FAILOVER_COLUMNS);
  printWarnings(cutoverWarnings(mirrorTopics, partitions));
  const unknown = mirrorTopics.filter(({ lag }) => lag === undefined).length;
  const suffix = unknown > 0 ? ` The lag of ${counted(unknown, 'topic')} is unknown.` : '';
  process.stderr.write(
    `The lag is as of the last contact with the source, which may have received more records.${suffix}\n`,
  );
}
