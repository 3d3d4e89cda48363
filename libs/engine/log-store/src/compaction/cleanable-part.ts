import type { Offset, TimestampMs } from '@milena/model';

/** The limits that determine how much of a log may be compacted. */
export interface CleanableBounds {
  /** The first offset that must not be compacted, because it is uncommitted or belongs to an open transaction. */
  readonly firstUnstable: Offset;
  readonly now: TimestampMs;
  /** The topic's `min.compaction.lag.ms`. */
  readonly minLagMs: number;
  /** The topic's `max.compaction.lag.ms`. */
  readonly maxLagMs: number;
}

/** The part of a log that is eligible for compaction. */
export interface CleanablePart {
  /**
   * Exclusive end of the cleanable range, which starts at the first dirty offset and consists of complete closed
   * segments.
   */
  readonly firstUncleanable: Offset;
  readonly cleanBytes: number;
  readonly cleanableBytes: number;
  /** How far the age of the oldest cleanable record exceeds `max.compaction.lag.ms`, or 0 if it does not. */
  readonly delayMs: number;
}
