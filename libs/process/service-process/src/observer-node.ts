import { metadataLogConfig, type NodeConfig } from '@milena/config';
import { MILENA_VERSION } from '@milena/model';
import { NodeSecurity } from '@milena/node-security';
import type { Connector, Platform } from '@milena/platform';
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
import { requestClusterId, type ClusterIdRequest } from './request-cluster-id';
import { DeferredMetadataLog } from './deferred-metadata-log';
import type { ServiceNode } from './service-node';

/** Options of `createObserverNode`. */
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
 * be fetched again, so it is formatted here; `metadataLog.start` stays pending until the quorum has reported the
 * cluster id. Throws `UnusableLogFolder` if the directory belongs to another node.
 */
export function createObserverNode(options: ObserverNodeOptions): ServiceNode {
  const { config, platform, security = new NodeSecurity(config, platform.logger) } = options;
  const connector = createGrpcConnector({ ...platform, ...security.connectorOptions() });
  const found = readOwnMetaProperties(options);
  if (found !== undefined) {
    const metadataLog = createObserver(options, connector, found);
    return { platform, connector, metadataLog, clusterId: () => Promise.resolve(found.clusterId) };
  }
  let question: ClusterIdRequest | undefined;
  let isStopping = false;
  let tellClusterId: (clusterId: string) => void = () => undefined;
  const clusterId = new Promise<string>((resolve) => (tellClusterId = resolve));
  const metadataLog = new DeferredMetadataLog({
    nodeId: config.nodeId,
    async open() {
      if (isStopping) return undefined;
      question = requestClusterId({ platform, connector, bootstrap: config.quorum.bootstrap });
      const answer = await question.answer;
      if (answer === undefined) return undefined;
      const properties = await formatMetadataDirectory(options, answer);
      tellClusterId(answer);
      return createObserver(options, connector, properties);
    },
    cancel() {
      isStopping = true;
      question?.cancelRequest();
    },
  });
  return { platform, connector, metadataLog, clusterId: () => clusterId };
}

function readOwnMetaProperties({ config, platform }: ObserverNodeOptions): MetaProperties | undefined {
  const { nodeId, metadataFolder, file: configFile } = config;
  if (config.roles.broker) return ownMetaProperties(platform.disk, metadataFolder, { nodeId, configFile });
  const found = readMetaProperties(platform.disk, metadataFolder);
  if (found !== undefined) checkMetaProperties(metadataFolder, found, { nodeId });
  return found;
}

async function formatMetadataDirectory(
  { config, platform }: ObserverNodeOptions,
  clusterId: string,
): Promise<MetaProperties> {
  const { nodeId, metadataFolder, file: configFile } = config;
  await formatStorage({
    platform,
    logFolders: [metadataFolder],
    metadataLogFolder: metadataFolder,
    clusterId,
    nodeId,
    voters: { kind: 'none' },
    ignoreFormatted: true,
  });
  platform.logger.info('formatted the metadata log directory', { folder: metadataFolder, clusterId });
  return ownMetaProperties(platform.disk, metadataFolder, { nodeId, configFile });
}

function createObserver(
  { config, platform, onFatal }: ObserverNodeOptions,
  connector: Connector,
  properties: MetaProperties,
): RaftDriver {
  return createRaftDriver({
    ...properties,
    platform,
    role: 'observer',
    logFolder: config.metadataFolder,
    // A broker already locks each of its log directories.
    locksLogFolder: !config.roles.broker || !config.dataFolders.includes(config.metadataFolder),
    // A shim that restarts without a quorum serves read-only sessions from its disk.
    persistsCommittedOffset: config.endpoints.zookeeper !== undefined,
    connector,
    staticVoters: config.quorum.voters,
    bootstrapServers: config.quorum.bootstrap,
    settings: config.quorum.settings,
    softwareVersion: MILENA_VERSION,
    ...metadataLogConfig(config.server),
    onFatal,
  });
}
