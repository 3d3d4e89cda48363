import type { BrokerLimits } from '@milena/broker-lifecycle';
import type { RemoteLogClient } from '@milena/controller-client';
import type { Platform, RateLimitedWarning } from '@milena/platform';
import type { RemoteAccess } from '@milena/remote-log';
import type { Partition } from '@milena/replica-manager';
import type { ObjectDeleter } from '../garbage/object-deleter';
import type { RemoteTraffic } from '../metrics/remote-traffic';
import type { ObservedStore } from '../store/observed-store';
import type { StoreOwnership } from '../store/store-ownership';
import type { UploadThrottle } from '../upload-throttle';

/** What the leaders of all tiered partitions of a broker share. */
export interface BrokerContext {
  readonly platform: Platform;
  readonly limits: BrokerLimits;
  /** `remote.log.manager.task.interval.ms`, which is also the longest backoff. */
  readonly taskIntervalMs: number;
  /** `remote.log.delete.delay.ms`. */
  readonly deleteDelayMs: number;
  readonly store: ObservedStore;
  readonly ownership: StoreOwnership;
  readonly controller: Pick<RemoteLogClient, 'commit'>;
  readonly deleter: ObjectDeleter;
  readonly throttle: UploadThrottle;
  readonly traffic: RemoteTraffic;
  readonly warnings: Readonly<Record<'upload' | 'cleanup' | 'commit', RateLimitedWarning>>;
}

/** One leadership of one tiered partition. */
export interface LeaderContext extends BrokerContext {
  readonly partition: Partition;
  readonly leaderEpoch: number;
  /** Its signal aborts when the leadership ends. */
  readonly access: RemoteAccess;
}
