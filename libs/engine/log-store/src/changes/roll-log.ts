import { minOffset, type Offset } from '@milena/model';
import { markSegment } from '../checkpoints/segment-markers';
import { LogSegment } from '../segments/log-segment';
import type { LogState } from '../state/log-state';

/** Creates the partition directory and its partition.metadata. A log has no directory before its first write. */
export function createPartitionDirectory({ options, metadata, startMarker, mirrorMarker }: LogState): void {
  options.disk.makeDirectory(options.dir);
  metadata.write();
  startMarker.set(startMarker.offset);
  mirrorMarker.set(mirrorMarker.firstLocalEpoch);
}

/** Adds an empty active segment at `base`. */
export function addSegment(log: LogState, base: Offset): void {
  const { disk, dir, clock } = log.options;
  log.segments.push(new LogSegment(disk, dir, base, clock.wallMs()));
  markSegment(log.options, base);
  log.writtenEndOffset = base;
  log.flusher.directoryChanged();
}

/**
 * Rolls the log: starts a new segment at the log end offset, writes a producer snapshot and flushes the old segment in
 * the background. Does nothing if there is no segment, or if the active segment already starts at the log end offset.
 * `deletesAll` means that the caller deletes every closed segment next. The roll then writes no bytes unless there is
 * producer state to persist, so that it works on a full disk.
 */
export function rollLog(log: LogState, { deletesAll = false } = {}): void {
  if (log.segments.isEmpty) return;
  const { active } = log.segments;
  if (active.baseOffset === log.logEndOffset) return;
  log.unsyncedMarker.lowerTo(minOffset(log.flusher.recoveryPoint, active.baseOffset));
  log.segmentGaps.add({ from: log.writtenEndOffset, to: log.logEndOffset });
  if (!deletesAll) active.deactivate();
  log.flusher.rolled(active);
  if (!deletesAll || log.producers.size > 0) log.snapshots.write(log.logEndOffset, log.producers);
  addSegment(log, log.logEndOffset);
  // Logging is enough: the flusher reports a fatal error to the log's owner, and to every later call.
  log.flusher.flush().catch((error: unknown) => {
    log.options.logger.error('failed to flush rolled segment', { directory: log.options.dir, error });
  });
}
