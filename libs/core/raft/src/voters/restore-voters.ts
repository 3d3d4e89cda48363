import { addOffset, invariant } from '@milena/model';
import { continuesSnapshot } from '../replication/epoch-ends';
import { rememberVoters } from '../replication/fetching';
import type { RaftContext } from '../raft-context';

/**
 * Restores the voter set history and a lower bound of the high watermark at startup, from the latest snapshot and the
 * log after it. Only control batches are decoded beyond their header.
 */
export function restoreVoters(context: RaftContext): void {
  const { log, batches, settings, history } = context;
  const latest = log.latestSnapshot();
  invariant(latest !== undefined || log.startOffset() === 0, 'a log that starts above offset 0 must have a snapshot');
  if (latest !== undefined) {
    invariant(continuesSnapshot(log, latest), 'the log must continue from the latest snapshot', { latest });
    history.restoreFromSnapshot(latest, log.snapshotVoters(latest));
    context.raiseHighWatermark(latest.offset);
  }
  let position = latest?.offset ?? log.startOffset();
  while (position < log.endOffset()) {
    const from = position;
    for (const batch of batches.read(log.read(from, settings.fetchMaxBytes))) {
      if (batch.baseOffset >= from) rememberVoters(context, batch);
      position = addOffset(batch.lastOffset, 1);
    }
    invariant(position > from, 'a read below the log end offset must return at least one batch', { from });
  }
}
