import type { BrokerConfig } from '@milena/broker-lifecycle';
import { type EffectiveServerConfig } from '@milena/config-schema';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { Connector, ObjectStore, Platform, ServiceHost } from '@milena/platform';
import type { NetworkProcess, ProcessTime, RecordingLogger } from '@milena/platform/testing';
import type { MetadataLog } from '@milena/raft-driver';
import type { OpenedDirectory } from '../log-dirs/broker-directory';
import type { ReplicaManager } from '../replica-manager';

/** What a `ClusterFixture` provides to each broker. `BrokerServerOptions` describes the fields. */
export interface FixtureServerOptions {
  readonly platform: Platform;
  readonly config: BrokerConfig;
  readonly metadataLog: MetadataLog;
  readonly controllerChannel: ActiveControllerChannel;
  readonly lifecycleChannel: ActiveControllerChannel;
  readonly connector: Connector;
  readonly serviceHost: ServiceHost;
  readonly logDirectories: readonly OpenedDirectory[];
  readonly unopenedDirectories: readonly string[];
  readonly stateDir: string;
  readonly staysWithoutLogs: boolean;
  readonly remoteStore: ObjectStore | undefined;
  readonly restoreStore: ObjectStore | undefined;
  readonly onConfigured: (server: EffectiveServerConfig) => void;
  readonly onFatal: (error: Error) => void;
}

/** What a `ClusterFixture` needs of a broker. */
export interface FixtureServer {
  readonly context: { readonly replicaManager: ReplicaManager };
  /** Resolves once the broker is ready. */
  start(): Promise<void>;
}

/** The current incarnation of one broker in a `ClusterFixture`. */
export interface FixtureBroker<Server> {
  readonly id: number;
  readonly server: Server;
  readonly process: NetworkProcess;
  readonly time: ProcessTime;
  readonly started: Promise<void>;
  readonly logger: RecordingLogger;
  readonly fatal: Error[];
  /** The `max.connections` values that the broker passed to `onConfigured`, one per configuration change. */
  readonly connectionsMax: number[];
  isAlive: boolean;
}
