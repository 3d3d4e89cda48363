import { MalformedInput } from '@milena/bytes';
import { maxOffset, minOffset, type Offset } from '@milena/model';
import { DiskError } from '@milena/platform';
import { scanHeaders, type ScannedBatch } from './segments/batch-scan';
import type { LogSegment } from './segments/log-segment';
import { setLogStartOffset } from './log-start';
import type { LogState } from './log-state';
import { rebuildProducersOf } from './rebuild-producers';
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
export function truncateTo(log: LogState, to: Offset): boolean {
  const isMirrored = log.mirrorMarker.firstLocalEpoch !== undefined && to < log.logEndOffset;
  return failLogOnError(log, () => truncateSegments(log, isMirrored ? endOfBatchesBelow(log, to) : to));
}

/**
 * Returns the end of the last batch below `to`, or the log start offset if that is between them. The log of a mirror must
 * not end inside an offset gap: no batch would take its followers there, and its last epoch may end earlier at the source.
 */
function endOfBatchesBelow({ segments, logStartOffset }: LogState, to: Offset): Offset {
  const start = minOffset(logStartOffset, to);
  for (const segment of segments.all.filter(({ baseOffset }) => baseOffset < to).reverse()) {
    const end = endOfBatchAt(segment, segment.find(to)?.position ?? segment.size);
    if (end !== undefined) return maxOffset(start, end);
  }
  return start;
}

/** Returns the offset after the batch that ends at the file position `position`, or undefined for position 0. */
function endOfBatchAt(segment: LogSegment, position: number): Offset | undefined {
  if (position === 0) return undefined;
  return [...scanHeaders(segment.file, segment.batchStartBefore(position - 1), position)].at(-1)?.header.nextOffset;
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

function truncateSegments(log: LogState, to: Offset): boolean {
  if (to >= log.logEndOffset) {
    // Epochs may have been assigned beyond the data (KAFKA-10706).
    if (log.epochs.truncateFromEnd(to)) log.flusher.epochsChanged();
    return false;
  }
  if (to < log.segments.first.baseOffset) {
    // A tiered log has no producer state for such an offset, and must not claim that the records below it are deleted.
    const start = minOffset(to, log.logStartOffset);
    startOver(log, start, start);
    return true;
  }
  if (to < log.flusher.recoveryPoint) markTruncation(log, to);
  const above = log.segments.takeAbove(to);
  const activeEnd = above[0]?.baseOffset ?? log.logEndOffset;
  removeSegments(log, above.toReversed());
  const { active } = log.segments;
  const cut = firstBatchToTruncate(active, to, activeEnd);
  // Batches cannot be split, so truncating inside a batch removes all of it.
  const end = cut === undefined ? to : minOffset(to, cut.header.baseOffset);
  if (cut !== undefined) active.truncate(cut.position, end);
  settle(log, end);
  log.writtenEndOffset = endOfBatchAt(active, active.size) ?? active.baseOffset;
  log.snapshots.removeWhere((at) => at > end);
  // A marker that is mirrored, or whose producer has expired, leaves no producer state. Without it, its transaction is open again.
  const { size, mayHaveDropped } = log.producers;
  if (size > 0 || mayHaveDropped || log.mirrorMarker.firstLocalEpoch !== undefined) rebuildProducersOf(log);
  return true;
}

/**
 * Finds the first batch to truncate, or undefined if there is none. Throws MalformedInput if offsets do not increase:
 * the CRC does not cover them, and a corrupt one could cause batches below `to` to be truncated too. Compaction leaves
 * offset gaps between batches, so the batch after the truncation point is checked as well.
 */
function firstBatchToTruncate(segment: LogSegment, to: Offset, end: Offset): ScannedBatch | undefined {
  let found: ScannedBatch | undefined;
  let next: Offset | undefined;
  for (const batch of segment.headersFrom(to)) {
    const { baseOffset, lastOffset, nextOffset } = batch.header;
    if (next !== undefined && baseOffset < next) {
      throw new MalformedInput(`batch starts at offset ${baseOffset}, expected ${next} or higher`);
    }
    if (found !== undefined) return found;
    if (lastOffset >= to) found = batch;
    next = nextOffset;
  }
  if (next !== undefined && next > end)
    throw new MalformedInput(`last batch ends at offset ${next}, beyond the segment end offset ${end}`);
  return found;
}

function startOver(log: LogState, startOffset: Offset, logStartOffset: Offset): void {
  markTruncation(log, minOffset(log.flusher.recoveryPoint, startOffset));
  // A crash must not leave a tiered log with its old start, which would pass the skipped offsets off as remote.
  setLogStartOffset(log, maxOffset(log.logStartOffset, logStartOffset));
  const before = log.segments.takeAll();
  const isNamesake = ({ baseOffset }: LogSegment): boolean => baseOffset === startOffset;
  removeSegments(log, before.filter(isNamesake));
  addSegment(log, startOffset);
  // Remove the old segments last, so that a crash leaves the old log or the new one. No segment at all would look like
  // data loss.
  removeSegments(
    log,
    before.filter((segment) => !isNamesake(segment)),
  );
  log.snapshots.removeWhere(() => true);
  log.producers.restore([]);
  log.epochs.clear();
  log.flusher.epochsChanged();
  settle(log, startOffset);
  const isTiered = log.startMarker.offset !== undefined;
  setLogStartOffset(log, isTiered ? logStartOffset : maxOffset(startOffset, logStartOffset));
}

/** A full disk must not prevent a truncation, which frees space. The next roll creates the marker in that case. */
function markTruncation(log: LogState, at: Offset): void {
  try {
    log.unsyncedMarker.lowerTo(at);
  } catch (error) {
    if (!(error instanceof DiskError && error.isOutOfSpace)) throw error;
  }
}

function settle(log: LogState, end: Offset): void {
  log.truncations += 1;
  log.logEndOffset = end;
  log.unwritten.truncated(end);
  setLogStartOffset(log, minOffset(log.logStartOffset, end));
  log.firstDirtyOffset = minOffset(log.firstDirtyOffset, end);
  if (log.epochs.truncateFromEnd(end)) log.flusher.epochsChanged();
  if (log.flusher.truncated(end)) log.options.onRecoveryPointLowered();
}
