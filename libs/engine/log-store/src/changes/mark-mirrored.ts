import { ProducerState } from '@milena/replication';
import type { PlannedChange, PreparedChange } from './prepared-change';
import { localLogStartOffset } from '../state/log-start';
import type { LogState } from '../state/log-state';
import { replayProducers } from '../producers/rebuild-producers';
import { replaceProducers, type ReplayedProducers } from '../producers/replace-producers';
import { failLogOnError } from './truncate-log';

/** The plan for `PartitionLog.markMirrored`: the producer state under the new marker, or undefined if that is unchanged. */
export const MIRRORING: PlannedChange<number, ReplayedProducers | undefined> = {
  *plan(log, firstLocalEpoch) {
    const { snapshots, segments, mirrorMarker } = log;
    const before = mirrorMarker.firstLocalEpoch;
    if (firstLocalEpoch === before || segments.isEmpty) return undefined;
    // A power failure can undo a change of the marker and leave later batches, which recovery has then misjudged.
    if (log.epochs.latestEpoch < Math.min(before ?? 0, firstLocalEpoch)) return undefined;
    const producers = new ProducerState({ firstLocalEpoch });
    const localStart = localLogStartOffset(log);
    const skipped = yield* replayProducers({ producers, snapshots, segments, localStart, log });
    producers.mirrored = mirrorMarker;
    return { producers, skipped };
  },
  isCurrent: () => true,
};

/** Implements `PartitionLog.markMirrored`. A log that cannot store the epoch fails: it would mistake its producers. */
export function markMirrored(
  log: LogState,
  firstLocalEpoch: number,
  prepared: PreparedChange<number, ReplayedProducers | undefined>,
): void {
  if (firstLocalEpoch === log.mirrorMarker.firstLocalEpoch) return;
  failLogOnError(log, () => {
    const replayed = prepared.take(log, firstLocalEpoch);
    log.mirrorMarker.set(firstLocalEpoch);
    if (replayed !== undefined) replaceProducers(log, replayed);
    if (!log.segments.isEmpty) log.flusher.directoryChanged();
  });
}
