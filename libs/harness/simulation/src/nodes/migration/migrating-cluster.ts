import type { ActiveControllerChannel } from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import { createMigrationDriver } from '@milena/zookeeper-migration';
import { AcknowledgedRecords } from '../../checkers/acknowledged-records';
import { MigrationWatch } from '../../checkers/migration/migration-watch';
import { packetConnectorOf } from '../../clients/packet-connector';
import type { Machine } from '../../machine';
import { withMethods } from '../../with-methods';
import type { BrokerNode, BrokerProgram } from '../broker-node';
import { controllerEndpoint } from '../controller-node';
import type { ControllerProgram } from '../controller-program';
import { followQuorum } from '../followed-metadata';
import { SimulatedQuorum } from '../simulated-quorum';
import type { StorageSettings } from '../storage-settings';
import type { ZookeeperEnsembleOptions } from '../zookeeper-ensemble';
import { ZookeeperModeCluster } from '../zookeeper-mode-cluster';

const FLAG = 'zookeeper.metadata.migration.enable';
const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

/** How a broker is configured: for ZooKeeper mode without or with the migration flag, or for KRaft. */
export type BrokerMode = 'zookeeper' | 'migrating' | 'kraft';

/** Options of `MigratingCluster`. */
export interface MigratingClusterOptions extends ZookeeperEnsembleOptions {
  readonly voters: number;
  /** Number of records per batch of the load. */
  readonly batchRecords: number;
  readonly habits: StorageSettings;
}

/**
 * A cluster that starts in ZooKeeper mode and gets a KRaft quorum for each attempt of a migration. The quorums have the
 * same ids and hosts, like controllers that are formatted again.
 */
export class MigratingCluster {
  readonly zookeeper: ZookeeperModeCluster;
  readonly watch: MigrationWatch;
  /** The mode of each broker at its next start. Default: `zookeeper`. */
  readonly modes = new Map<number, BrokerMode>();
  /** The hosts of the controllers that have no migration flag at their next start. */
  readonly withoutFlag = new Set<string>();
  #records: AcknowledgedRecords | undefined;
  #clusterId: Uuid = '';
  #attempts = 0;
  #attempt: { readonly quorum: SimulatedQuorum; readonly channel: ActiveControllerChannel } | undefined;

  constructor(private readonly options: MigratingClusterOptions) {
    this.zookeeper = new ZookeeperModeCluster({
      ...options,
      syncLatencyMs: { min: 0.2, max: 3 },
      bug: undefined,
      program: (nodeId) => this.#brokerProgram(nodeId),
      beforeChange: (broker) => this.#records?.checkNow(broker),
    });
    this.watch = new MigrationWatch(options.world, this.zookeeper);
  }

  get brokers(): readonly BrokerNode[] {
    return this.zookeeper.brokers;
  }

  /** The quorum of the current attempt. */
  get quorum(): SimulatedQuorum | undefined {
    return this.#attempt?.quorum;
  }

  get machines(): readonly Machine[] {
    return [...this.zookeeper.machines, ...(this.quorum?.machines ?? [])];
  }

  /** Starts ZooKeeper and the brokers. */
  async start(): Promise<void> {
    this.#clusterId = (await this.zookeeper.start()) ?? '';
    const image = (): MetadataImage => this.watch.image();
    this.#records = new AcknowledgedRecords({
      world: this.options.world,
      brokers: this.brokers,
      image,
      survivesCrashes: true,
    });
  }

  /** Removes the quorum of the previous attempt, then formats and starts a new one. Resolves to a channel to it. */
  async provision(): Promise<ActiveControllerChannel> {
    const { world, voters, habits } = this.options;
    for (const machine of this.quorum?.machines ?? []) machine.retire();
    // Random streams are named after hosts, and the new controllers must not repeat those of the old ones.
    const random = world.random.fork(`attempt ${(this.#attempts += 1)}`);
    const quorum = new SimulatedQuorum({
      world: withMethods(world, { random }),
      random,
      voters,
      habits,
      clusterId: this.#clusterId,
      observers: 0,
      clockErrors: false,
      slowDisks: false,
      plant: {},
      program: (host) => this.#controllerProgram(host),
    });
    if (this.quorum !== undefined) quorum.checkers.whoVotes.succeeds(this.quorum.checkers.whoVotes);
    this.watch.beginAttempt(quorum.checkers.truth);
    await quorum.start((formatted) => formatted);
    const channel = quorum.channel('operator');
    this.#attempt = { quorum, channel };
    return channel;
  }

  /** Creates a channel from the `outside` host to the elected broker or to the quorum, whichever is in charge. */
  channel(label: string): ActiveControllerChannel {
    const toBrokers = this.zookeeper.channel(label);
    const current = () => (this.watch.isQuorumInCharge ? this.#attempt?.channel : undefined) ?? toBrokers;
    return { unary: (...call) => current().unary(...call), close: () => toBrokers.close() };
  }

  checkAfterEvent(): void {
    this.zookeeper.checkAfterEvent();
    this.quorum?.checkAfterEvent();
    this.watch.checkAfterEvent();
    this.#records?.check();
  }

  #brokerProgram(nodeId: number): BrokerProgram {
    const mode = this.modes.get(nodeId) ?? 'zookeeper';
    const controllers = Array.from({ length: this.options.voters }, (_, index) => controllerEndpoint(101 + index));
    if (mode === 'kraft') return { keys: AUTHORIZER, controllers, follow: followQuorum(controllers) };
    return mode === 'migrating' ? { keys: { ...AUTHORIZER, [FLAG]: 'true' }, controllers } : { keys: AUTHORIZER };
  }

  #controllerProgram(host: string): ControllerProgram {
    const hasFlag = !this.withoutFlag.has(host);
    return {
      keys: { [FLAG]: `${hasFlag}`, 'zookeeper.metadata.migration.min.batch.size': `${this.options.batchRecords}` },
      companion: ({ incarnation: { platform, network }, ...parts }) => {
        const { connector } = network;
        const zookeeper = { ...this.zookeeper.access(), connector: packetConnectorOf(connector, platform.timers) };
        const clusterId = this.#clusterId;
        return createMigrationDriver({ ...parts, platform, connector, clusterId, ...(hasFlag && { zookeeper }) });
      },
    };
  }
}
