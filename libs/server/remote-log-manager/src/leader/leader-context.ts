import type { BrokerLimits } from '@milena/broker-lifecycle';
import type { EffectiveServerConfig } from '@milena/config-schema';
import type { RemoteLogClient } from '@milena/controller-client';
import type { RemoteStorageState } from '@milena/metadata';
import type { ObjectStore, Platform, RateLimitedWarning } from '@milena/platform';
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
  /** The configuration including the dynamic broker configs. */
  readonly server: () => EffectiveServerConfig;
  /** The cluster's claim to the store, as far as leaders need it. `generation` is that of `storeGeneration`. */
  readonly storage: () => Pick<RemoteStorageState, 'generation' | 'ownerTag' | 'isRetentionPaused'>;
  /** See `RemoteLogs.mayApplyRetention`. */
  readonly mayApplyRetention: () => boolean;
  /** Hands the leadership of a partition to another in-sync replica, if there is one, and resolves to whether it has. */
  readonly resign: (partition: Partition) => Promise<boolean>;
  readonly store: ObservedStore;
  /** `store` with retries of the requests that fail. */
  readonly retryingStore: ObjectStore;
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
  /** Its store repeats the requests that fail, and its signal aborts when the leadership ends. */
  readonly access: RemoteAccess;
}
