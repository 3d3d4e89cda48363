import type { ServerConfig } from '@milena/config-schema';
import type { SupportedFeature } from '@milena/metadata';
import type { Endpoint, Uuid } from '@milena/model';
import type { Connector, Platform, ServiceHost } from '@milena/platform';
import type { MetadataLog } from '@milena/raft-driver';

/** Identity and settings of a controller. */
export interface ControllerServerConfig {
  readonly clusterId: Uuid;
  /** The validated server configuration, including defaults. */
  readonly server: ServerConfig;
}

/** The dependencies and settings of a controller. */
export interface ControllerServerOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'logger' | 'tracer' | 'meter'>;
  readonly nodeId: number;
  readonly config: ControllerServerConfig;
  readonly metadataLog: MetadataLog;
  /** The encoded metadata records that `storage format` wrote for the first active controller of a new cluster. */
  readonly bootstrapRecords?: readonly Buffer[];
  /** Overrides the supported feature levels, so that simulations can run an older version. */
  readonly supportedFeatures?: readonly SupportedFeature[];
  /** The endpoint that this controller advertises in its registration. */
  readonly endpoint?: Endpoint;
  /** Connects to brokers and other controllers. */
  readonly connector: Connector;
  /** The host on which BrokerLifecycleService and ControllerService are registered. It must not be listening yet. */
  readonly serviceHost: ServiceHost;
  /** Called when an invariant broke: the state can no longer be trusted, and the process must stop. */
  readonly onFatal: (error: Error) => void;
}

/** Fixed controller limits that have no Kafka config key. Times are in milliseconds. */
export const CONTROLLER_LIMITS = {
  /** Maximum number of responses waiting for a commit, and of uncommitted batches. */
  parkedMax: 10_000,
  /** Maximum time a request waits for its commit, regardless of its own timeout. */
  commitWaitMsMax: 60_000,
  /** Time that a request without its own timeout waits for its commit. */
  commitWaitMs: 5_000,
  /** Time that one attempt of an admin request waits for ZooKeeper during a migration. The caller then retries. */
  zookeeperWriteWaitMs: 2_000,
  /** Maximum time a request waits for the outcome of a controller election. */
  electionWaitMs: 500,
  /** Delay between becoming active and the sweep over all partitions. */
  firstSweepDelayMs: 250,
  /** Pause before a sweep is restarted after a failed batch. */
  sweepRetryMs: 100,
  /** Interval between the steps of a balance or a decommission. */
  balanceStepMs: 100,
  /** Timeout of a request for a broker's log sizes and free space. The plan is then made without them. */
  sizesTimeoutMs: 5_000,
  /** Timeout of this controller's own registration request. */
  registrationTimeoutMs: 5_000,
  /** Pause before the registration is retried. */
  registrationPauseMs: 1_000,
  /** Time after which a controller that can neither continue nor finalize a migration resigns in favour of one that can. */
  migrationHandOverMs: 1_500,
  /** Maximum number of partitions per DescribeReplicaLogs request and per batch of elections by log comparison. */
  recoveredAtOnceMax: 2_000,
  /** Delay between a relevant metadata change and the comparison of logs. */
  recoveryDelayMs: 100,
  /** Interval between comparisons while partitions stay offline. */
  recoveryRetryMs: 1_000,
  /** How long a comparison of logs waits for the response to a DescribeReplicaLogs request. */
  recoveryWaitMs: 2_000,
  /**
   * Maximum number of znode changes in flight. It is far below the capacity of the log and of the cache of recent
   * calls, so that other writers are never blocked. A shim's call has up to 128 changes; a rejected call pauses all of
   * that shim's clients.
   */
  znodeChangesMax: 1_000,
  /** Maximum total size of the znode changes in flight. */
  znodeChangeBytesMax: 16 * 1024 * 1024,
  /** Maximum number of ZooKeeper sessions. */
  zookeeperSessionsMax: 200_000,
  /** Maximum number of ZooKeeper sessions expired in one batch. */
  sessionsEndedAtOnceMax: 1_000,
  /** Maximum number of expired container and TTL znodes deleted in one batch. */
  znodesPerishedAtOnceMax: 1_000,
  /** Minimum interval between two identical warnings about a limit that clients keep reaching. */
  rareWarningPauseMs: 600_000,
} as const;
