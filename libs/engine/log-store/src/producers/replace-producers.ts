import type { ProducerState } from '@milena/replication';
import { reportCorruption } from '../reads/run-read';
import type { LogState } from '../state/log-state';
import type { LogSegment } from '../segments/log-segment';

/** The outcome of `replayProducers`. */
export interface ReplayedProducers {
  readonly producers: ProducerState;
  /** The segments in which the replay has skipped corrupt batches. */
  readonly skipped: ReadonlySet<LogSegment>;
}

/** Replaces the producer state of an open log. If that lacks batches, it is stale until they are repaired. Throws DiskError. */
export function replaceProducers(log: LogState, { producers, skipped }: ReplayedProducers): void {
  log.producers = producers;
  for (const { baseOffset: offset } of skipped) {
    log.staleState.lowerWithoutSync(offset);
    const reason = 'the replay of the producer state has skipped a batch';
    reportCorruption(log, { segmentBaseOffset: offset, position: 0, offset, reason });
  }
}
