import type { NodeConfig } from '@milena/config';
import type { Registrar } from '@milena/broker-server';
import type { NodeSecurity } from '@milena/node-security';
import type { Connector, Platform, ServiceHost } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { ownMetaProperties, type MetadataLog, type MetaProperties } from '@milena/raft-driver';
import { createObserverNode, type ServiceNode } from '@milena/service-process';

/** What a broker server follows, and who registers it where that is not the active controller. */
export interface FollowedMetadata {
  readonly metadataLog: MetadataLog;
  readonly registrar?: Registrar;
}

/** Where a broker's metadata come from: a quorum, or in ZooKeeper mode the controller among the brokers. */
export interface MetadataSource {
  readonly platform: Platform;
  readonly connector: Connector;
  /** Resolves when it is known which cluster this is, however long that takes; to undefined when it was stopped before. */
  storage(): Promise<MetaProperties | undefined>;
  /** Called once, before the peer listener listens. */
  follow(storage: MetaProperties, serviceHost: ServiceHost): FollowedMetadata;
  /** Called when the peer listener listens. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** What a source is made from; `node` when another role of this process has the metadata log. */
export interface MetadataSourceOptions {
  readonly config: NodeConfig;
  readonly security: NodeSecurity;
  readonly outputs: Pick<Platform, 'logger' | 'tracer' | 'meter'>;
  readonly onFatal: (error: unknown) => void;
  readonly node?: ServiceNode;
}

/** The metadata log of a quorum. Throws UnusableLogFolder when the broker's folder is not formatted or another's. */
export function quorumMetadata({
  config,
  security,
  outputs,
  node: shared,
  onFatal,
}: MetadataSourceOptions): MetadataSource {
  const platform = shared?.platform ?? createNodePlatform(outputs);
  const { metadataFolder, nodeId, file: configFile } = config;
  const storage = ownMetaProperties(platform.disk, metadataFolder, { nodeId, configFile });
  const node = shared ?? createObserverNode({ config, security, platform, onFatal });
  const { connector, metadataLog } = node;
  return {
    platform,
    connector,
    storage: () => Promise.resolve(storage),
    follow: () => ({ metadataLog }),
    start: () => (shared === undefined ? metadataLog.start() : Promise.resolve()),
    stop: () => (shared === undefined ? metadataLog.stop() : Promise.resolve()),
  };
}
