import type { Timer, Timers } from '@milena/platform';
import type { Voter } from '@milena/raft';

/** Interval between checks of the connections to the other voters, in milliseconds. */
const PERIOD_MS = 1000;

/**
 * Keeps a voter connected to the other voters. A follower sends them no requests, but an election or a leadership
 * transfer must not wait for connection setup.
 */
export class VoterConnections {
  #timer: Timer | undefined;

  constructor(
    private readonly options: {
      readonly timers: Timers;
      /** Returns the other voters; empty if this node is not a voter. */
      others(): readonly Voter[];
      /** Connects to each of `voters` that has no connection. */
      greet(voters: readonly Voter[]): void;
    },
  ) {}

  start(): void {
    const { timers, others, greet } = this.options;
    greet(others());
    this.#timer = timers.after(PERIOD_MS, () => this.start());
  }

  close(): void {
    this.#timer?.cancel();
  }
}
