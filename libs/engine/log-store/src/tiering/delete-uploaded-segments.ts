import { MalformedInput } from '@milena/bytes';
import { invariant, type Offset, type TimestampMs } from '@milena/model';
import { DiskError } from '@milena/platform';
import { CorruptBatch } from '../reads/read-verified';
import { ScanInterrupted } from '../integrity/segment-reader';
import type { LogState } from '../state/log-state';
import { countDeletableSegments, type RetentionInput } from '../changes/retention';
import { rollLog } from '../changes/roll-log';
import { dropFirstSegments } from '../changes/delete-segments';
import { awaitSteps } from '../base/read-steps';
import { producersAt } from './producers-at';

/** What local retention may delete. */
export interface LocalRetention {
  /** `local.retention.ms` and `local.retention.bytes`. */
  readonly limits: RetentionInput['config'];
  readonly now: TimestampMs;
  /** Returns the offset below which the remote log has this log's records. It is called again before the deletion. */
  readonly uploadedEnd: () => Offset;
  /** Resolves to whether the store still has the records below `end`, which have expired. If not, they stay. */
  readonly confirm: (end: Offset) => Promise<boolean>;
}

/** Implements `LogTiering.deleteUploadedSegments`. */
export async function deleteUploadedSegments(
  log: LogState,
  { limits, now, uploadedEnd, confirm }: LocalRetention,
  isOpen: () => boolean,
): Promise<number> {
  const { segments, logStartOffset, logEndOffset, truncations } = log;
  const highWatermark = uploadedEnd();
  const expired = countDeletableSegments({
    segments,
    config: limits,
    logStartOffset,
    logEndOffset,
    highWatermark,
    now,
    isUploaded: true,
  });
  const count = Math.max(expired, countUpToCorrupt(log, highWatermark));
  if (count > 0 && count === segments.all.length) rollLog(log);
  const first = count > 0 ? segments.all[count] : undefined;
  if (first === undefined) return 0;
  const isDeletable = (): boolean =>
    isOpen() && log.truncations === truncations && segments.all.indexOf(first) > 0 && first.baseOffset <= uploadedEnd();
  if (!(await confirm(first.baseOffset)) || !isDeletable()) return 0;
  const end = await persistStateAt(log, first.baseOffset, isOpen);
  const index = segments.all.findIndex(({ baseOffset }) => baseOffset === end);
  if (index <= 0 || !isDeletable()) return 0;
  invariant(log.startMarker.offset !== undefined, 'only a tiered log has a local retention', { dir: log.options.dir });
  dropFirstSegments(log, index);
  return index;
}

/**
 * Counts the segments up to the last uploaded one that is corrupt. Other replicas may have deleted their copies, but once
 * it is deleted here, reads get the remote one. Without a snapshot at its end, the producer state may need its repair.
 */
function countUpToCorrupt({ segments, snapshots, logEndOffset }: LogState, uploadedEnd: Offset): number {
  const index = segments.all.findLastIndex(({ corruptRanges }, at) => {
    const end = segments.endOf(at, logEndOffset);
    return corruptRanges.length > 0 && end <= uploadedEnd && snapshots.offsets().includes(end);
  });
  return index + 1;
}

/**
 * Makes the leader epochs and the producer snapshot at `at` durable, because the batches from which they could be rebuilt
 * are about to be deleted. Returns the offset below which the deletion may go ahead. A full disk or a corrupt batch only
 * lowers that offset, because the deletion is the cure for both.
 */
async function persistStateAt(log: LogState, at: Offset, isOpen: () => boolean): Promise<Offset | undefined> {
  try {
    await producersAt(log, at, isOpen);
    log.flusher.snapshotNeeded(at);
    await log.flusher.flush();
    // The flush may have found that another process has deleted the snapshot. The next check rebuilds it.
    return isOpen() && log.snapshots.offsets().includes(at) ? at : undefined;
  } catch (error) {
    if (error instanceof ScanInterrupted) return undefined;
    const isDiskFull = error instanceof DiskError && error.isOutOfSpace;
    if (!(isDiskFull || error instanceof CorruptBatch || error instanceof MalformedInput)) throw error;
    // The remote log can restore the epochs, but without a snapshot the replica would accept duplicates after a crash.
    return log.producers.size === 0 ? at : lastDurableSnapshot(log, at, isOpen);
  }
}

/** Returns the last segment base up to `upTo` that already has a valid producer snapshot, and fsyncs that snapshot. */
async function lastDurableSnapshot(log: LogState, upTo: Offset, isOpen: () => boolean): Promise<Offset | undefined> {
  const { segments, snapshots, flusher } = log;
  const written = new Set(snapshots.offsets());
  for (const { baseOffset } of segments.all.slice(1).reverse()) {
    if (baseOffset > upTo || !isOpen() || !written.has(baseOffset)) continue;
    // This deletes the snapshot if it is corrupt.
    await awaitSteps(snapshots.loadNewest(baseOffset, baseOffset));
    if (await flusher.flushSnapshot(baseOffset)) return baseOffset;
  }
  return undefined;
}
