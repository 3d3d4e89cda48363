import { metadataLogConfig, type NodeConfig } from '@milena/config';
import { MILENA_VERSION, randomUuid } from '@milena/model';
import { type Connector, type Platform, sameThreadWriter } from '@milena/platform';
import { createMemoryDisk } from '@milena/platform/memory';
import {
  checkMetaProperties,
  createRaftDriver,
  formatStorage,
  ownMetaProperties,
  readMetaProperties,
  type MetaProperties,
  type RaftDriver,
} from '@milena/raft-driver';
import { createGrpcConnector } from '@milena/rpc';
import { DeferredMetadataLog } from './deferred-metadata-log';
import { requestClusterId, type ClusterIdRequest } from './request-cluster-id';
import { NodeSecurity } from './security/node-security';
import type { ServiceNode } from './service-node';

/**
 * Storage settings of a metadata log in memory. Retention leaves the latest snapshot and the segments after it, whose
 * size `metadata.log.max.record.bytes.between.snapshots` limits.
 */
const IN_MEMORY_LOG = {
  reserveBytes: 0,
  logConfig: { segmentBytes: 4 * 1024 * 1024 },
  retention: { bytes: 0, periodMs: 5_000 },
} as const;

export interface ObserverNodeOptions {
  readonly config: NodeConfig;
  /** The security components shared by all roles of the process. Default: created from `config`. */
  readonly security?: NodeSecurity;
  readonly platform: Platform;
  readonly onFatal: (error: unknown) => void;
}

/**
 * Creates the shared parts of a node without the controller role, which follows the metadata log as a Raft observer. A
 * broker's directory must already be formatted. The directory of a gateway or ZooKeeper shim holds only data that can
 * be fetched again, so it is formatted here, and a diskless node has none; `metadataLog.start` stays pending until the
 * quorum has reported the cluster id. Throws `UnusableLogDirectory` if the directory belongs to another node.
 */
export function createObserverNode(options: ObserverNodeOptions): ServiceNode {
  const { config, platform, security = new NodeSecurity(config, platform.logger) } = options;
  const connector = createGrpcConnector({ ...platform, ...security.connectorOptions() });
  const found = config.isDiskless ? undefined : readOwnMetaProperties(options);
  if (found !== undefined) {
    const metadataLog = createObserver(options, connector, found);
    return { platform, connector, metadataLog, clusterId: () => Promise.resolve(found.clusterId) };
  }
  let request: ClusterIdRequest | undefined;
  let isStopping = false;
  let resolveClusterId: (clusterId: string) => void = () => undefined;
  const clusterId = new Promise<string>((resolve) => (resolveClusterId = resolve));
  const metadataLog = new DeferredMetadataLog({
    nodeId: config.nodeId,
    async open() {
      if (isStopping) return undefined;
      request = requestClusterId({ platform, connector, bootstrap: config.quorum.bootstrap });
      const response = await request.response;
      if (response === undefined) return undefined;
      const properties = config.isDiskless
        ? newIdentity(options, response)
        : await formatMetadataDirectory(options, response);
      resolveClusterId(response);
      return createObserver(options, connector, properties);
    },
    cancel() {
      isStopping = true;
      request?.cancelRequest();
    },
  });
  return { platform, connector, metadataLog, clusterId: () => clusterId };
}

function readOwnMetaProperties({ config, platform }: ObserverNodeOptions): MetaProperties | undefined {
  const { nodeId, metadataDir, file: configFile } = config;
  if (config.roles.broker) return ownMetaProperties(platform.disk, metadataDir, { nodeId, configFile });
  const found = readMetaProperties(platform.disk, metadataDir);
  if (found !== undefined) checkMetaProperties(metadataDir, found, { nodeId });
  return found;
}

function newIdentity({ config, platform }: ObserverNodeOptions, clusterId: string): MetaProperties {
  return { clusterId, nodeId: config.nodeId, directoryId: randomUuid((count) => platform.random.bytes(count)) };
}

async function formatMetadataDirectory(
  { config, platform }: ObserverNodeOptions,
  clusterId: string,
): Promise<MetaProperties> {
  const { nodeId, metadataDir, file: configFile } = config;
  await formatObserverStorage(platform, config, clusterId);
  platform.logger.info('formatted the metadata log directory', { directory: metadataDir, clusterId });
  return ownMetaProperties(platform.disk, metadataDir, { nodeId, configFile });
}

function createObserver(
  { config, platform, onFatal }: ObserverNodeOptions,
  connector: Connector,
  properties: MetaProperties,
): RaftDriver {
  return createRaftDriver({
    ...properties,
    platform: config.isDiskless
      ? { ...platform, disk: createMemoryDisk({ clock: platform.clock }), diskWriter: sameThreadWriter }
      : platform,
    role: 'observer',
    logDir: config.metadataDir,
    // A broker already locks each of its log directories.
    locksLogDir: !config.roles.broker || !config.dataDirs.includes(config.metadataDir),
    // A shim that restarts without a quorum serves read-only sessions from its disk.
    persistsCommittedOffset: config.endpoints.zookeeper !== undefined && !config.isDiskless,
    connector,
    staticVoters: config.quorum.voters,
    bootstrapServers: config.quorum.bootstrap,
    settings: config.quorum.settings,
    softwareVersion: MILENA_VERSION,
    ...(config.isDiskless ? IN_MEMORY_LOG : metadataLogConfig(config.server)),
    onFatal,
    serviceHost: undefined,
    voterAccess: undefined,
  });
}

/** Formats the metadata log directory of a node that is not a voter, unless it is already formatted. */
export async function formatObserverStorage(platform: Platform, config: NodeConfig, clusterId: string): Promise<void> {
  const { nodeId, metadataDir } = config;
  await formatStorage({
    platform,
    logDirs: [metadataDir],
    metadataLogDir: metadataDir,
    clusterId,
    nodeId,
    voters: { kind: 'none' },
    ignoreFormatted: true,
  });
}
