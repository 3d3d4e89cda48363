import type { PartitionLog } from '@milena/log-store';
import { success, type Result } from '@milena/model';

/**
 * Copies the next records of a log that is in use to another one of the same partition; the bytes copied, 0 when `to` has all.
 * Where the log was cut meanwhile, or now starts later, the copy begins anew.
 */
export function copySlice(from: PartitionLog, to: PartitionLog, maxBytes: number): Result<number> {
  if (!isPrefix(to, from)) to.truncateFullyAndStartAt(from.logStartOffset);
  if (to.logEndOffset >= from.logEndOffset) return success(0);
  const read = from.read({ from: to.logEndOffset, upTo: from.logEndOffset, maxBytes, minOneBatch: true });
  if (!read.ok) return read;
  const { records } = read.value;
  if (records.length === 0) return success(0);
  const appended = to.appendAsFollower(records);
  return appended.ok ? success(records.length) : appended;
}

/** Copies what is left at once, and what no record says: the newest epoch, and where the log starts. */
export function completeCopy(from: PartitionLog, to: PartitionLog, maxBytes: number): Result<void> {
  for (;;) {
    const copied = copySlice(from, to, maxBytes);
    if (!copied.ok) return copied;
    if (copied.value === 0) break;
  }
  if (from.latestEpoch > to.latestEpoch) to.assignEpochStartOffset(from.latestEpoch, to.logEndOffset);
  if (from.logStartOffset <= to.logStartOffset) return success(undefined);
  const deleted = to.deleteRecordsBefore(from.logStartOffset);
  return deleted.ok ? success(undefined) : deleted;
}

/** Whether `log` has nothing that `other` has not: logs with an epoch in common are the same up to where it ends in both. */
function isPrefix(log: PartitionLog, other: PartitionLog): boolean {
  if (log.logEndOffset < other.logStartOffset) return false;
  if (log.logEndOffset === log.logStartOffset) return log.logEndOffset <= other.logEndOffset;
  const { epoch, endOffset } = other.endOffsetForEpoch(log.latestEpoch);
  return epoch === log.latestEpoch && log.logEndOffset <= endOffset;
}
