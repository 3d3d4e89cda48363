import type { MetadataImage } from '@milena/metadata';
import { uuidFromBytes, type Uuid } from '@milena/model';
import { sleep, type ObjectStore } from '@milena/platform';
import type { MemoryObjectService, StoreRequest } from '@milena/platform/testing';
import { createQuorumCheckers } from '../checkers/quorum-checkers';
import type { ReferenceMetadata } from '../checkers/reference-metadata';
import { STORE_URL } from '../checkers/tiering/stored-objects';
import type { ProcessIncarnation } from '../machine';
import { isolateWorld } from '../scope-world';
import type { World } from '../world';
import { BrokerNode } from './broker-node';
import { ControllerNode } from './controller-node';
import { followQuorum } from './followed-metadata';

/** The time in which a cluster without faults must do what the operator waits for. */
const PROGRESS_MS = 15_000;
const SYNC_LATENCY_MS = { min: 0.2, max: 3 };
const SESSION_KEYS = { 'broker.session.timeout.ms': '1500', 'broker.heartbeat.interval.ms': '400' };
const BROKER_KEYS = {
  ...SESSION_KEYS,
  'remote.log.storage.system.enable': 'true',
  'remote.log.storage.retry.timeout.ms': '1000',
  'remote.log.delete.delay.ms': '200',
  'remote.log.backup.interval.ms': '1000',
  'remote.log.backup.retention.ms': '0',
  'log.retention.check.interval.ms': '300',
};

type Keys = Readonly<Record<string, string>>;

/** What the clusters of one run share. */
export interface SharedStore {
  readonly service: MemoryObjectService;
  /** The latency of every request, so that requests take effect in the order in which they were sent. */
  readonly latencyMs: number;
  /** Called with each request of a running broker, before it takes effect. */
  onRequest(cluster: OperatedCluster, request: StoreRequest): void;
}

/** Options of `OperatedCluster`. */
export interface OperatedClusterOptions {
  readonly world: World;
  readonly name: string;
  readonly brokerCount: number;
  readonly store: SharedStore;
  /** The keys of the brokers' config files. */
  readonly keys: Keys;
  /** Default: a random id. */
  readonly clusterId?: Uuid;
}

/** A cluster with tiered storage and one controller, in a network of its own, which an operator can stop and copy. */
export class OperatedCluster {
  readonly world: World;
  readonly name: string;
  readonly id: Uuid;
  readonly controller: ControllerNode;
  readonly brokers: readonly BrokerNode[];
  readonly truth: ReferenceMetadata;
  /** The brokers that get another `remote.log.storage.url` at their next start, by node id. */
  readonly wrongUrls = new Map<number, string>();
  /** Whether brokers get `remote.log.storage.read.only=true` at their next start. */
  isReadOnly = false;
  /** How often a broker has been stopped. */
  stops = 0;

  constructor(readonly options: OperatedClusterOptions) {
    const world = isolateWorld(options.world, options.name);
    const checkers = createQuorumCheckers(world);
    this.world = world;
    this.name = options.name;
    this.id = options.clusterId ?? uuidFromBytes(world.random.fork('id').bytes(16));
    this.truth = checkers.truth;
    const shared = { world, clusterId: this.id, syncLatencyMs: SYNC_LATENCY_MS };
    const program = () => ({ keys: { ...SESSION_KEYS, 'metadata.max.idle.interval.ms': '0' } });
    this.controller = new ControllerNode({ ...shared, nodeId: 101, plant: {}, checkers, program });
    const controllers = [this.controller.endpoint];
    const restoreUrl = options.keys['remote.log.restore.url'];
    this.brokers = Array.from({ length: options.brokerCount }, (_, index) => {
      const nodeId = index + 1;
      return new BrokerNode({
        ...shared,
        nodeId,
        controllers,
        follow: followQuorum(controllers),
        program: () => ({ keys: this.#keysOf(nodeId) }),
        openRemoteStore: (_host, incarnation) => this.#open(this.#urlOf(nodeId), incarnation),
        openRestoreStore: restoreUrl ? (_host, incarnation) => this.#open(restoreUrl, incarnation) : undefined,
      });
    });
  }

  /** The latest committed metadata image. */
  get image(): MetadataImage {
    return this.truth.image;
  }

  /** The state of the store on each broker. */
  get storeStates(): readonly string[] {
    return this.brokers.map(({ server }) => server?.remoteLogs?.storeStatus().state ?? 'down');
  }

  async format(): Promise<void> {
    await this.controller.format({ kind: 'initial', voters: [this.controller.asVoter] });
    await Promise.all(this.brokers.map((node) => node.format()));
  }

  /** Instead of `format`: takes a snapshot of all disks of `original` at this moment. */
  async copyDisksOf(original: OperatedCluster): Promise<void> {
    const ofBrokers = this.brokers.map((node, index) => node.copyDiskOf(original.brokers[index] as BrokerNode));
    await Promise.all([...ofBrokers, this.controller.copyDiskOf(original.controller)]);
  }

  /** Starts the nodes that are down, and resolves when all brokers accept clients. */
  start(): Promise<void> {
    for (const { machine } of [this.controller, ...this.brokers]) machine.start();
    return this.untilNone(() => (this.brokers.every(({ isServing }) => isServing) ? undefined : 'a broker is down'));
  }

  /** Stops one broker, with a controlled shutdown or with kill -9. */
  async stopBroker(broker: BrokerNode, { isClean }: { readonly isClean: boolean }): Promise<void> {
    this.stops += 1;
    if (isClean) await broker.stop();
    broker.machine.crash('keep');
  }

  /** Stops the brokers, and then the controller. */
  async stop(how: { readonly isClean: boolean }): Promise<void> {
    await Promise.all(this.brokers.map((broker) => this.stopBroker(broker, how)));
    this.controller.machine.crash('keep');
  }

  /** Checks L1: resolves when `find` describes no more problem, and reports the one that remains for too long. */
  async untilNone(find: () => string | undefined | Promise<string | undefined>): Promise<void> {
    const { time } = this.world;
    const untilMs = time.nowMs() + PROGRESS_MS;
    for (let problem = await find(); problem !== undefined; problem = await find()) {
      if (time.nowMs() > untilMs) this.report('L1 progress after healing', `${problem} after ${PROGRESS_MS} ms`);
      await sleep(time.timers, 50);
    }
  }

  report(invariant: string, message: string): void {
    this.world.report(invariant, `${this.name}: ${message}`);
  }

  #urlOf(nodeId: number): string {
    return this.wrongUrls.get(nodeId) ?? STORE_URL;
  }

  #keysOf(nodeId: number): Keys {
    const own = { 'remote.log.storage.url': this.#urlOf(nodeId), 'remote.log.storage.read.only': `${this.isReadOnly}` };
    return { ...BROKER_KEYS, ...this.options.keys, ...own };
  }

  #open(url: string, { platform, isAlive }: ProcessIncarnation): ObjectStore {
    const { store } = this.options;
    return store.service.open(url, {
      timers: platform.timers,
      behavior: (request) => {
        if (!isAlive()) return { fault: 'hang' };
        this.world.logger.debug('object store request', { ...request });
        store.onRequest(this, request);
        return { latencyMs: store.latencyMs };
      },
    });
  }
}
