import { lagByTopic, totalLag } from '@milena/model/group-lag';
import type { GroupOffset } from '@milena/proto/admin/group';
import type { Sample } from '../../charts/samples';
import { topicOf } from '../../cluster/topic-of';

/** A chart with more lines is not legible. */
const LINES_MAX = 5;

/** The lag of some partitions. A sum is undefined if the lag of one of its partitions is unknown. */
export interface GroupLag {
  readonly total: number | undefined;
  /** By the resource name of the topic, in order. */
  readonly byTopic: ReadonlyMap<string, number | undefined>;
}

type PartitionLag = Pick<GroupOffset, 'topic' | 'lag'>;

export function sumLag(offsets: readonly PartitionLag[]): GroupLag {
  const partitions = offsets
    .map(({ topic, lag }) => ({ topic, lag: lag === undefined ? undefined : Number(lag) }))
    .sort((left, right) => (left.topic < right.topic ? -1 : 1));
  return { total: totalLag(partitions.map(({ lag }) => lag)), byTopic: lagByTopic(partitions) };
}

/** One line per topic, or one line for the sum of many topics. */
export function lagSample({ total, byTopic }: GroupLag): Sample {
  const lines =
    byTopic.size > LINES_MAX
      ? [['All topics', total] as const]
      : [...byTopic].map(([name, lag]) => [topicOf(name), lag] as const);
  return Object.fromEntries(lines.map(([name, lag]) => [name, lag ?? null]));
}
