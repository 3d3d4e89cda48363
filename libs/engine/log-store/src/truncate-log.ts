import { MalformedInput } from '@milena/bytes';
import { maxOffset, minOffset, type Offset } from '@milena/model';
import { DiskError } from '@milena/platform';
import type { ScannedBatch } from './segments/batch-scan';
import type { LogSegment } from './segments/log-segment';
import type { LogState } from './log-state';
import { rebuildProducers } from './rebuild-producers';
import { addSegment, makeFolder } from './roll-log';

/**
 * Removes segments, in the order in which what is left stays whole if it stops half way: their names are gone when this
 * returns, their space is freed in the background. Throws DiskError, after which the log has failed: a segment whose name
 * stays would be part of it again at the next start.
 */
export function removeSegments(log: LogState, removed: readonly LogSegment[]): void {
  if (removed.length === 0) return;
  whole(log, () => {
    for (const segment of removed) segment.putAway();
  });
  for (const segment of removed) {
    segment.remove().catch((error: unknown) => {
      log.options.logger.error('segment files not removed', { folder: log.options.folder, error });
    });
  }
  log.flusher.namesChanged();
}

/** PartitionLog.truncateTo. */
export function truncateTo(log: LogState, to: Offset): boolean {
  return whole(log, () => cut(log, to));
}

/** PartitionLog.truncateFullyAndStartAt. */
export function truncateFullyAndStartAt(log: LogState, startOffset: Offset, logStartOffset = startOffset): void {
  if (log.segments.isEmpty) makeFolder(log);
  whole(log, () => startOver(log, startOffset, logStartOffset));
}

/**
 * A log that was changed half way is neither the old one nor the new one: it has failed. What has rotted where it is cut is
 * an error of the disk, with the code that file systems have for it (EBADMSG).
 */
export function whole<T>(log: LogState, change: () => T): T {
  try {
    return change();
  } catch (cause) {
    const isRotten = cause instanceof MalformedInput;
    const error = isRotten ? new DiskError('EBADMSG', log.options.folder, 'truncate', { cause }) : cause;
    if (error instanceof DiskError) log.flusher.fail(error);
    throw error;
  }
}

function cut(log: LogState, to: Offset): boolean {
  if (to >= log.logEndOffset) {
    // Epochs may have been assigned beyond the data (KAFKA-10706).
    if (log.epochs.truncateFromEnd(to)) log.flusher.epochsChanged();
    return false;
  }
  if (to < log.segments.first.baseOffset) {
    startOver(log, to, to);
    return true;
  }
  if (to < log.flusher.recoveryPoint) markTruncation(log, to);
  const above = log.segments.takeAbove(to);
  const activeEnd = above[0]?.baseOffset ?? log.logEndOffset;
  removeSegments(log, above.toReversed());
  const { active } = log.segments;
  const cut = batchToCut(active, to, activeEnd);
  // A cut inside a batch takes the whole batch, since the rest of it would be no batch.
  const end = cut === undefined ? to : minOffset(to, cut.header.baseOffset);
  if (cut !== undefined) active.truncate(cut.position, end);
  settle(log, end);
  log.snapshots.removeWhere((at) => at > end);
  const { producers, snapshots, segments } = log;
  if (producers.size > 0) rebuildProducers({ producers, snapshots, segments, logStartOffset: log.logStartOffset });
  return true;
}

/**
 * The first batch that has to go; undefined when none has. Throws MalformedInput where offsets do not rise: they are not
 * covered by checksums, and one that rotted would have whole batches before `to` cut off as well. Between two batches there
 * may be a hole, where compaction took others, so that the batch behind the cut is looked at too.
 */
function batchToCut(segment: LogSegment, to: Offset, end: Offset): ScannedBatch | undefined {
  let found: ScannedBatch | undefined;
  let next: Offset | undefined;
  for (const batch of segment.headersFrom(to)) {
    const { baseOffset, lastOffset, nextOffset } = batch.header;
    if (next !== undefined && baseOffset < next) {
      throw new MalformedInput(`a batch begins at ${baseOffset}, not at ${next} or later`);
    }
    if (found !== undefined) return found;
    if (lastOffset >= to) found = batch;
    next = nextOffset;
  }
  if (next !== undefined && next > end) throw new MalformedInput(`the last batch ends at ${next}, behind ${end}`);
  return found;
}

function startOver(log: LogState, startOffset: Offset, logStartOffset: Offset): void {
  markTruncation(log, minOffset(log.flusher.recoveryPoint, startOffset));
  const before = log.segments.takeAll();
  const isNamesake = ({ baseOffset }: LogSegment): boolean => baseOffset === startOffset;
  removeSegments(log, before.filter(isNamesake));
  addSegment(log, startOffset);
  // Last, so that a crash in between leaves a log with its old beginning or its new one: none at all looks like a loss.
  removeSegments(
    log,
    before.filter((segment) => !isNamesake(segment)),
  );
  log.snapshots.removeWhere(() => true);
  log.producers.restore([]);
  log.epochs.clear();
  log.flusher.epochsChanged();
  settle(log, startOffset);
  log.logStartOffset = maxOffset(startOffset, logStartOffset);
}

/** A full disk must not prevent a truncation, which frees space. The next roll creates the marker in that case. */
function markTruncation(log: LogState, at: Offset): void {
  try {
    log.unsyncedMarker.lowerTo(at);
  } catch (error) {
    if (!(error instanceof DiskError && error.isForWantOfRoom)) throw error;
  }
}

function settle(log: LogState, end: Offset): void {
  log.truncations += 1;
  log.logEndOffset = end;
  log.logStartOffset = minOffset(log.logStartOffset, end);
  log.firstDirtyOffset = minOffset(log.firstDirtyOffset, end);
  if (log.epochs.truncateFromEnd(end)) log.flusher.epochsChanged();
  if (log.flusher.truncated(end)) log.options.onRecoveryPointLowered?.();
}
