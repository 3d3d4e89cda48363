import { createActiveControllerChannel, type ActiveControllerChannel } from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import { noMeter } from '@milena/platform';
import { BROKERS_PATH } from '@milena/zookeeper-controller';
import { NodeSession, prepareCluster, type ZookeeperNode } from '@milena/zookeeper-controller-server';
import { disagreement } from '../checkers/zookeeper-mode/agreement';
import { BrokerMetadataChecker } from '../checkers/zookeeper-mode/broker-metadata-checker';
import { OneWriter } from '../checkers/zookeeper-mode/one-writer';
import { ReplicaDeletionChecker } from '../checkers/zookeeper-mode/replica-deletion-checker';
import { storedImage } from '../checkers/zookeeper-mode/stored-image';
import { WrittenPartitions } from '../checkers/zookeeper-mode/written-partitions';
import { packetConnectorOf } from '../clients/packet-connector';
import type { Machine } from '../machine';
import { BrokerNode, type BrokerProgram } from './broker-node';
import { followZookeeper } from './follow-zookeeper';
import type { ZookeeperModeBug } from './planted/planted-zookeeper-mode';
import { ZookeeperEnsemble, type ZnodeObserver, type ZookeeperEnsembleOptions } from './zookeeper-ensemble';

const CHROOT = '/clusters/kafka';
const BROKER_IDS = [1, 2, 3] as const;
/** The ZooKeeper session timeout. It is short, so that many sessions expire in a run. */
const SESSION_MS = 2_000;

/** Options of `ZookeeperModeCluster`. */
export interface ZookeeperModeClusterOptions extends ZookeeperEnsembleOptions {
  readonly syncLatencyMs: { readonly min: number; readonly max: number };
  /** A bug to plant. */
  readonly bug: ZookeeperModeBug | undefined;
  /** Returns the settings of a broker that starts. They may take it out of ZooKeeper mode. */
  readonly program?: (nodeId: number) => BrokerProgram;
  /** See `BrokerNodeOptions.beforeChange`. */
  readonly beforeChange?: (broker: BrokerNode) => void;
}

/** Three brokers in ZooKeeper mode and their ZooKeeper ensemble, with the checkers attached. */
export class ZookeeperModeCluster {
  readonly ensemble: ZookeeperEnsemble;
  readonly writer: OneWriter;
  readonly written: WrittenPartitions;
  #brokers: readonly BrokerNode[] = [];
  readonly #brokerMetadata: BrokerMetadataChecker;
  /** The latest incarnation of each broker, if it runs in ZooKeeper mode. */
  readonly #nodes = new Map<number, ZookeeperNode>();

  constructor(private readonly options: ZookeeperModeClusterOptions) {
    const { world } = options;
    this.ensemble = new ZookeeperEnsemble(options);
    this.writer = new OneWriter(world);
    this.written = new WrittenPartitions(world);
    this.#brokerMetadata = new BrokerMetadataChecker(world, this.written);
    this.watch((changes, session) => {
      this.writer.changed(changes, session);
      this.written.changed(changes);
    });
  }

  /** Registers an observer of the changes below the chroot, with paths relative to it. */
  watch(observer: ZnodeObserver): void {
    this.ensemble.watch((changes, session) => {
      const below = changes
        .filter(({ path }) => path.startsWith(`${CHROOT}/`))
        .map((change) => ({ ...change, path: change.path.slice(CHROOT.length) }));
      observer(below, session);
    });
  }

  /** Loads the metadata that ZooKeeper has now. */
  stored(): MetadataImage {
    return storedImage(this.ensemble.znodes, CHROOT);
  }

  get brokers(): readonly BrokerNode[] {
    return this.#brokers;
  }

  get machines(): readonly Machine[] {
    return [...this.ensemble.machines, ...this.#brokers.map(({ machine }) => machine)];
  }

  /** The host of a broker that considers itself the controller. */
  get controller(): string | undefined {
    return this.#controllers[0]?.machine.host;
  }

  get #controllers(): readonly BrokerNode[] {
    return this.#brokers.filter(({ nodeId, machine }) => {
      return machine.isRunning && this.#nodes.get(nodeId)?.isController() === true;
    });
  }

  /** Starts the ensemble, then the brokers, and resolves to the cluster id. Checks K0: all brokers obtain the same. */
  async start(): Promise<Uuid | undefined> {
    const { world, syncLatencyMs, bug, beforeChange } = this.options;
    this.ensemble.start();
    const ids = await Promise.all(BROKER_IDS.map((nodeId) => this.#clusterId(nodeId)));
    const [clusterId] = ids;
    if (clusterId === undefined || new Set(ids).size > 1) {
      return void world.report('K0 one cluster', `brokers belong to the clusters ${ids.join(', ')}`);
    }
    const follow = followZookeeper({
      zookeeper: this.access(),
      bug,
      onStart: (nodeId, node) => this.#starts(nodeId, node),
    });
    this.#brokers = BROKER_IDS.map((nodeId): BrokerNode => {
      const retained = new ReplicaDeletionChecker(world, this.written);
      const onRename = (path: string): void => {
        if (this.#nodes.has(nodeId)) retained.renames(nodeId, broker.machine.disk, path);
      };
      const program = (): BrokerProgram => {
        this.#nodes.delete(nodeId);
        return this.options.program?.(nodeId) ?? {};
      };
      const broker = new BrokerNode({
        world,
        clusterId,
        nodeId,
        syncLatencyMs,
        follow,
        program,
        onRename,
        ...(beforeChange && { beforeChange }),
        controllers: [],
      });
      return broker;
    });
    for (const broker of this.#brokers) await broker.format();
    for (const { machine } of this.#brokers) machine.start();
    return clusterId;
  }

  /** Checks K3 for every broker in ZooKeeper mode. */
  checkAfterEvent(): void {
    if (this.#controllers.length > 1) this.options.world.mark('two brokers took themselves for the controller');
    for (const broker of this.#brokers) {
      const node = this.#nodes.get(broker.nodeId);
      const image = broker.image();
      if (node !== undefined && image !== undefined) this.#brokerMetadata.check(broker.nodeId, node, image);
    }
  }

  /** Describes the first sign that the cluster has not converged; undefined if it has. */
  disagreement(): string | undefined {
    const controllers = this.#controllers.map(({ nodeId }) => nodeId);
    if (controllers.length !== 1) return `controllers: ${controllers.join(', ') || 'none'}`;
    const images = this.#brokers.map((broker) => [broker.nodeId, broker.image()] as const);
    return disagreement(this.stored(), images);
  }

  /** Opens a ZooKeeper session from the `outside` host, by default in the cluster's chroot. */
  openSession(chroot = CHROOT): NodeSession {
    const { time, outside, random, logger } = this.options.world;
    return new NodeSession({
      platform: { ...time, random: random.fork(`session at ${time.nowMs()}`), logger, meter: noMeter },
      connector: packetConnectorOf(outside, time.timers),
      ...this.access(chroot),
    });
  }

  /** Creates a channel to the active controller from the `outside` host. */
  channel(label: string): ActiveControllerChannel {
    const { time, outside, random, logger } = this.options.world;
    return createActiveControllerChannel({
      platform: { clock: time.clock, timers: time.timers, random: random.fork(`channel ${label}`), logger },
      connector: outside,
      metadataLog: { leader: () => ({ leaderId: undefined, epoch: 0 }), highWatermark: () => undefined },
      bootstrap: this.#brokers.map(({ peerEndpoint }) => peerEndpoint),
    });
  }

  #starts(nodeId: number, node: ZookeeperNode): void {
    this.#nodes.set(nodeId, node);
    const isHeld = this.ensemble.znodes.znode(`${CHROOT}${BROKERS_PATH}/${nodeId}`) !== undefined;
    if (isHeld) this.options.world.mark('a broker came back before its session ended');
  }

  async #clusterId(nodeId: number) {
    const session = this.openSession('');
    const clusterId = await prepareCluster(session, CHROOT, this.options.world.random.fork(`cluster of ${nodeId}`));
    await session.close();
    return clusterId;
  }

  /** Returns the address and session timeout of the ensemble. */
  access(chroot = CHROOT) {
    return { address: { servers: this.ensemble.servers, chroot }, timeoutMs: SESSION_MS, acl: undefined };
  }
}
