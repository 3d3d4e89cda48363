import type { EpochElection } from '../elections/epoch-election';

/** The role of a voter that has started a new epoch, has voted for itself, and is requesting votes. */
export interface Candidate {
  readonly name: 'candidate';
  readonly epoch: number;
  readonly ballot: EpochElection;
  /**
   * When the election times out. Even a candidate that has lost waits for it, so that rivals do not collide again at
   * once (KAFKA-18345).
   */
  electionDeadlineMs: number;
  /** Whether the deadline has already been shortened for an eager election attempt. */
  isShortened: boolean;
}
