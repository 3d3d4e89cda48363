import type { PartitionLog } from '@milena/log-store';
import { addOffset } from '@milena/model';
import type { QuorumState } from '@milena/raft';
import type { CommittedMark } from '../log/committed-mark';
import { QUORUM_STATE_FILE, UnusableQuorumState } from './quorum-state-file';

/**
 * Throws UnusableQuorumState if a voter has committed records but no quorum-state file, and so has forgotten its vote.
 */
export function checkQuorumStateExists(dir: string, restored: QuorumState | undefined, mark: CommittedMark): void {
  if (restored !== undefined || mark.offset === 0) return;
  throw new UnusableQuorumState(`${dir}/${QUORUM_STATE_FILE} is missing, although this node has committed records`);
}

/**
 * Throws UnusableQuorumState if committed records have a later epoch than quorum-state. That file is written before the
 * records, so either it is a stale copy that lacks votes, or the records' epoch is corrupt.
 */
export function checkQuorumStateIsCurrent(
  dir: string,
  restored: QuorumState | undefined,
  { mark, log }: { readonly mark: CommittedMark; readonly log: PartitionLog },
): void {
  if (mark.offset === 0) return;
  const epoch = log.epochAt(addOffset(mark.offset, -1));
  const known = restored?.leaderEpoch ?? 0;
  if (epoch <= known) return;
  throw new UnusableQuorumState(
    `${dir}/${QUORUM_STATE_FILE} cannot be used: it ends at epoch ${known}, but this node has committed records of epoch ${epoch}`,
  );
}
