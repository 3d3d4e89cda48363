import type { EpochElection } from '../elections/epoch-election';
import type { KnownLeader } from './follower';

/** The role of a voter that runs a pre-vote, to learn whether it could win without raising the epoch (KIP-996). */
export interface Prospective {
  readonly name: 'prospective';
  readonly epoch: number;
  /** The previous leader, which the voter follows again if it loses the pre-vote. */
  readonly leader: KnownLeader | undefined;
  readonly ballot: EpochElection;
  /** When the pre-vote started. */
  readonly sinceMs: number;
  readonly electionDeadlineMs: number;
  /**
   * Whether a higher-ranked voter is running for election too. This voter then delays its candidacy to avoid a split
   * vote.
   */
  outranked: boolean;
  /** When the delay in favour of the higher-ranked voter ends. */
  yieldUntilMs: number | undefined;
}
