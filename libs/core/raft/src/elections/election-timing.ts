import type { Random } from '@milena/platform';
import type { RaftSettings } from '../raft-options';

/**
 * Extra backoff between eager election attempts, in multiples of the time to persist a vote. One round needs two such
 * writes: the candidate's and a voter's.
 */
const STORES_PER_PAUSE = { min: 2, max: 6 };

/** Computes the randomized timeouts and backoffs of elections. */
export class ElectionTiming {
  /** Duration of the last write of the quorum state, in milliseconds. */
  #storeMs = 0;

  constructor(
    private readonly random: Pick<Random, 'below'>,
    private readonly settings: RaftSettings,
  ) {}

  /** Returns an election timeout, uniform in [T, 2T), so that voters do not retry in lockstep (Raft section 5.2). */
  electionTimeoutMs(): number {
    const { electionTimeoutMs } = this.settings;
    return electionTimeoutMs + this.random.below(electionTimeoutMs);
  }

  /** Returns the delay before the first election of a voter that starts without a live leader. */
  startJitterMs(): number {
    return this.between(this.settings.startJitterMs);
  }

  /** Records how long the last write of the quorum state took. */
  stored(tookMs: number): void {
    this.#storeMs = Math.min(tookMs, this.settings.electionTimeoutMs / STORES_PER_PAUSE.max);
  }

  /**
   * Returns the backoff between eager election attempts. It grows with the disk's write latency, because a voter that
   * starts a new election aborts the round in progress (Raft section 5.6: broadcast time must be much less than the
   * election timeout).
   */
  retryJitterMs(): number {
    const { min, max } = this.settings.retryJitterMs;
    const { min: least, max: most } = STORES_PER_PAUSE;
    return this.between({ min: min + least * this.#storeMs, max: max + most * this.#storeMs });
  }

  /**
   * Returns how long a voter that won its pre-vote waits for a higher-ranked rival to go first. The delay covers two
   * more rounds of `roundMs` each, so that even on a slow machine the rival's Vote request arrives before this voter
   * votes for itself.
   */
  yieldMs(roundMs: number): number {
    return this.retryJitterMs() + Math.min(2 * roundMs, this.settings.electionTimeoutMs);
  }

  /**
   * Returns the delay before a voter starts an election after EndQuorumEpoch: 0 for the first of `count` preferred
   * candidates, then doubling up to half the maximum. An unlisted voter (`position` -1) waits the maximum.
   */
  successorDelayMs(position: number, count: number): number {
    const max = this.settings.electionBackoffMaxMs;
    if (position < 0) return max;
    if (position === 0) return 0;
    return Math.min(max, (max >> (count - 1)) << (position - 1));
  }

  private between({ min, max }: { readonly min: number; readonly max: number }): number {
    return max > min ? min + this.random.below(Math.ceil(max - min)) : min;
  }
}
