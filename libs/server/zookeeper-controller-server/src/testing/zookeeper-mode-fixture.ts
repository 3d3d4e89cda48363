import { DEFAULT_BROKER_LIMITS, BrokerServer, type AppendOutcome } from '@milena/broker-server';
import { materializeBytes } from '@milena/bytes';
import type { Rpc } from '@milena/cluster-protocol';
import { resolveServerConfig, type ServerConfig } from '@milena/config-schema';
import { createActiveControllerChannel } from '@milena/controller-client';
import { DEFAULT_LOG_CONFIG, openLogDirectory } from '@milena/log-store';
import { NO_EPOCH, offset, uuidFromBytes, type Endpoint, type Offset, type Uuid } from '@milena/model';
import { noMeter, type CallOrigin, type Disk, type Platform, sameThreadWriter } from '@milena/platform';
import {
  createMemoryDisk,
  createMemoryNetwork,
  createMemoryStateStores,
  createPausableTimers,
  createProcessTime,
  createRecordingLogger,
  createRecordingTracer,
  createSeededRandom,
  memoryCompressor,
  type MemoryNetwork,
  type NetworkProcess,
  type PausableTimers,
  type ProcessTime,
  type RecordingLogger,
  type RecordingTracer,
  type VirtualTime,
} from '@milena/platform/testing';
import { batchesOf, decodeRecords, encodeBatch } from '@milena/record-batch';
import { ShimConnector } from '@milena/zookeeper-driver/testing';
import { ShimFixture } from '@milena/zookeeper-server/testing';
import { NodeSession } from '../session/node-session';
import { prepareCluster } from '../session/prepare-cluster';
import { createZookeeperNode, type ZookeeperNode } from '../zookeeper-node';

/** ZooKeeper session timeout of the test brokers. */
export const SESSION_MS = 6_000;
const CHROOT = '/clusters/kafka';
const PEER_PORT = 9094;
const CALL_MS = 10_000;

/** One incarnation of a test broker. */
export interface ZookeeperModeBroker {
  readonly id: number;
  readonly server: BrokerServer;
  readonly node: ZookeeperNode;
  readonly zookeeper: ShimConnector;
  readonly process: NetworkProcess;
  readonly time: ProcessTime;
  readonly pausable: PausableTimers;
  readonly disk: Disk;
  readonly logger: RecordingLogger;
  readonly started: Promise<void>;
}

/**
 * Test fixture: complete brokers in ZooKeeper mode on virtual time, with in-memory disks and network. Milena's shim
 * serves as ZooKeeper.
 */
export class ZookeeperModeFixture {
  readonly network: MemoryNetwork;
  readonly #brokers = new Map<number, ZookeeperModeBroker>();
  readonly #disks = new Map<string, ReturnType<typeof createMemoryDisk>>();
  /** The spans of all brokers, whose nodes are named `broker <id>`. */
  readonly tracer: RecordingTracer;
  /** Fatal errors of all brokers. */
  readonly fatal: Error[] = [];
  /** If set, brokers start with `zookeeper.metadata.migration.enable` and these controllers. */
  quorum: readonly Endpoint[] | undefined;
  /** Further static configs of the brokers that start from now on. */
  keys: Readonly<Record<string, string>> = {};
  #incarnations = 0;

  private constructor(
    readonly shim: ShimFixture,
    readonly clusterId: Uuid,
  ) {
    this.network = createMemoryNetwork(this.time);
    this.tracer = createRecordingTracer(this.time.clock);
  }

  /** Starts brokers with these ids and resolves when all are ready. */
  static async started(...ids: readonly number[]): Promise<ZookeeperModeFixture> {
    const shim = await ShimFixture.started();
    const session = sessionAt(shim, '');
    const clusterId = await shim.time.resolve(prepareCluster(session, CHROOT, createSeededRandom(1)), 10_000);
    await shim.time.resolve(session.close());
    if (clusterId === undefined) throw new Error('there is no cluster');
    const fixture = new ZookeeperModeFixture(shim, clusterId);
    await fixture.start(...ids);
    return fixture;
  }

  get time(): VirtualTime {
    return this.shim.time;
  }

  isAlive(id: number): boolean {
    return this.#brokers.has(id);
  }

  broker(id: number): ZookeeperModeBroker {
    const broker = this.#brokers.get(id);
    if (broker === undefined) throw new Error(`no broker ${id}`);
    return broker;
  }

  /** Returns the broker that considers itself the controller; undefined unless exactly one of `among` does. */
  controller(among = [...this.#brokers.values()]): ZookeeperModeBroker | undefined {
    const active = among.filter(({ node }) => node.isController());
    return active.length === 1 ? active[0] : undefined;
  }

  async start(...ids: readonly number[]): Promise<void> {
    for (const id of ids) await this.launch(id);
    for (const id of ids) await this.time.resolve(this.broker(id).started, 60_000);
  }

  /** Opens an operator's ZooKeeper session under the cluster's chroot. */
  operator(): NodeSession {
    return sessionAt(this.shim, CHROOT);
  }

  /** Starts a broker without waiting for it. With a different `host`, it is a second broker with the same id. */
  async launch(id: number, host = `host${id}`): Promise<ZookeeperModeBroker> {
    this.#incarnations += 1;
    const disk = this.#disks.get(host) ?? createMemoryDisk();
    this.#disks.set(host, disk);
    const process = this.network.join(host);
    const pausable = createPausableTimers(this.time.timers);
    const time = createProcessTime({ ...this.time, timers: pausable.timers });
    const logger = createRecordingLogger();
    const random = createSeededRandom(1000 * this.#incarnations + id);
    const outputs = { logger, tracer: this.tracer.of(`broker ${id}`), meter: noMeter };
    const storage = { disk, diskWriter: sameThreadWriter, stateStores: createMemoryStateStores() };
    const platform: Platform = { ...time, ...outputs, ...storage, random, compressor: memoryCompressor };
    const logs = { path: '/data', config: DEFAULT_LOG_CONFIG, verify: undefined, pageCache: undefined };
    const opened = await this.time.resolve(openLogDirectory({ ...platform, ...logs }));
    if (!opened.ok) throw new Error(opened.error.message);
    const serviceHost = process.server(PEER_PORT);
    const zookeeper = new ShimConnector([this.shim]);
    const server = configOf({ ...this.keys, 'node.id': `${id}` });
    const listeners = [
      { name: 'PLAINTEXT', host, port: 9092, securityProtocol: 'PLAINTEXT' as const },
      { name: 'INTERNAL', host, port: PEER_PORT, securityProtocol: 'PLAINTEXT' as const },
    ];
    const { clusterId, quorum } = this;
    const onFatal = (error: Error) => void this.fatal.push(error);
    const common = { platform, connector: process.connector, serviceHost, onFatal };
    const node = createZookeeperNode({
      ...common,
      nodeId: id,
      clusterId,
      server,
      listeners,
      ...(quorum && { quorum }),
      zookeeper: { connector: zookeeper, address: ZOOKEEPER_ADDRESS, timeoutMs: SESSION_MS, acl: undefined },
    });
    const { metadataLog, registrar } = node;
    const channel = () => createActiveControllerChannel({ ...common, metadataLog, bootstrap: quorum ?? [] });
    const broker = new BrokerServer({
      ...common,
      remoteStore: undefined,
      restoreStore: undefined,
      backupCipher: undefined,
      oldBackupCipher: undefined,
      sourceAccess: undefined,
      config: {
        nodeId: id,
        clusterId,
        listeners,
        interBrokerListenerName: 'INTERNAL',
        server,
        limits: DEFAULT_BROKER_LIMITS,
      },
      metadataLog,
      registrar,
      controllerChannel: channel(),
      lifecycleChannel: channel(),
      logDirectories: [{ id: uuidFromBytes(Buffer.alloc(16, this.#disks.size)), logs: opened.value }],
      stateDir: opened.value.path,
      requestHandler: () => () => Promise.resolve(undefined),
      onConfigured() {},
    });
    serviceHost.start();
    const started = broker.start();
    started.catch(() => undefined);
    const launched = { id, server: broker, node, zookeeper, process, time, pausable, disk, logger, started };
    this.#brokers.set(id, launched);
    return launched;
  }

  /** Kills a broker's process immediately. */
  kill(id: number): void {
    const { time, process, zookeeper } = this.broker(id);
    time.end();
    process.crash();
    zookeeper.breakOff();
    this.#disks.get(`host${id}`)?.crash('keep');
    this.#brokers.delete(id);
  }

  /** Pauses a broker's timers and its connections to other brokers, as SIGSTOP does. */
  pause(id: number): void {
    this.broker(id).pausable.pause();
    this.network.pause(`host${id}`);
  }

  resume(id: number): void {
    this.broker(id).pausable.resume();
    this.network.resume(`host${id}`);
  }

  /** Advances virtual time until the condition holds. */
  async until(what: string, condition: () => boolean, withinMs = 30_000): Promise<void> {
    if (!(await this.time.runUntil(condition, withinMs))) throw new Error(`not within ${withinMs} ms: ${what}`);
  }

  /**
   * Calls a controller RPC on a broker, whether or not it is the controller. Returns an error string if the call fails.
   */
  async call<Request, Response>(
    id: number,
    rpc: Rpc<Request, Response>,
    request: Request,
    origin: CallOrigin = {},
  ): Promise<Response | string> {
    const channel = this.network.join('client').connector.connect({ host: `host${id}`, port: PEER_PORT }, 'spec');
    const call = { ...origin, timeoutMs: CALL_MS };
    const outcome = await this.time.resolve(channel.unary(rpc.method, rpc.encodeRequest(request), call));
    channel.close();
    return outcome.ok ? rpc.decodeResponse(outcome.value) : (outcome.error.failure?.code ?? outcome.error.reason);
  }

  /** Produces with acks=all and advances time until the response arrives. */
  produce(id: number, topic: string, value: string): Promise<AppendOutcome> {
    return this.time.resolve(this.append(id, topic, value), 60_000);
  }

  /** Appends a record to partition 0 of a topic, without advancing time. */
  append(id: number, topic: string, value: string, acks: 1 | -1 = -1): Promise<AppendOutcome> {
    const batches = encodeBatch({
      baseOffset: offset(0),
      partitionLeaderEpoch: NO_EPOCH,
      timestamp: this.time.clock.wallMs(),
      records: [{ key: null, value: Buffer.from(value), headers: [] }],
    });
    const entries = [{ topicPartition: { topic, partition: 0 }, batches }];
    const { replicaManager } = this.broker(id).server.context;
    return new Promise((resolve, reject) => {
      replicaManager.append({ acks, timeoutMs: 30_000, entries, onWaiting() {}, onWork() {} }, ([outcome]) => {
        if (outcome === undefined) reject(new Error('produce got no response'));
        else resolve(outcome);
      });
    });
  }

  /** Returns the values that a consumer can read from partition 0 of a topic. */
  async read(id: number, topic: string): Promise<readonly string[]> {
    const values: string[] = [];
    // A fetch ends with its segment.
    for (let next = offset(0); ;) {
      const batches = [...batchesOf(await this.#fetch(id, topic, next))];
      const last = batches.at(-1);
      if (last === undefined) return values;
      values.push(...batches.flatMap(({ bytes }) => decodeRecords(bytes).map(({ value }) => String(value))));
      next = last.header.nextOffset;
    }
  }

  #fetch(id: number, topic: string, fetchOffset: Offset): Promise<Buffer> {
    const { replicaManager } = this.broker(id).server.context;
    const bounds = { maxBytes: 1 << 20, currentLeaderEpoch: NO_EPOCH, lastFetchedEpoch: NO_EPOCH };
    const entries = [{ topicPartition: { topic, partition: 0 }, fetchOffset, ...bounds }];
    const request = { maxWaitMs: 0, minBytes: 1, maxBytes: 1 << 20, isolation: 'uncommitted' as const, entries };
    return this.time.resolve(
      new Promise<Buffer>((resolve) => {
        replicaManager.fetch({ ...request, onResumed: undefined }, ([outcome]) =>
          resolve(materializeBytes(outcome?.records ?? Buffer.alloc(0))),
        );
      }),
    );
  }
}

/** The shim and the chroot of the test cluster. */
export const ZOOKEEPER_ADDRESS = { servers: [{ host: 'zookeeper', port: 0 }], chroot: CHROOT };

function sessionAt(shim: ShimFixture, chroot: string): NodeSession {
  return new NodeSession({
    platform: { ...shim.time, random: createSeededRandom(5), logger: shim.logger, meter: noMeter },
    connector: new ShimConnector([shim]),
    address: { ...ZOOKEEPER_ADDRESS, chroot },
    timeoutMs: SESSION_MS,
  });
}

function configOf(keys: Readonly<Record<string, string>>): ServerConfig {
  const entries = { ...keys, 'process.roles': 'broker', 'controller.listener.names': 'CONTROLLER' };
  const origin = { source: 'file', place: 'spec' } as const;
  const resolved = resolveServerConfig(Object.entries(entries).map(([key, text]) => ({ key, text, origin })));
  if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
  return resolved.config;
}
