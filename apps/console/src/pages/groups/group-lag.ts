import type { GroupOffset } from '@milena/proto/admin/group';
import type { Sample } from '../../charts/samples';
import { topicOf } from '../../cluster/topic-of';

/** A chart with more lines is not legible. */
const LINES_MAX = 5;

/** The lag of some partitions. A sum is undefined if the lag of one of its partitions is unknown. */
export interface GroupLag {
  readonly total: bigint | undefined;
  /** By the resource name of the topic, in order. */
  readonly byTopic: ReadonlyMap<string, bigint | undefined>;
}

type PartitionLag = Pick<GroupOffset, 'topic' | 'lag'>;

const add = (left: bigint | undefined, right: bigint | undefined): bigint | undefined =>
  left === undefined || right === undefined ? undefined : left + right;

export function sumLag(offsets: readonly PartitionLag[]): GroupLag {
  const byTopic = new Map<string, bigint | undefined>(
    offsets
      .map(({ topic }) => topic)
      .sort()
      .map((topic) => [topic, 0n]),
  );
  for (const { topic, lag } of offsets) byTopic.set(topic, add(byTopic.get(topic), lag));
  return { total: [...byTopic.values()].reduce(add, 0n), byTopic };
}

/** One line per topic, or one line for the sum of many topics. */
export function lagSample({ total, byTopic }: GroupLag): Sample {
  const lines =
    byTopic.size > LINES_MAX
      ? [['All topics', total] as const]
      : [...byTopic].map(([name, lag]) => [topicOf(name), lag] as const);
  return Object.fromEntries(lines.map(([name, lag]) => [name, lag === undefined ? null : Number(lag)]));
}
