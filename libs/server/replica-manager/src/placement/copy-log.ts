import { fetchResult, type LogRead, type LogReadResult, type PartitionLog } from '@milena/log-store';
import { failure, success, type Result } from '@milena/model';

/**
 * Copies the next records, up to `maxBytes`, from a live log to its future log. Returns the bytes copied, or 0 if `to`
 * has caught up. If `from` was truncated below the end of `to`, or now starts after it, the copy starts over.
 */
export async function copySlice(from: PartitionLog, to: PartitionLog, maxBytes: number): Promise<Result<number>> {
  for (;;) {
    const { truncations } = from;
    const isStale = from.firstLocalEpoch !== undefined && (await endsInMirroredGap(to, from));
    if (from.firstLocalEpoch !== undefined) to.markMirrored(from.firstLocalEpoch);
    if (isStale || !isPrefix(to, from)) {
      if (from.localLogStartOffset === from.logStartOffset) to.startCopyOf(from);
      else await to.tiering.startCopyOf(from.tiering);
    }
    const wanted = nextRead(from, to, maxBytes);
    if (wanted === undefined) return success(0);
    const attempt = from.fetch(wanted);
    // Without a wait for recent records, the copy catches up with a log that is being written.
    const read = attempt.kind === 'ready' || attempt.kind === 'failed' ? fetchResult(attempt) : await attempt.run();
    if (from.truncations === truncations && isPrefix(to, from)) return append(to, read);
  }
}

/**
 * Whether `other` lacks the last batch of `log`, which is mirrored, and has not compacted it. It was then truncated, and has
 * continued after an offset gap that hides this from the leader epochs (decision 88).
 */
async function endsInMirroredGap({ logEndOffset, latestEpoch }: PartitionLog, other: PartitionLog): Promise<boolean> {
  if (latestEpoch < 0 || latestEpoch >= (other.firstLocalEpoch ?? 0)) return false;
  return (await other.gapStartBefore(logEndOffset)) < logEndOffset && logEndOffset > other.firstDirtyOffset;
}

/** Returns the read that continues the copy, or undefined if `to` has caught up. */
function nextRead(from: PartitionLog, to: PartitionLog, maxBytes: number): LogRead | undefined {
  if (isPrefix(to, from)) to.raisePurgeOffset(from.purgeOffset);
  if (to.logEndOffset >= from.logEndOffset) return undefined;
  return { from: to.logEndOffset, upTo: from.logEndOffset, maxBytes, minOneBatch: true };
}

function append(to: PartitionLog, read: Result<LogReadResult>): Result<number> {
  if (!read.ok) return read;
  const { records } = read.value;
  if (records.length === 0) return success(0);
  const appended = to.appendAsFollower(records);
  return appended.ok ? success(records.length) : appended;
}

/**
 * Synchronously copies the remaining records and the latest leader epoch. Returns false if `copySlice` must go on first:
 * because the copy has diverged, or the records are more than `maxBytes` or not in the tail of the log.
 */
export function completeCopy(from: PartitionLog, to: PartitionLog, maxBytes: number): Result<boolean> {
  if (from.isRestarting)
    return failure('OPERATION_NOT_ATTEMPTED', 'the log is restarting at the end of the remote log');
  if (from.firstLocalEpoch !== undefined) to.markMirrored(from.firstLocalEpoch);
  if (!isPrefix(to, from)) return success(false);
  for (let bytesLeft = maxBytes; ;) {
    const wanted = nextRead(from, to, maxBytes);
    if (wanted === undefined) break;
    const attempt = from.fetch(wanted);
    if (bytesLeft <= 0 || (attempt.kind !== 'ready' && attempt.kind !== 'failed')) return success(false);
    const copied = append(to, fetchResult(attempt));
    if (!copied.ok) return copied;
    if (copied.value === 0) break;
    bytesLeft -= copied.value;
  }
  // A switch to a shorter copy would assign the missing offsets again.
  if (to.logEndOffset !== from.logEndOffset) {
    const message = `the copy ends at offset ${to.logEndOffset}, but the log ends at ${from.logEndOffset}`;
    return failure('KAFKA_STORAGE_ERROR', message);
  }
  if (from.latestEpoch > to.latestEpoch) to.assignEpochStartOffset(from.latestEpoch, to.logEndOffset);
  return success(true);
}

/**
 * Whether `log` is a prefix of `other`. Two logs that share a leader epoch are identical up to the smaller of its end
 * offsets, unless `other` has removed tombstones or transaction markers beyond the end of `log` since the copy began.
 */
function isPrefix(log: PartitionLog, other: PartitionLog): boolean {
  if (log.logEndOffset < other.localLogStartOffset) return false;
  if (Math.max(log.logEndOffset, log.purgeOffset) < other.purgeOffset) return false;
  if (log.logEndOffset === log.localLogStartOffset) return log.logEndOffset <= other.logEndOffset;
  const { epoch, endOffset } = other.endOffsetForEpoch(log.latestEpoch);
  return epoch === log.latestEpoch && log.logEndOffset <= endOffset;
}
