import type { Purgatory } from '../purgatory/purgatory';
import type { Partition } from '../partition/partition';
import type { FollowerSession } from './follower-session';

/** The fetch sessions of this broker's followers, one per stream, and their delayed fetches. */
export class FollowerSessions {
  readonly open = new Set<FollowerSession>();

  constructor(readonly parked: Purgatory<FollowerSession>) {}

  /** Notifies the sessions that fetch a partition that `bytes` were appended to it. */
  grew(partition: Partition, bytes: number): void {
    for (const session of this.open) if (session.wake(partition)) this.parked.grew(session, bytes);
  }

  /** Completes the delayed fetches of the sessions that fetch a partition, because its state has changed. */
  changed(partition: Partition): void {
    for (const session of this.open) if (session.wake(partition)) this.parked.changed(session);
  }
}
