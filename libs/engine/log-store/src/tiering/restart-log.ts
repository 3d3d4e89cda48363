import { ZERO_OFFSET, type Offset } from '@milena/model';
import type { Disk } from '@milena/platform';
import type { EpochEntry, ProducerEntry } from '@milena/replication';
import { LogStartMarker } from '../checkpoints/log-start-marker';
import { markedSegments, unmarkSegment } from '../checkpoints/segment-markers';
import { quarantine } from '../segments/quarantine';
import { parseSegmentFileName } from '../base/segment-files';
import { LEADER_EPOCH_FILE } from '../state/log-flusher';
import type { LogState } from '../state/log-state';
import { createPartitionDirectory } from '../changes/roll-log';
import { failLogOnError, truncateFullyAndStartAt } from '../changes/truncate-log';

/** The empty file that is in a partition directory from the first step of a restart until all of it is durable. */
const RESTARTING_FILE = 'restarting';

/** What a tiered log needs in order to continue at `offset` without the records before it. */
export interface LogBase {
  readonly logStartOffset: Offset;
  readonly offset: Offset;
  /** The leader epochs from the log start offset on. */
  readonly epochs: readonly EpochEntry[];
  /** The producer state after the last record below `offset`. */
  readonly producers: readonly ProducerEntry[];
}

/** How to restart a log. */
export interface LogRestart extends LogBase {
  /** Whether the former segments stay as `.quarantined` files. By default they are deleted. */
  readonly quarantinesSegments?: boolean;
}

/** Replaces a tiered log with an empty one at `base.offset`. The next flush makes that durable. Throws DiskError. */
export function startAtBase(log: LogState, { logStartOffset, offset, epochs, producers }: LogBase): void {
  log.startMarker.set(log.logStartOffset);
  truncateFullyAndStartAt(log, offset, logStartOffset);
  log.staleState.clear();
  for (const { epoch, startOffset } of epochs) if (startOffset < offset) log.epochs.assign(epoch, startOffset);
  log.epochs.truncateFromStart(logStartOffset);
  log.producers.restore(producers);
  log.snapshots.write(offset, log.producers);
  log.flusher.snapshotNeeded(offset);
}

/** Implements `LogTiering.restartAt`. */
export async function restartLog(log: LogState, base: LogRestart, isOpen: () => boolean): Promise<void> {
  const { disk, dir } = log.options;
  if (log.segments.isEmpty) createPartitionDirectory(log);
  log.startMarker.set(log.logStartOffset);
  disk.open(`${dir}/${RESTARTING_FILE}`, { create: true }).close();
  log.isRestarting = true;
  for (const segment of base.quarantinesSegments === true ? log.segments.all : [])
    if (segment.size > 0)
      failLogOnError(log, () => quarantine(log.options, segment, 'entire-file', { skipsZeros: false }));
  startAtBase(log, base);
  await log.flusher.flush();
  if (isOpen()) endRestart(log);
}

/** Allows appends again. The flush that makes an append durable also makes the removal of the marker durable. */
export function endRestart(log: LogState): void {
  if (!log.isRestarting) return;
  log.options.disk.removeFile(`${log.options.dir}/${RESTARTING_FILE}`);
  log.flusher.directoryChanged();
  log.isRestarting = false;
}

/**
 * Opens a log with `load`. If a restart was interrupted, the directory may have any mix of old and new files, so they are
 * deleted first: the log is then empty at offset 0, and its owner restarts it again.
 */
export function undoInterruptedRestart<T>(disk: Disk, dir: string, load: (wasInterrupted: boolean) => T): T {
  if (!disk.exists(`${dir}/${RESTARTING_FILE}`)) return load(false);
  for (const base of markedSegments(disk.list(dir))) unmarkSegment({ disk, dir }, base);
  for (const name of disk.list(dir)) {
    const isOfSegment = (parseSegmentFileName(name)?.kind ?? 'unsynced') !== 'unsynced';
    if (isOfSegment || name === LEADER_EPOCH_FILE) disk.removeFile(`${dir}/${name}`);
  }
  // The old start may be above the remote end, and an empty log there would pass for one that agrees.
  new LogStartMarker({ disk, dir }, disk.list(dir)).set(ZERO_OFFSET);
  const loaded = load(true);
  disk.removeFile(`${dir}/${RESTARTING_FILE}`);
  return loaded;
}
