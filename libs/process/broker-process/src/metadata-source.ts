import type { Registrar } from '@milena/broker-server';
import type { Connector, Platform, ServiceHost } from '@milena/platform';
import { ownMetaProperties, type MetadataLog, type MetaProperties } from '@milena/raft-driver';
import {
  createServicePlatform,
  createObserverNode,
  type NodeSecurity,
  type RoleOptions,
} from '@milena/service-process';

/**
 * The metadata log that a broker follows. `registrar` is set if the broker does not register with the active controller
 * (ZooKeeper mode).
 */
export interface FollowedMetadata {
  readonly metadataLog: MetadataLog;
  readonly registrar: Registrar | undefined;
}

/** The source of a broker's metadata: the KRaft quorum or, in ZooKeeper mode, the broker that is the controller. */
export interface MetadataSource {
  readonly platform: Platform;
  readonly connector: Connector;
  /**
   * Resolves to the node's meta.properties once the cluster id is known, without a timeout. Resolves to undefined if
   * the source is stopped first.
   */
  storage(): Promise<MetaProperties | undefined>;
  /** Returns the metadata log to follow. Called once, before the inter-broker listener is bound. */
  follow(storage: MetaProperties, serviceHost: ServiceHost): FollowedMetadata;
  /** Starts following the metadata. Called after the inter-broker listener is bound. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** Options of a `MetadataSource`. `node` is set if another role of this process owns the metadata log. */
export interface MetadataSourceOptions extends RoleOptions {
  readonly security: NodeSecurity;
}

/**
 * Creates the metadata source for KRaft mode. Throws `UnusableLogDirectory` if the metadata log directory is not formatted
 * or belongs to another node.
 */
export function quorumMetadata({
  config,
  security,
  outputs,
  node: shared,
  onFatal,
}: MetadataSourceOptions): MetadataSource {
  const platform = shared?.platform ?? createServicePlatform(config, outputs);
  const { metadataDir, nodeId, file: configFile } = config;
  const storage = ownMetaProperties(platform.disk, metadataDir, { nodeId, configFile });
  const node = shared ?? createObserverNode({ config, security, platform, onFatal });
  const { connector, metadataLog } = node;
  return {
    platform,
    connector,
    storage: () => Promise.resolve(storage),
    follow: () => ({ metadataLog, registrar: undefined }),
    start: () => (shared === undefined ? metadataLog.start() : Promise.resolve()),
    stop: () => (shared === undefined ? metadataLog.stop() : Promise.resolve()),
  };
}
