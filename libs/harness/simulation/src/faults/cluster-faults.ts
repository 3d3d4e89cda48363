import type { MetadataImage } from '@milena/metadata';
import type { SeededRandom } from '@milena/platform/testing';
import type { DurabilityGuarantee } from '../durability-guarantee';
import type { Machine } from '../machine';
import type { BrokerNode } from '../nodes/broker-node';
import type { ControllerNode } from '../nodes/controller-node';
import type { World } from '../world';
import { FailingDirectories } from './failing-directories';
import { FaultInjector } from './fault-injector';
import { drawFaultMix } from './fault-mix';
import { ControlledShutdowns } from './controlled-shutdowns';
import { SingleLosses } from './single-losses';
import { WriterFaults } from './writer-faults';
import type { AlterPartitionFaults } from './alter-partition-faults';

/** Options of `ClusterFaults`. */
export interface ClusterFaultsOptions {
  readonly world: World;
  readonly random: SeededRandom;
  readonly promise: DurabilityGuarantee;
  readonly controllers: readonly ControllerNode[];
  readonly brokers: readonly BrokerNode[];
  /** The machines of other services, which may fail in any way. Default: none. */
  readonly stateless?: readonly Machine[];
  readonly strayProposals: AlterPartitionFaults;
  /** Returns the latest committed metadata image. */
  image(): MetadataImage;
  /** Returns the host of some partition leader. */
  leader(): string | undefined;
}

/**
 * Injects faults into a cluster's machines, network and AlterPartition requests, within its durability guarantee. If
 * records are not synced before they are acknowledged, only one broker at a time loses power, and only while others
 * have its records. Processes may be killed at any time.
 */
export class ClusterFaults {
  readonly #faults: FaultInjector;
  readonly #losses: SingleLosses | undefined;
  readonly #stops: ControlledShutdowns | undefined;
  readonly #directories: FailingDirectories;
  readonly #failsWrites: boolean;
  readonly #writers: WriterFaults | undefined;

  constructor(private readonly options: ClusterFaultsOptions) {
    const { world, random, promise, controllers, brokers, image, leader } = options;
    const machines = [...[...controllers, ...brokers].map(({ machine }) => machine), ...(options.stateless ?? [])];
    const isBroker = new Set(brokers.map(({ machine }) => machine.host));
    const isSynced = promise.name === 'synced';
    const drawn = drawFaultMix(random, { crashesAndNetworkOnly: false });
    // A machine is rebooted after a disk error and loses its page cache, which only synced topics tolerate.
    const mix = isSynced ? drawn : { ...drawn, failedSyncs: false, failedReads: false };
    this.#faults = new FaultInjector(
      {
        world,
        machines,
        hosts: [...machines.map(({ host }) => host), 'outside'],
        leader,
        bears: ({ host }, mode) => !isBroker.has(host) || promise.brokersBear.includes(mode),
      },
      mix,
    );
    if (promise.name === 'one power cut') this.#losses = new SingleLosses({ world, brokers, image });
    const stops = world.choices.setting('orderly stops', world.random.fork('stops').chance(0.3), [false]);
    if (stops) this.#stops = new ControlledShutdowns(world, brokers);
    this.#directories = new FailingDirectories(world, brokers, { isSynced });
    const failsWrites = isSynced && world.random.fork('writes that fail').chance(0.5);
    this.#failsWrites = world.choices.setting('failing directories', failsWrites, [false]);
    const { queuedWrites } = world;
    if (queuedWrites && world.choices.setting('writer faults', world.random.fork('writers').chance(0.5), [false]))
      this.#writers = new WriterFaults(world, brokers, queuedWrites);
  }

  start(): void {
    this.#faults.start();
    this.#losses?.start();
    void this.#stops?.run();
    void this.#directories.run(this.#failsWrites);
    void this.#writers?.run();
  }

  heal(): void {
    this.#stops?.heal();
    this.#directories.heal();
    this.#writers?.heal();
    this.options.strayProposals.heal();
    this.#faults.heal();
    this.#losses?.heal();
  }
}
