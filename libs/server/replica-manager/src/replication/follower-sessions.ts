import type { ParkedFetches } from '../fetch/parked-fetches';
import type { Partition } from '../partition/partition';
import type { FollowerSession } from './follower-session';

/** The followers of this broker, one session for each stream, and their fetches that wait. */
export class FollowerSessions {
  readonly open = new Set<FollowerSession>();

  constructor(readonly parked: ParkedFetches<FollowerSession>) {}

  /** `bytes` were appended to a partition. */
  grew(partition: Partition, bytes: number): void {
    for (const session of this.open) if (session.wake(partition)) this.parked.grew(session, bytes);
  }

  /** Whoever follows a partition must look again. */
  changed(partition: Partition): void {
    for (const session of this.open) if (session.wake(partition)) this.parked.changed(session);
  }
}
