import { NO_NODE, ZERO_UUID, type Uuid } from '@milena/model';

/**
 * The election state that must survive a crash (Raft figure 2, Kafka's `quorum-state` file). It is made durable before
 * any request or response that depends on it is sent.
 */
export interface QuorumState {
  /** Leader of `leaderEpoch`, NO_NODE while unknown. */
  readonly leaderId: number;
  /** The highest epoch seen; never decreases. */
  readonly leaderEpoch: number;
  /** Id of the candidate that this replica voted for in `leaderEpoch`, or NO_NODE if it has not voted. */
  readonly votedId: number;
  /**
   * Directory id of the candidate that this replica voted for, or ZERO_UUID if it has not voted or the id is unknown.
   */
  readonly votedDirectoryId: Uuid;
}

/** The state of a replica that never took part in an election. */
export const INITIAL_QUORUM_STATE: QuorumState = {
  leaderId: NO_NODE,
  leaderEpoch: 0,
  votedId: NO_NODE,
  votedDirectoryId: ZERO_UUID,
};

/** Whether two quorum states are equal. */
export function sameQuorumState(left: QuorumState, right: QuorumState): boolean {
  return (
    left.leaderId === right.leaderId &&
    left.leaderEpoch === right.leaderEpoch &&
    left.votedId === right.votedId &&
    left.votedDirectoryId === right.votedDirectoryId
  );
}
