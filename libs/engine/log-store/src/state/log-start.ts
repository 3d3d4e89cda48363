import { maxOffset, type Offset } from '@milena/model';
import type { LogState } from './log-state';

/** Implements `PartitionLog.localLogStartOffset`. */
export function localLogStartOffset({ segments, logStartOffset }: LogState): Offset {
  return segments.isEmpty ? logStartOffset : maxOffset(logStartOffset, segments.first.baseOffset);
}

/** Changes the log start offset, and the marker that stores it for a tiered log. Throws DiskError. */
export function setLogStartOffset(log: LogState, to: Offset): void {
  if (log.startMarker.offset !== undefined && log.startMarker.offset !== to) {
    log.startMarker.set(to);
    log.flusher.directoryChanged();
  }
  log.logStartOffset = to;
}
