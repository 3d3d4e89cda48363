import { addOffset } from '@milena/model';
import type { ControlRecord } from '../raft-batches';
import type { RaftContext } from '../raft-context';
import type { VoterSet } from './voter-set';

/**
 * Appends a voter set on the leader, after the `before` records in the same batch. The set takes effect at once, also
 * for the leader's own majority calculation.
 */
export function appendVoters(
  context: RaftContext,
  epoch: number,
  voters: VoterSet,
  before: readonly ControlRecord[] = [],
): void {
  const { log, batches, history } = context;
  const baseOffset = log.endOffset();
  log.append(batches.encodeControl({ baseOffset, epoch, records: [...before, { type: 'voters', voters }] }));
  context.scheduleFlush();
  history.append(addOffset(baseOffset, before.length), voters);
  context.votersChanged();
}
