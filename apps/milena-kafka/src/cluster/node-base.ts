import { metadataLogConfig } from '@milena/config';
import type { ServerConfig } from '@milena/config-schema';
import type { Uuid } from '@milena/model';
import { noMeter, noTracer, type Disk, type Platform } from '@milena/platform';
import { createMemoryStateStores, type MemoryNetwork } from '@milena/platform/memory';
import { createNodeCompressor, createNodeRandom, PORTABLE_CODECS } from '@milena/platform-node/portable';
import { createRaftDriver, formatStorage, ownMetaProperties } from '@milena/raft-driver';
import type { KafkaOptions } from '../api/options';
import type { Activity } from './activity';
import type { Life } from './life';
import type { MovableTime } from './movable-time';
import { stderrLogger } from './stderr-logger';

/** The id of the one controller. */
export const CONTROLLER_ID = 101;
/** Where it is on the network in memory; every node serves its peers at this port. */
export const CONTROLLER = { host: `node-${CONTROLLER_ID}`, port: 9093 };

/** What the nodes of a cluster have in common. */
export interface Surroundings {
  readonly options: KafkaOptions;
  readonly clusterId: Uuid;
  readonly network: MemoryNetwork;
  /** The quorum's, and that of the network: no broker's session ends when a test lets a week pass. */
  readonly trueTime: MovableTime;
  /** The brokers'. */
  readonly time: MovableTime;
  readonly activity: Activity;
  /** In which each node has a folder. */
  readonly root: string;
}

/** One life of a node. */
export interface NodeStart {
  readonly nodeId: number;
  readonly server: ServerConfig;
  readonly life: Life;
  readonly disk: Disk;
}

/** What controller and brokers stand on: platform, folder, place in the network and metadata log, which is not started yet. */
export async function createNodeBase(around: Surroundings, { nodeId, server, life, disk }: NodeStart) {
  const { options, clusterId, network, trueTime, activity, root } = around;
  const platform: Platform = {
    ...{ clock: trueTime, timers: life.timers(trueTime), disk, tracer: noTracer, meter: noMeter },
    random: createNodeRandom(),
    stateStores: createMemoryStateStores(),
    compressor: createNodeCompressor(PORTABLE_CODECS),
    logger: stderrLogger(options.log, { node: nodeId }),
  };
  const isVoter = nodeId === CONTROLLER_ID;
  const folder = `${root}/node-${nodeId}`;
  const [formatted] = await formatStorage({
    ...{ platform, clusterId, nodeId, logFolders: [folder], metadataLogFolder: folder, ignoreFormatted: true },
    voters: isVoter ? { kind: 'standalone', endpoint: { name: 'CONTROLLER', ...CONTROLLER } } : { kind: 'none' },
  });
  const storage = ownMetaProperties(disk, folder, { nodeId, configFile: undefined });
  const place = network.join(`node-${nodeId}`);
  const [connector, serviceHost] = [place.connector, place.server(CONTROLLER.port)];
  const onFatal = (cause: unknown): void => {
    if (life.isOver) return;
    platform.logger.error('this node cannot go on', { cause });
    activity.end(new Error(`node ${nodeId} cannot go on: ${String(cause)}`));
  };
  const metadataLog = createRaftDriver({
    ...{ ...storage, platform, connector, onFatal, logFolder: folder, locksLogFolder: false },
    ...(isVoter ? { role: 'voter', serviceHost, endpoint: CONTROLLER } : { role: 'observer' }),
    staticVoters: [],
    bootstrapServers: [CONTROLLER],
    ...metadataLogConfig(server),
    reserveBytes: 0,
  });
  const directory = { id: storage.directoryId, isNew: formatted?.written === true };
  return { platform, folder, directory, place, connector, serviceHost, metadataLog, onFatal };
}
