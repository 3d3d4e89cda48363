import { NO_OFFSET, type Offset } from '@milena/model';
import { ProducerState, type ProducerEntry } from '@milena/replication';
import { CorruptBatch } from '../reads/read-verified';
import { expireProducersEarly } from '../producers/expire-producers-early';
import { ScanInterrupted, SegmentReader, type Pause } from '../integrity/segment-reader';
import { walkSegment } from '../integrity/walk-segment';
import type { LogState } from '../state/log-state';
import { applyToProducerState, loggedBatch } from '../producers/logged-batch';
import { awaitSteps } from '../base/read-steps';

/**
 * Returns the producer state at `at`, the base offset of a segment other than the first. If that snapshot is missing or
 * corrupt, it is rebuilt off the event loop from an earlier one, and written. Rejects with ScanInterrupted, CorruptBatch,
 * MalformedInput or DiskError.
 */
export async function producersAt(log: LogState, at: Offset, isOpen: () => boolean): Promise<readonly ProducerEntry[]> {
  const { segments, snapshots, truncations } = log;
  const check = (): void => {
    if (log.truncations !== truncations || !isOpen()) throw new ScanInterrupted('the log was truncated or closed');
  };
  check();
  const snapshot = await awaitSteps(snapshots.loadNewest(segments.first.baseOffset, at)).finally(check);
  const entries = withoutPurgedTransactions(log, snapshot.offset, snapshot.entries);
  if (snapshot.offset === at) return entries;
  const producers = new ProducerState(log.mirrorMarker);
  producers.restore(entries);
  const pause: Pause = () => Promise.resolve(isOpen());
  for (const segment of segments.from(snapshot.offset).filter(({ baseOffset }) => baseOffset < at)) {
    for await (const part of walkSegment(new SegmentReader(log, segment, pause))) {
      if (!('header' in part)) throw new CorruptBatch({ ...part, offset: part.from });
      if (part.header.baseOffset < snapshot.offset) continue;
      applyToProducerState(
        producers,
        loggedBatch(part.header, () => part.bytes),
      );
      expireProducersEarly(producers, log);
      // This drops the ended transactions, which would otherwise pile up.
      if (part.header.isControl) producers.transactions.lastStableOffset(at);
    }
  }
  check();
  snapshots.write(at, producers);
  return withoutPurgedTransactions(log, at, [...producers.entries()]);
}

/** A topic that was once compacted may have lost the marker of a transaction, which would then stay open for ever. */
export function withoutPurgedTransactions(
  { purgeMarker }: LogState,
  at: Offset,
  entries: readonly ProducerEntry[],
): readonly ProducerEntry[] {
  return at < purgeMarker.offset ? entries.map((each) => ({ ...each, currentTxnFirstOffset: NO_OFFSET })) : entries;
}
