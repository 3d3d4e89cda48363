import { dataText, printable, type GatewayOptions } from '@milena/cli-runtime';
import { messageJson, withGateway } from '@milena/cli-runtime/gateway';
import { sizeText } from '@milena/model';
import { TopicService } from '@milena/proto/admin/topic';
import {
  PartitionVerificationSchema,
  ReplicaProblem_Kind,
  type PartitionVerification,
} from '@milena/proto/admin/verification';

export interface VerifyOptions extends GatewayOptions {
  readonly partition: readonly number[];
}

/** The exit codes of a completed check. They differ from those of a failed command, so that scripts can tell them apart. */
const EXIT_CODES = { intact: 0, problems: 4, incomplete: 5 };

/** `milena topic verify`. As text, it prints each partition as soon as its check ends. */
export async function verifyTopic(topic: string, options: VerifyOptions): Promise<void> {
  const request = { name: `topics/${topic}`, partitionIndexes: [...options.partition] };
  const partitions: PartitionVerification[] = [];
  await withGateway(options, async (gateway) => {
    for await (const { partition } of gateway.client(TopicService).verifyTopic(request)) {
      if (partition === undefined) continue;
      partitions.push(partition);
      if (options.output === 'table') process.stdout.write(partitionText(topic, partition));
    }
  });
  if (options.output !== 'table') {
    const data = partitions.map((each) => messageJson(PartitionVerificationSchema, each));
    process.stdout.write(await dataText(options.output, data));
  }
  const outcomes = new Set(partitions.map(outcomeOf));
  process.exitCode = EXIT_CODES[(['problems', 'incomplete'] as const).find((each) => outcomes.has(each)) ?? 'intact'];
}

function outcomeOf({ problemCount, replicas }: PartitionVerification): keyof typeof EXIT_CODES {
  if (problemCount > 0) return 'problems';
  return replicas.some(({ error }) => error !== '') ? 'incomplete' : 'intact';
}

function partitionText(topic: string, partition: PartitionVerification): string {
  const { partitionIndex, replicas, problems, problemCount } = partition;
  const unchecked = replicas.filter(({ error }) => error !== '');
  const size = sizeText(replicas.reduce((sum, { checkedBytes }) => sum + checkedBytes, 0n));
  const outcome = problemCount > 0 ? `${problemCount} problem${problemCount === 1 ? '' : 's'}` : outcomeOf(partition);
  const lines = [
    `${topic}-${partitionIndex}: ${outcome} (checked ${replicas.length - unchecked.length} of ${replicas.length} replicas, ${size})`,
    ...problems.map(({ kind, brokerId, segmentBaseOffset, startOffset = 0n, endOffset = 0n, reason }) => {
      const segment = `${String(segmentBaseOffset).padStart(20, '0')}.log`;
      const offsets =
        endOffset > startOffset ? `offsets ${startOffset} to ${endOffset - 1n}` : `before offset ${endOffset}`;
      const what = kind === ReplicaProblem_Kind.CORRUPT ? 'corrupt' : 'diverged';
      return `  broker ${brokerId}, segment ${segment}, ${offsets}: ${what} (${reason})`;
    }),
    ...(problemCount > problems.length ? [`  and ${problemCount - problems.length} more problems`] : []),
    ...unchecked.map(
      ({ brokerId, endOffset, error, errorMessage }) =>
        `  broker ${brokerId} was not checked from offset ${endOffset}: ${error}: ${errorMessage}`,
    ),
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}
