import type { Clock } from '@milena/platform';
import type { Leadership } from '@milena/raft';
import { isElectionInProgress } from './election-in-progress';

/**
 * How long background work is deferred after an election, while waiting clients rush to the new leader. Milliseconds.
 */
const SETTLE_MS = 1000;

/**
 * Detects whether the quorum is stable: no election is in progress as far as this node knows, and the last one was at
 * least `SETTLE_MS` ago. Background work runs only then.
 */
export class QuorumStability {
  #epoch: number;
  #sinceMs = -Infinity;

  constructor(
    private readonly clock: Clock,
    private readonly leadership: () => Leadership,
  ) {
    this.#epoch = leadership().epoch;
  }

  get isStable(): boolean {
    const leadership = this.leadership();
    const { epoch } = leadership;
    const isOpen = isElectionInProgress(leadership);
    if (isOpen || epoch !== this.#epoch) this.#sinceMs = this.clock.monotonicMs();
    this.#epoch = epoch;
    return !isOpen && this.clock.monotonicMs() - this.#sinceMs >= SETTLE_MS;
  }
}
