import { addOffset, type Offset } from '@milena/model';
import type { BackupSegment, CompactedBackup } from './partition-backup';

/** A backup that has this many times the size of its log is uploaded again. */
const GROWTH_MAX = 2;
/** After this many times the retention of points, the records that compaction has removed leave the backup too. */
const FULL_UPLOAD_RETENTIONS = 7;
const FULL_UPLOAD_MS_MIN = 3_600_000;

/** The leader's log. `PartitionLog` describes the fields. */
interface LogFacts {
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  readonly purgeOffset: Offset;
  readonly firstDirtyOffset: Offset;
  readonly sizeInBytes: number;
  epochAt(at: Offset): number;
}

interface Limits {
  readonly nowMs: number;
  /** `remote.log.backup.retention.ms`. */
  readonly retentionMs: number;
  /** The size of a full backup segment. */
  readonly segmentBytes: number;
}

/**
 * Returns the segments of the previous backup that the next one retains. The leader uploads its log from their end on, and
 * all of it if there are none.
 */
export function continuedSegments(previous: CompactedBackup, log: LogFacts, limits: Limits): readonly BackupSegment[] {
  const { endOffset, lastEpoch } = previous;
  // After an unclean election, the log has other records at the backup's offsets.
  if (endOffset <= log.logStartOffset || endOffset > log.logEndOffset) return [];
  if (log.epochAt(addOffset(endOffset, -1)) !== lastEpoch || log.logStartOffset < previous.startOffset) return [];
  // Without a tombstone or an abort marker that the log no longer has, the backup would bring old records back.
  if (log.purgeOffset > endOffset) return [];
  const segments = previous.segments.filter((segment) => segment.endOffset > log.logStartOffset);
  const backupBytes = segments.reduce((sum, { batchBytes }) => sum + batchBytes, 0);
  const ageMsMax = Math.max(FULL_UPLOAD_MS_MIN, FULL_UPLOAD_RETENTIONS * limits.retentionMs);
  const isOld = Math.abs(limits.nowMs - previous.fullUploadMs) > ageMsMax;
  if (backupBytes > GROWTH_MAX * log.sizeInBytes || (isOld && log.firstDirtyOffset > previous.compactedOffset))
    return [];
  return log.logEndOffset === endOffset ? segments : withoutSmallTail(segments, log.purgeOffset, limits.segmentBytes);
}

/**
 * Drops the last segments, to be uploaded again as one, while each is at most twice as large as those after it together. A
 * backup thus has a logarithmic number of small segments, and a byte is uploaded a logarithmic number of times.
 */
function withoutSmallTail(
  segments: readonly BackupSegment[],
  purgeOffset: Offset,
  segmentBytes: number,
): readonly BackupSegment[] {
  let from = segments.length - 1;
  let tailBytes = segments[from]?.batchBytes ?? 0;
  for (const { batchBytes, baseOffset } of segments.slice(0, -1).reverse()) {
    if (batchBytes > 2 * tailBytes || tailBytes + batchBytes > segmentBytes || baseOffset < purgeOffset) break;
    tailBytes += batchBytes;
    from -= 1;
  }
  return from < segments.length - 1 ? segments.slice(0, from) : segments;
}
