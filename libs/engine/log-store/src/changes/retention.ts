import type { Offset, TimestampMs } from '@milena/model';
import type { LogConfig } from '../base/log-config';
import type { SegmentList } from '../segments/segment-list';

/** The log state that determines which segments retention deletes. */
export interface RetentionInput {
  readonly segments: SegmentList;
  readonly config: Pick<LogConfig, 'retentionMs' | 'retentionBytes'>;
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  readonly highWatermark: Offset;
  readonly now: TimestampMs;
  /** Whether the remote log has the records below `highWatermark`, so that deleting their segments loses none. */
  readonly isUploaded: boolean;
}

/**
 * Counts the oldest segments that may be deleted: those below the log start offset, those whose newest record (or,
 * without timestamps, modification time) is older than `retentionMs`, and those without which the log still has
 * `retentionBytes`. It never counts a segment that extends above the high watermark, or an empty active segment. If it
 * counts the active segment, the caller must roll first.
 */
export function countDeletableSegments(input: RetentionInput): number {
  const { segments, config, logStartOffset, logEndOffset, highWatermark, now, isUploaded } = input;
  let excessBytes = config.retentionBytes === undefined ? -1 : segments.sizeInBytes - config.retentionBytes;
  let count = 0;
  for (const [index, segment] of segments.all.entries()) {
    const end = segments.endOf(index, logEndOffset);
    if (end > highWatermark || (segment === segments.active && segment.size === 0)) break;
    // One timestamp in the future must not keep all later segments on the disk.
    const timestamp = (): number =>
      isUploaded && segment.largestTimestamp > now ? segment.lastModifiedMs : segment.largestTimestamp;
    const isTooOld = config.retentionMs !== undefined && now - timestamp() > config.retentionMs;
    excessBytes -= segment.size;
    if (end > logStartOffset && !isTooOld && excessBytes < 0) break;
    count += 1;
  }
  return count;
}
