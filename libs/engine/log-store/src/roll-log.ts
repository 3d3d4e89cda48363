import { minOffset, type Offset } from '@milena/model';
import { DiskError } from '@milena/platform';
import { LogSegment } from './segments/log-segment';
import type { LogState } from './log-state';
import { segmentFileName } from './segments/segment-files';

/** Makes the folder of a log, which has none before it is written to. */
export function makeFolder({ options, metadata }: LogState): void {
  options.disk.makeFolder(options.folder);
  metadata.write();
}

/** Adds an empty active segment at `base`. */
export function addSegment(log: LogState, base: Offset): void {
  log.segments.push(createSegment(log, base));
  log.flusher.namesChanged();
}

function createSegment(log: LogState, base: Offset): LogSegment {
  const { disk, folder, clock } = log.options;
  try {
    return new LogSegment(disk, folder, base, clock.wallMs());
  } catch (error) {
    // Left behind, its files would split the log at `base` for whoever recovers it, though more may be appended before.
    if (error instanceof DiskError) removeFiles(log, base, error);
    throw error;
  }
}

/** Removes the files of a segment that was not taken in; while one of them is still there, the log has failed. */
function removeFiles({ options: { disk, folder }, flusher }: LogState, base: Offset, cause: DiskError): void {
  try {
    for (const kind of ['log', 'index', 'timeindex', 'txnindex'] as const) {
      disk.removeFile(`${folder}/${segmentFileName(base, kind)}`);
    }
  } catch {
    flusher.fail(cause);
  }
}

/**
 * Closes the active segment and begins a new one at the log end: producer snapshot there, old segment flushed in the
 * background. Does nothing while the active segment is empty and begins there already, or while there is none.
 *
 * `deletesAll` means that the caller deletes every closed segment next. The roll then writes no bytes unless there is producer
 * state to persist, so that it works on a full disk.
 */
export function rollLog(log: LogState, { deletesAll = false } = {}): void {
  if (log.segments.isEmpty) return;
  const { active } = log.segments;
  if (active.baseOffset === log.logEndOffset) return;
  log.unsyncedMarker.lowerTo(minOffset(log.flusher.recoveryPoint, active.baseOffset));
  if (!deletesAll) active.deactivate();
  log.flusher.rolled(active);
  if (!deletesAll || log.producers.size > 0) log.snapshots.write(log.logEndOffset, log.producers);
  addSegment(log, log.logEndOffset);
  // A failure is kept by the flusher and answers every later call.
  log.flusher.flush().catch((error: unknown) => {
    log.options.logger.error('flush of a closed segment failed', { folder: log.options.folder, error });
  });
}
