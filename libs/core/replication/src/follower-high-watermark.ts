import { maxOffset, minOffset, offset, type Offset } from '@milena/model';

/**
 * Returns a follower's high watermark after a fetch response: the leader's, capped at the local log end offset. It
 * never decreases, although a new leader may report a lower one because it learned the value late as a follower.
 */
export function followerHighWatermark(known: Offset, leaderHighWatermark: number, logEndOffset: Offset): Offset {
  if (leaderHighWatermark < 0) return known;
  return maxOffset(known, minOffset(offset(leaderHighWatermark), logEndOffset));
}

/** Returns the high watermark after a truncation: the known one, clamped to the log's local start and end offsets. */
export function highWatermarkAfterTruncation(
  known: Offset,
  log: { localLogStartOffset: Offset; logEndOffset: Offset },
): Offset {
  return maxOffset(log.localLogStartOffset, minOffset(known, log.logEndOffset));
}
