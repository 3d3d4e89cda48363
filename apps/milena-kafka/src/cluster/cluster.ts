import { randomBytes } from 'node:crypto';
import { resolve, sep } from 'node:path';
import type { BrokerServer } from '@milena/broker-server';
import type { ControllerServer } from '@milena/controller-server';
import type { MetadataImage } from '@milena/metadata';
import { randomUuid, type TopicPartition } from '@milena/model';
import type { Disk, DiskLock, Logger } from '@milena/platform';
import { createMemoryDisk, createMemoryNetwork } from '@milena/platform/memory';
import { claimedDisk, claimDirectory } from '@milena/platform-node/portable';
import { readMetaProperties } from '@milena/raft-driver';
import type { KafkaOptions } from '../api/options';
import { createClientListener, type ClientListener } from '../security/client-listener';
import { parseSecurity, type SecurityOptions } from '../security/security-options';
import { Activity } from './activity';
import { addressesOf, type Addresses } from './addresses';
import { BrokerNode } from './broker-node';
import { NodeIncarnation } from './node-incarnation';
import { MovableTime } from './movable-time';
import { CONTROLLER_ID, type ClusterEnvironment } from './node-base';
import { PastSubscriptions } from './past-subscriptions';
import { RequestFaults } from './request-faults';
import { serverConfig } from './server-config';
import { startController } from './start-controller';
import { stderrLogger } from './stderr-logger';
import { withMovableTime } from './with-movable-time';

const MEMORY_BYTES_MAX = 2 ** 30;

/**
 * A controller and its brokers in one thread. Clients connect over sockets; the nodes communicate in memory (decision
 * 57).
 */
export class Cluster {
  readonly activity = new Activity();
  readonly trueTime = new MovableTime(() => this.activity.notifyWaiters());
  readonly time = new MovableTime(() => this.activity.notifyWaiters());
  readonly subscriptions = new PastSubscriptions();
  readonly requestFaults = new RequestFaults(this.trueTime, this.activity, this.subscriptions);
  readonly brokers: BrokerNode[] = [];
  readonly addresses: Addresses;
  readonly security: SecurityOptions;
  readonly logger: Logger;
  /** The absolute path of `dataDir`, once it is locked. */
  dataDirectory: string | undefined;
  readonly #controllerIncarnation = new NodeIncarnation();
  #controller: ControllerServer | undefined;
  #claim: DiskLock | undefined;
  #failure: Error | undefined;
  #lastExclusiveWork: Promise<unknown> = Promise.resolve();

  /** Throws if an option for addresses or security is invalid. */
  constructor(readonly options: KafkaOptions) {
    this.addresses = addressesOf(options);
    this.security = parseSecurity(options);
    this.logger = stderrLogger(options.log, { node: 'cluster' });
  }

  /** Starts the nodes, on which clients wait until `admitClients`. Resolves to the security of their client listener. */
  async start(): Promise<ClientListener> {
    const { options, addresses, security, logger, time, trueTime, activity } = this;
    const { brokers = 1, dataDir } = options;
    const server = serverConfig(options, security, CONTROLLER_ID);
    const { advertisedHost, firstBrokerId } = addresses;
    const clientListener = await createClientListener(security, { server, advertisedHost, logger });
    if (dataDir !== undefined) this.dataDirectory = await this.#lockDataDirectory(dataDir, brokers);
    const root = this.dataDirectory ?? '/data';
    const incarnation = this.#controllerIncarnation;
    const disk = incarnation.disk(this.#newDisk(), {});
    const clusterId = readMetaProperties(disk, `${root}/node-${CONTROLLER_ID}`)?.clusterId ?? randomUuid(randomBytes);
    const network = createMemoryNetwork({ clock: trueTime, timers: trueTime, latencyMs: { min: 0, max: 0 } });
    const around: ClusterEnvironment = {
      options,
      addresses,
      security,
      clientListener,
      clusterId,
      network,
      time,
      trueTime,
      activity,
      root,
      fail: (error) => this.#fail(error),
    };
    this.#controller = await startController(around, { nodeId: CONTROLLER_ID, server, incarnation, disk });
    for (let id = firstBrokerId; id < firstBrokerId + brokers; id += 1) {
      this.brokers.push(new BrokerNode(id, this.#newDisk(), around, this.requestFaults));
      await this.broker(id).start();
    }
    await this.untilSettled();
    return clientListener;
  }

  /** Lets the brokers process the requests of clients. Until then, the users and ACLs may be those of an earlier start. */
  admitClients(): void {
    for (const broker of this.brokers) broker.admitsClients = true;
    this.activity.notifyWaiters();
  }

  /** The running brokers. */
  get servers(): readonly BrokerServer[] {
    return this.brokers.flatMap(({ server }) => server ?? []);
  }

  /** Any running broker. Throws if there is none, or if a node has failed. */
  get anyServer(): BrokerServer {
    if (this.#failure !== undefined) throw this.#failure;
    const [first] = this.servers;
    if (first === undefined) throw new Error('no broker is running');
    return first;
  }

  image(): MetadataImage {
    return this.anyServer.context.image();
  }

  broker(id: number): BrokerNode {
    const broker = this.brokers.find((each) => each.id === id);
    if (broker !== undefined) return broker;
    throw new Error(`broker ${id} does not exist; valid ids are ${this.brokers[0]?.id} to ${this.brokers.at(-1)?.id}`);
  }

  /**
   * In chaos mode, runs `work` after all work that was passed earlier, so that the handle's methods never meet a restart
   * or a leader move. `work` must not wait for a client, or call this method.
   */
  async exclusively<Value>(work: () => Value | Promise<Value>): Promise<Value> {
    if (!this.options.chaos) return work();
    const result = this.#lastExclusiveWork.then(work);
    this.#lastExclusiveWork = result.catch(() => undefined);
    return result;
  }

  /** Kills a broker and has it fenced at once. A real controller might have to wait for its session to expire. */
  async killBroker(id: number): Promise<void> {
    await this.broker(id).kill();
    // A heartbeat that is still in flight would unfence the broker again.
    await new Promise((resolve) => setImmediate(resolve));
    this.#controller?.brokerEnded(id);
  }

  /** Returns the leader of a partition. Throws if the partition does not exist or has no running leader. */
  leaderOf({ topic, partition }: TopicPartition): BrokerServer {
    const state = this.image().topicByName(topic)?.partition(partition);
    const server = this.brokers.find(({ id }) => id === state?.leader)?.server;
    if (server !== undefined) return server;
    throw new Error(
      `${state === undefined ? 'there is no' : 'no running broker leads'} partition ${partition} of ${topic}`,
    );
  }

  /**
   * Waits until the running brokers have the same metadata and exactly the stopped brokers are fenced. If all brokers
   * are running, also waits until every replica is in the ISR.
   */
  async untilSettled(): Promise<void> {
    await this.activity.until(() => {
      const images = this.servers.map(({ context }) => context.image());
      const [image] = images;
      if (image === undefined) return true;
      if (images.some(({ provenance }) => provenance.offset !== image.provenance.offset))
        return 'the brokers are at different metadata offsets';
      const mistaken = this.brokers.find(({ id, server }) => image.broker(id)?.fenced !== (server === undefined));
      if (mistaken !== undefined) return `the metadata does not reflect the start or stop of broker ${mistaken.id}`;
      return images.length < this.brokers.length || outOfSync(image);
    });
  }

  /** The nodes run until `stop`, because the handle's requests to a killed broker would never end. */
  #fail(error: Error): void {
    this.#failure ??= error;
    this.activity.end(error);
    for (const broker of this.brokers) broker.rejectClients();
  }

  async stop(): Promise<void> {
    const retained = this.#claim === undefined ? [] : this.servers;
    for (const broker of this.brokers) broker.server = undefined;
    try {
      await Promise.all(retained.map((server) => server.stop()));
    } finally {
      this.activity.end(new Error('this Kafka was stopped'));
      for (const each of [this.#controllerIncarnation, this.time, this.trueTime]) each.end();
      await Promise.all(this.brokers.map((broker) => broker.kill()));
      this.#claim?.release();
    }
  }

  async #lockDataDirectory(dataDir: string, brokers: number): Promise<string> {
    const root = resolve(dataDir).replaceAll(sep, '/');
    this.#claim = await claimDirectory(root);
    if (this.#claim === undefined) throw new Error(`dataDir ${root} is in use by another Kafka`);
    const { firstBrokerId } = this.addresses;
    const possible = Array.from({ length: CONTROLLER_ID }, (_, id) => id);
    const stored = possible.filter((id) => claimedDisk.exists(`${root}/node-${id}`));
    if ((stored[0] ?? firstBrokerId) !== firstBrokerId)
      throw new Error(`dataDir ${root} was written with firstBrokerId ${stored[0]}`);
    if (stored.length > brokers)
      throw new Error(
        `dataDir ${root} contains the data of more than ${brokers} broker(s); increase the brokers option`,
      );
    return root;
  }

  #newDisk(): Disk {
    if (this.#claim !== undefined) return withMovableTime(claimedDisk, this.time);
    const disk = createMemoryDisk({ clock: this.time });
    // The limit is reported but not enforced: the broker rejects produce requests in time, and writes need not sum all
    // file sizes.
    const space = () => ({ totalBytes: MEMORY_BYTES_MAX, freeBytes: MEMORY_BYTES_MAX - disk.usedBytes() });
    return Object.assign(disk, { space });
  }
}

function outOfSync(image: MetadataImage): string | undefined {
  for (const topic of image.topics()) {
    for (let index = 0; index < topic.partitionCount; index += 1) {
      const { isr = [], replicas = [], leader = -1 } = topic.partition(index) ?? {};
      if (leader < 0 || isr.length < replicas.length) return `partition ${index} of ${topic.name} is not in sync`;
    }
  }
  return undefined;
}
