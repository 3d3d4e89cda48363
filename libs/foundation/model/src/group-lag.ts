import type { ReadableOffsets } from './group-offsets';
import { topicPartitionName, type TopicPartition } from './topic-partition';

/** A group's position in one partition. */
export interface GroupPosition {
  /** The committed offset, or the start offset of a share group. Undefined if the group has none in the partition. */
  readonly offset?: number | bigint | undefined;
  /** The lag that the coordinator of a share group reports, negative if unknown. Undefined for other groups. */
  readonly shareLag?: number | undefined;
}

/**
 * Returns the partitions that count in a group's lag although it has no offset in them. A group is expected to read all
 * partitions of the topics that it subscribes to or has an offset in. Assignments would not do: they are empty during a
 * rebalance and after a crash, and the coordinator does not know those of consumers that assign partitions themselves.
 */
export function uncommittedPartitions(
  group: { readonly committed: readonly TopicPartition[]; readonly subscribedTopics: Iterable<string> },
  partitionCountOf: (topic: string) => number | undefined,
): TopicPartition[] {
  const committed = new Set(group.committed.map(topicPartitionName));
  const topics = new Set([...group.committed.map(({ topic }) => topic), ...group.subscribedTopics]);
  return [...topics]
    .flatMap((topic) => Array.from({ length: partitionCountOf(topic) ?? 0 }, (_, partition) => ({ topic, partition })))
    .filter((each) => !committed.has(topicPartitionName(each)));
}

/**
 * Returns the number of offsets from a position up to the high watermark. Records below the log start offset are deleted
 * and can never be consumed, so they do not count; `missedRecords` counts them.
 */
export function consumerLag(position: number, { logStartOffset, highWatermark }: ReadableOffsets): number {
  return Math.max(0, highWatermark - Math.max(position, logStartOffset));
}

/**
 * Returns the lag of a group of any type in one partition, or undefined if it is unknown. `log` must be current. Without
 * an offset, all records count. A share group may have acknowledged records after its offset, so only its coordinator
 * knows its lag.
 */
export function partitionLag(
  { offset = 0, shareLag }: GroupPosition,
  log: ReadableOffsets | undefined,
): number | undefined {
  if (shareLag !== undefined) return shareLag < 0 ? undefined : shareLag;
  if (log === undefined) return undefined;
  // An offset beyond the end was committed in a log that has since been truncated, and proves nothing about its records.
  if (offset > log.highWatermark && log.highWatermark > log.logStartOffset) return undefined;
  return consumerLag(Number(offset), log);
}

/** Returns the number of offsets that were deleted before a group reached them, or undefined if it is unknown. */
export function missedRecords({ offset }: GroupPosition, log: ReadableOffsets | undefined): number | undefined {
  return offset === undefined || log === undefined ? undefined : Math.max(0, log.logStartOffset - Number(offset));
}

/**
 * Returns the sum of lags, or undefined if one is unknown: a partial sum would hide that a group is behind. The sum of no
 * lags is unknown too, because a group that has crashed before its first commit has no known partitions.
 */
export function totalLag(lags: readonly (number | undefined)[]): number | undefined {
  return lags.length === 0 || lags.includes(undefined) ? undefined : lags.reduce((sum = 0, lag = 0) => sum + lag, 0);
}

/** Returns the `totalLag` of each topic. */
export function lagByTopic(
  partitions: readonly { readonly topic: string; readonly lag: number | undefined }[],
): ReadonlyMap<string, number | undefined> {
  const sums = new Map<string, number | undefined>();
  for (const { topic, lag } of partitions) sums.set(topic, sums.has(topic) ? totalLag([sums.get(topic), lag]) : lag);
  return sums;
}
