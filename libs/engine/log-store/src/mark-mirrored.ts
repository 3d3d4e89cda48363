import type { LogState } from './log-state';
import { rebuildProducersOf } from './rebuild-producers';
import { failLogOnError } from './truncate-log';

/** Implements `PartitionLog.markMirrored`. A log that cannot store the epoch fails: it would mistake its producers. */
export function markMirrored(log: LogState, firstLocalEpoch: number): void {
  const before = log.mirrorMarker.firstLocalEpoch;
  if (firstLocalEpoch === before) return;
  failLogOnError(log, () => {
    log.mirrorMarker.set(firstLocalEpoch);
    if (log.segments.isEmpty) return;
    log.flusher.directoryChanged();
    // A power failure can undo a change of the marker and leave later batches, which recovery has then misjudged.
    if (log.epochs.latestEpoch >= Math.min(before ?? 0, firstLocalEpoch)) rebuildProducersOf(log);
  });
}
