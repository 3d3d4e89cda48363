import { BackgroundTask, type TaskPlatform } from '@milena/platform';
import type { Voter } from '@milena/raft';

/** Interval between checks of the connections to the other voters, in milliseconds. */
const PERIOD_MS = 1000;

/**
 * Creates the task that keeps a voter connected to the other voters. A follower sends them no requests, but an election
 * or a leadership transfer must not wait for connection setup.
 */
export function createVoterConnections(options: {
  readonly platform: TaskPlatform;
  /** Returns the other voters; empty if this node is not a voter. */
  others(): readonly Voter[];
  /** Connects to each of `voters` that has no connection. */
  greet(voters: readonly Voter[]): void;
}): BackgroundTask {
  const run = (): void => options.greet(options.others());
  return new BackgroundTask(options.platform, { name: 'voter-connections', intervalMs: PERIOD_MS, run });
}
