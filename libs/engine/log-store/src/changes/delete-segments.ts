import { failure, invariant, success, type Offset, type Result, type TimestampMs } from '@milena/model';
import { setLogStartOffset } from '../state/log-start';
import type { LogState } from '../state/log-state';
import { countDeletableSegments } from './retention';
import { rollLog } from './roll-log';
import { removeSegments } from './truncate-log';

/** Implements `PartitionLog.deleteRecordsBefore`: advances the log start offset and deletes the segments below it. */
export function deleteRecordsBefore(log: LogState, before: Offset): Result<Offset> {
  if (before > log.logEndOffset) {
    return failure('OFFSET_OUT_OF_RANGE', `offset ${before} is above the log end offset ${log.logEndOffset}`);
  }
  moveLogStart(log, before);
  let below = 0;
  while (below < log.segments.all.length - 1 && log.segments.endOf(below, log.logEndOffset) <= before) below += 1;
  dropFirst(log, below);
  return success(log.logStartOffset);
}

/**
 * Implements `PartitionLog.deleteOldSegments`: applies time and size retention and returns the number of deleted
 * segments.
 */
export function deleteOldSegments(log: LogState, now: TimestampMs, highWatermark: Offset): number {
  const count = countExpired(log, now, highWatermark);
  if (count === 0 || count < log.segments.all.length) return deleteFirst(log, count, highWatermark);
  // The closed segments go first: on a full disk the roll waits for their space, and would hold them back.
  const closed = deleteFirst(log, count - 1, highWatermark);
  rollLog(log, { deletesAll: true });
  return closed + deleteFirst(log, 1, highWatermark);
}

/** Implements `PartitionLog.countExpiredOffsets`. */
export function countExpiredOffsets(log: LogState, now: TimestampMs, highWatermark: Offset): number {
  const count = countExpired(log, now, highWatermark);
  return count === 0 ? 0 : Math.max(0, log.segments.endOf(count - 1, log.logEndOffset) - log.logStartOffset);
}

function countExpired(log: LogState, now: TimestampMs, highWatermark: Offset): number {
  const { segments, config, logStartOffset, logEndOffset } = log;
  return countDeletableSegments({
    segments,
    config,
    logStartOffset,
    logEndOffset,
    highWatermark,
    now,
    isUploaded: false,
  });
}

/** Deletes the first `count` segments for retention, and returns `count`. */
function deleteFirst(log: LogState, count: number, highWatermark: Offset): number {
  if (count === 0) return 0;
  const end = log.segments.endOf(count - 1, log.logEndOffset);
  invariant(end <= highWatermark, 'retention must not delete uncommitted records', {
    dir: log.options.dir,
    end,
    highWatermark,
  });
  moveLogStart(log, end);
  dropFirst(log, count);
  return count;
}

/** Advances the log start offset, and drops the leader epochs below it. */
export function moveLogStart(log: LogState, to: Offset): void {
  if (to <= log.logStartOffset) return;
  setLogStartOffset(log, to);
  if (log.epochs.truncateFromStart(to)) log.flusher.epochsChanged();
}

function dropFirst(log: LogState, count: number): void {
  if (count === 0) return;
  const { logStartOffset, options } = log;
  const retainedFrom = log.segments.all[count]?.baseOffset;
  invariant(
    retainedFrom !== undefined && retainedFrom <= logStartOffset,
    'only closed segments below the log start offset may be deleted',
    { dir: options.dir, retainedFrom, logStartOffset },
  );
  dropFirstSegments(log, count);
}

/** Deletes the first `count` segments, which must be closed, and their producer snapshots. */
export function dropFirstSegments(log: LogState, count: number): void {
  removeSegments(log, log.segments.takeFirst(count));
  const first = log.segments.first.baseOffset;
  log.snapshots.removeWhere((at) => at < first);
}
