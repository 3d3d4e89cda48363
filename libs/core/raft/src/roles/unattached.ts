/**
 * The role of a replica that knows no leader to fetch from. A voter waits for a leader or its election timeout; an
 * observer fetches from other nodes to discover the leader.
 */
export interface Unattached {
  readonly name: 'unattached';
  readonly epoch: number;
  /** The leader of the epoch when its id is known but not its endpoint. */
  readonly leaderId: number | undefined;
  /** When a voter starts a pre-vote; Infinity for an observer. */
  readonly electionDeadlineMs: number;
}
