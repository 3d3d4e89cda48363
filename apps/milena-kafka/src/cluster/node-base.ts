import { metadataLogConfig } from '@milena/config';
import type { ServerConfig } from '@milena/config-schema';
import type { Uuid } from '@milena/model';
import {
  createPauseGrace,
  FilePool,
  noMeter,
  noTracer,
  sameThreadWriter,
  type Disk,
  type Platform,
} from '@milena/platform';
import { createMemoryStateStores, type MemoryNetwork } from '@milena/platform/memory';
import { createNodeCompressor, createNodeRandom, PORTABLE_CODECS } from '@milena/platform-node/portable';
import { createRaftDriver, formatStorage, ownMetaProperties } from '@milena/raft-driver';
import type { KafkaOptions } from '../api/options';
import type { ClientListener } from '../security/client-listener';
import type { SecurityOptions } from '../security/security-options';
import type { Activity } from './activity';
import type { Addresses } from './addresses';
import type { NodeIncarnation } from './node-incarnation';
import type { MovableTime } from './movable-time';
import { stderrLogger } from './stderr-logger';

/** Limit of open log files per node. The file descriptors count against the user's process. */
const OPEN_FILES_MAX = 200;

/** Node id of the only controller. */
export const CONTROLLER_ID = 101;
/** The controller's endpoint on the in-memory network. Every node serves internal RPCs on this port. */
export const CONTROLLER = { host: `node-${CONTROLLER_ID}`, port: 9093 };

/** The environment shared by all nodes of a cluster. */
export interface ClusterEnvironment {
  readonly options: KafkaOptions;
  readonly addresses: Addresses;
  readonly security: SecurityOptions;
  readonly clientListener: ClientListener;
  readonly clusterId: Uuid;
  readonly network: MemoryNetwork;
  /**
   * Clock of the metadata quorum and the network. Tests do not advance it, so skipping a week expires no broker
   * session.
   */
  readonly trueTime: MovableTime;
  /** Clock of the brokers, which tests can advance. */
  readonly time: MovableTime;
  readonly activity: Activity;
  /** Parent of the nodes' data directories. */
  readonly root: string;
  /** Ends the service of the cluster after the fatal error of a node. */
  readonly fail: (error: Error) => void;
}

/** The inputs of one incarnation of a node. */
export interface NodeStart {
  readonly nodeId: number;
  readonly server: ServerConfig;
  readonly incarnation: NodeIncarnation;
  readonly disk: Disk;
}

/**
 * Creates what both controller and brokers need: platform, data directory, network endpoint and metadata log (not yet
 * started).
 */
export async function createNodeBase(around: ClusterEnvironment, { nodeId, server, incarnation, disk }: NodeStart) {
  const { options, clusterId, network, trueTime, root } = around;
  const pool = new FilePool(OPEN_FILES_MAX, { canReplaceOpenFiles: process.platform !== 'win32' });
  const platform: Platform = {
    clock: trueTime,
    timers: { ...incarnation.timers(trueTime), pauseGrace: createPauseGrace(server.number('pause.grace.ms'), noMeter) },
    disk,
    tracer: noTracer,
    meter: noMeter,
    random: createNodeRandom(),
    diskWriter: (tree, target) => sameThreadWriter(tree, target, options.dataDir === undefined ? undefined : pool),
    stateStores: createMemoryStateStores(),
    compressor: createNodeCompressor(PORTABLE_CODECS),
    logger: stderrLogger(options.log, { node: nodeId }),
  };
  const isVoter = nodeId === CONTROLLER_ID;
  const dir = `${root}/node-${nodeId}`;
  const [formatted] = await formatStorage({
    platform,
    clusterId,
    nodeId,
    logDirs: [dir],
    metadataLogDir: dir,
    ignoreFormatted: true,
    voters: isVoter ? { kind: 'standalone', endpoint: { name: 'CONTROLLER', ...CONTROLLER } } : { kind: 'none' },
  });
  const storage = ownMetaProperties(disk, dir, { nodeId, configFile: undefined });
  const place = network.join(`node-${nodeId}`);
  const connector = place.connector;
  const serviceHost = place.server(CONTROLLER.port);
  const onFatal = (cause: unknown): void => {
    if (incarnation.isOver) return;
    platform.logger.error('node failed with a fatal error; the cluster serves no more clients', { cause });
    around.fail(new Error(`node ${nodeId} failed with a fatal error: ${String(cause)}`));
  };
  const metadataLog = createRaftDriver({
    ...storage,
    platform,
    connector,
    onFatal,
    logDir: dir,
    locksLogDir: false,
    ...(isVoter ? { role: 'voter', serviceHost, endpoint: CONTROLLER } : { role: 'observer', serviceHost: undefined }),
    staticVoters: [],
    bootstrapServers: [CONTROLLER],
    ...metadataLogConfig(server),
    // The memory disk never rejects a write.
    ...(options.dataDir === undefined && { reserveBytes: 0 }),
    voterAccess: undefined,
  });
  const directory = { id: storage.directoryId, isNew: formatted?.written === true };
  return { platform, dir, directory, place, connector, serviceHost, metadataLog, onFatal };
}
