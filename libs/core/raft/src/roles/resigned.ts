import type { ReplicaKey } from '../voters/replica-key';

/** The role of a former leader of the current epoch. It may grant votes, but must never serve fetches in this epoch. */
export interface Resigned {
  readonly name: 'resigned';
  readonly epoch: number;
  readonly electionDeadlineMs: number;
  /** The preferred successors, most up to date first. */
  readonly preferredCandidates: readonly ReplicaKey[];
  /** Voters that have not yet responded to EndQuorumEpoch. Empty after a restart. */
  readonly unnotified: Set<number>;
  /** Voters to which an EndQuorumEpoch request has failed. */
  readonly unreachable: Set<number>;
}
