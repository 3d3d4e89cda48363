import { MalformedInput } from '@milena/bytes';
import { maxOffset, minOffset, type Offset } from '@milena/model';
import { DiskError } from '@milena/platform';
import { PreparedChange } from './prepared-change';
import type { LogSegment } from '../segments/log-segment';
import { setLogStartOffset } from '../state/log-start';
import type { LogState } from '../state/log-state';
import { TRUNCATION, type TruncationPlan } from './plan-truncation';
import { replaceProducers } from '../producers/replace-producers';
import { addSegment, createPartitionDirectory } from './roll-log';

/**
 * Removes segments in the given order, which must leave a valid log if it is interrupted. The files are renamed before
 * this returns and deleted in the background. Throws DiskError and marks the log as failed, because a segment that was
 * not renamed would rejoin the log at the next start.
 */
export function removeSegments(log: LogState, removed: readonly LogSegment[]): void {
  if (removed.length === 0) return;
  failLogOnError(log, () => {
    for (const segment of removed) segment.markDeleted();
    log.segmentGaps.removeStale(log.segments);
  });
  for (const segment of removed) {
    segment.remove(log.queue).catch((error: unknown) => {
      log.options.logger.error('failed to delete segment files; they stay on disk until the next start', {
        directory: log.options.dir,
        error,
      });
    });
  }
  log.flusher.directoryChanged();
}

/** Implements `PartitionLog.truncateTo`: removes all batches that contain offsets from `to` on. */
export function truncateTo(log: LogState, to: Offset, prepared = new PreparedChange(TRUNCATION)): boolean {
  return failLogOnError(log, () => applyTruncation(log, prepared.take(log, to)));
}

/** Implements `PartitionLog.truncateFullyAndStartAt`: removes all data and starts an empty log at `startOffset`. */
export function truncateFullyAndStartAt(log: LogState, startOffset: Offset, logStartOffset = startOffset): void {
  if (log.segments.isEmpty) createPartitionDirectory(log);
  failLogOnError(log, () => startOver(log, startOffset, logStartOffset));
}

/**
 * Runs a multi-step change and marks the log as failed if a step fails, because the log is then in an unknown state.
 * Corrupt data found on the way is reported as a DiskError with EBADMSG, the code that file systems use for it.
 */
export function failLogOnError<T>(log: LogState, change: () => T): T {
  try {
    return change();
  } catch (cause) {
    const isRotten = cause instanceof MalformedInput;
    const error = isRotten ? new DiskError('EBADMSG', log.options.dir, 'truncate', { cause }) : cause;
    if (error instanceof DiskError) log.flusher.fail(error);
    throw error;
  }
}

function applyTruncation(log: LogState, plan: TruncationPlan): boolean {
  const { to } = plan;
  if (plan.kind === 'nothing') {
    // Epochs may have been assigned beyond the data (KAFKA-10706).
    if (log.epochs.truncateFromEnd(to)) log.flusher.epochsChanged();
    return false;
  }
  if (plan.kind === 'everything') {
    // A tiered log has no producer state for such an offset, and must not claim that the records below it are deleted.
    const start = minOffset(to, log.logStartOffset);
    startOver(log, start, start);
    return true;
  }
  const { end, segment, cut } = plan;
  if (to < log.flusher.recoveryPoint) log.unsyncedMarker.lowerTo(to);
  removeSegments(log, log.segments.takeAbove(to).toReversed());
  if (cut !== undefined) segment.applyCut(cut);
  settle(log, end);
  log.writtenEndOffset = plan.writtenEndOffset;
  log.snapshots.removeWhere((at) => at > end);
  if (plan.producers !== undefined) replaceProducers(log, plan.producers);
  return true;
}

function startOver(log: LogState, startOffset: Offset, logStartOffset: Offset): void {
  log.unsyncedMarker.lowerTo(minOffset(log.flusher.recoveryPoint, startOffset));
  // A crash must not leave a tiered log with its old start, which would pass the skipped offsets off as remote.
  setLogStartOffset(log, maxOffset(log.logStartOffset, logStartOffset));
  const before = log.segments.takeAll();
  // A segment with the name of the new one must go first, and the later ones before it: without it, they would look like
  // a complete log with a later start.
  const namesake = before.findIndex(({ baseOffset }) => baseOffset === startOffset);
  const keptCount = namesake < 0 ? before.length : namesake;
  removeSegments(log, before.slice(keptCount).toReversed());
  addSegment(log, startOffset);
  // Remove the other segments last, because no segment at all would look like data loss after a crash.
  removeSegments(log, before.slice(0, keptCount));
  log.snapshots.removeWhere(() => true);
  log.producers.restore([]);
  log.epochs.clear();
  log.flusher.epochsChanged();
  settle(log, startOffset);
  const isTiered = log.startMarker.offset !== undefined;
  setLogStartOffset(log, isTiered ? logStartOffset : maxOffset(startOffset, logStartOffset));
}

function settle(log: LogState, end: Offset): void {
  log.truncations += 1;
  log.logEndOffset = end;
  log.doubtfulFrom = undefined;
  log.unwritten.truncated(end);
  setLogStartOffset(log, minOffset(log.logStartOffset, end));
  log.firstDirtyOffset = minOffset(log.firstDirtyOffset, end);
  if (log.epochs.truncateFromEnd(end)) log.flusher.epochsChanged();
  if (log.flusher.truncated(end)) log.options.onRecoveryPointLowered();
}
