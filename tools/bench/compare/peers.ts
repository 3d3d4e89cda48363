// Starts Apache Kafka and Milena with one or three brokers and controllers, with equal settings and otherwise defaults.
import { join } from 'node:path';
import { startApacheKafka } from '../../conformance/harness/apache-kafka.ts';
import { startCombinedNodes } from '../../conformance/harness/combined-nodes.ts';
import { shareOfMemory } from '../../conformance/harness/footprint.ts';
import { processSeconds } from '../cpu/thread-times.ts';

/** The heap and garbage collector options of Kafka's start scripts. */
const asShipped = [
  '-Xms1g',
  '-Xmx1g',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
];

export const settings = (nodes: number) => ({
  'num.partitions': '6',
  'default.replication.factor': `${nodes}`,
  'min.insync.replicas': '1',
  'log.segment.delete.delay.ms': '100',
  'log.initial.task.delay.ms': '100',
});

type Settings = NonNullable<NonNullable<Parameters<typeof startCombinedNodes>[0]>['set']>;

/** Starts a cluster. `set` is its settings, or a function that returns them for the properties of a node. */
export type StartPeer = (nodes: number, set?: Settings) => Promise<Peer>;

interface PeerOptions {
  bootstrap: string;
  pids: number[];
  logDirs?: string[];
  stop?: () => Promise<unknown>;
  clientKeys?: string[];
}

/** A cluster under measurement. */
export class Peer {
  readonly name: string;
  readonly bootstrap: string;
  readonly pids: number[];
  readonly logDirs: string[];
  readonly stop: () => Promise<unknown>;
  readonly clientKeys: string[];
  /** Connection settings for the Java client, where they differ from plaintext at `bootstrap`. */
  java: { address: string; keys: string[]; file: string } | undefined;

  /**
   * `clientKeys` are additional librdkafka settings for every workload, as `key=value`.
   * `pids` and `logDirs` are in the order of the node IDs.
   */
  constructor(name: string, { bootstrap, pids, logDirs = [], stop = async () => {}, clientKeys = [] }: PeerOptions) {
    this.name = name;
    this.bootstrap = bootstrap;
    this.pids = pids;
    this.logDirs = logDirs;
    this.stop = stop;
    this.clientKeys = clientKeys;
  }

  /** CPU seconds used by the cluster's brokers. */
  get cpuSeconds() {
    return this.pids.reduce((sum, pid) => sum + processSeconds(pid), 0);
  }

  /** Total memory of the cluster's brokers in MiB, with shared pages counted once. */
  get memoryMib() {
    return this.pids.reduce((sum, pid) => sum + shareOfMemory(pid), 0);
  }
}

/** @param set Settings, or a function that returns them for the properties of a node. */
export async function startKafka(nodes: number, set: Settings = settings(nodes)) {
  const kafka = await startApacheKafka({ nodes, javaOptions: asShipped, set });
  const pids = kafka.nodes.map(({ pid }) => pid);
  const logDirs = kafka.nodes.map(({ data }) => data);
  return new Peer('Apache Kafka', { bootstrap: kafka.address, pids, logDirs, stop: kafka.stop });
}

/**
 * @param set As for `startKafka`.
 * @param options Further options of `startCombinedNodes`.
 */
export async function startMilena(
  nodes: number,
  set: Settings = settings(nodes),
  options: Parameters<typeof startCombinedNodes>[0] = {},
) {
  const cluster = await startCombinedNodes({ count: nodes, set, ...options });
  const pids = cluster.ids('broker').map((id) => cluster.pid('broker', id));
  const logDirs = cluster.ids('broker').map((id) => join(cluster.data, `node-${id}`, 'data'));
  return new Peer('Milena', { bootstrap: cluster.bootstrap, pids, logDirs, stop: () => cluster.stop() });
}

/** Starts one cluster with each function of `starts`, passes the clusters to `use`, and stops them afterwards. */
export async function withPeers<Result>(
  starts: readonly StartPeer[],
  nodes: number,
  set: Settings,
  use: (peers: Peer[]) => Promise<Result>,
) {
  const peers = [];
  try {
    for (const start of starts) peers.push(await start(nodes, set));
    return await use(peers);
  } finally {
    for (const peer of peers) await peer.stop();
  }
}
