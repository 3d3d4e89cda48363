import { clampOffset, type ReadableOffsets } from './group-offsets';
import { failure, success, type Result } from './result';
import { topicPartitionName, type TopicPartition } from './topic-partition';

const NAMED_MAX = 10;

/** The offset that a reset requests for a partition, and the offsets that the partition has. */
export interface RequestedOffset extends TopicPartition, ReadableOffsets {
  readonly wanted: number;
}

/**
 * Rejects a reset to an offset that no partition has reached. Such a number is a mistake, often a timestamp, and the
 * nearest offset would skip every unread record.
 */
export function checkOffsetReached(requests: readonly RequestedOffset[]): Result<void> {
  const [first] = requests;
  if (first === undefined || requests.some(({ wanted, highWatermark }) => wanted <= highWatermark))
    return success(undefined);
  const endMax = requests.reduce((most, { highWatermark }) => Math.max(most, highWatermark), 0);
  return failure(
    'INVALID_REQUEST',
    `offset ${first.wanted} is beyond the end of every selected partition of topic ${first.topic} (at most ${endMax}); ` +
      'to skip all records, reset to the end, and for a timestamp, reset to a time',
  );
}

/** Warns, as `kafka-consumer-groups` does, of the partitions that get the nearest offset instead of the requested one. */
export function outOfRangeWarnings(requests: readonly RequestedOffset[]): readonly string[] {
  const moved = requests.filter((each) => clampOffset(each.wanted, each) !== each.wanted);
  const warnings = moved.slice(0, NAMED_MAX).map((each) => {
    const side = each.wanted > each.highWatermark ? 'beyond the end' : 'before the start';
    return `offset ${each.wanted} is ${side} of ${topicPartitionName(each)}; using ${clampOffset(each.wanted, each)}`;
  });
  const more = moved.length - NAMED_MAX;
  return more > 0 ? [...warnings, `the offset is out of range in ${more} more partitions`] : warnings;
}
