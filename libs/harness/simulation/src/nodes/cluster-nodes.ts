import type { Endpoint, Uuid } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import { AlterPartitionChecker } from '../checkers/alter-partition-checker';
import type { QuorumCheckers } from '../checkers/quorum-checkers';
import { pickOne } from '../faults/pick-one';
import { AlterPartitionFaults } from '../faults/alter-partition-faults';
import type { Plant } from '../planted-bugs';
import { channelFromOutside } from '../workload/channel-from-outside';
import type { World } from '../world';
import { BrokerNode, type BrokerNodeOptions } from './broker-node';
import { ControllerNode } from './controller-node';
import { followQuorum } from './followed-metadata';

const STRAY_RATES = [0, 0, 0.1, 0.5] as const;
const NO_RACKS = [undefined, undefined, undefined];

/** Options of `createClusterNodes`. */
export interface ClusterNodesOptions {
  readonly world: World;
  readonly random: SeededRandom;
  readonly clusterId: Uuid;
  readonly checkers: QuorumCheckers;
  readonly plant: Plant;
  /** The rack of each broker, by id from 1. The default is three brokers without a rack. */
  readonly racks?: readonly (string | undefined)[];
  /** The `broker.machine.id` of each broker, in the order of `racks`. Default: none. */
  readonly machineIds?: readonly string[];
  /** Called at each start of a controller. Returns its config keys, beyond those of every simulated controller. */
  readonly controllerKeys?: (node: ControllerNode) => Readonly<Record<string, string>>;
  /** Config keys of all brokers, beyond those of every simulated broker. */
  readonly brokerKeys?: Readonly<Record<string, string>>;
  /** Bounds of the latency of a broker's asynchronous reads, in milliseconds. Default: none. */
  readonly readLatencyMs?: { readonly min: number; readonly max: number };
  readonly openRemoteStore?: BrokerNodeOptions['openRemoteStore'];
  /** Called at the last moment to check replicas that a broker may lose; it may just have acknowledged records. */
  readonly beforeBrokerChange: (broker: BrokerNode) => void;
}

/** The nodes of a cluster in KRaft mode, before their machines are started. */
export interface ClusterNodes {
  readonly controllers: readonly ControllerNode[];
  readonly brokers: readonly BrokerNode[];
  /** Injects faults into the brokers' AlterPartition requests. */
  readonly strayProposals: AlterPartitionFaults;
}

/** Creates 1 or 3 controllers, and the brokers. */
export function createClusterNodes(options: ClusterNodesOptions): ClusterNodes {
  const controllers = createControllers(options);
  const endpoints = controllers.map(({ endpoint }) => endpoint);
  const strayProposals = createStrayProposals(options, endpoints);
  return { controllers, strayProposals, brokers: createBrokers(options, endpoints, strayProposals) };
}

function createControllers(options: ClusterNodesOptions): readonly ControllerNode[] {
  const { world, random, clusterId, checkers, plant, controllerKeys } = options;
  const count = world.choices.setting('controllers', random.chance(0.3) ? 1 : 3, [1]);
  return Array.from({ length: count }, (_, index) => {
    const syncLatencyMs = { min: 0.2, max: 3 };
    const program = controllerKeys && (() => ({ keys: controllerKeys(node) }));
    const node: ControllerNode = new ControllerNode({
      world,
      clusterId,
      nodeId: 101 + index,
      syncLatencyMs,
      plant,
      checkers,
      program,
    });
    return node;
  });
}

function createStrayProposals(
  { world, checkers }: ClusterNodesOptions,
  controllers: readonly Endpoint[],
): AlterPartitionFaults {
  const random = world.random.fork('network of stray proposals');
  const rate = world.choices.setting('stray proposals', pickOne(random, STRAY_RATES), [0]);
  const network = channelFromOutside({ world, random, controllers });
  const verdicts = new AlterPartitionChecker(world);
  return new AlterPartitionFaults({ world, rate, network, verdicts, image: () => checkers.truth.image });
}

function createBrokers(
  options: ClusterNodesOptions,
  controllers: readonly Endpoint[],
  strayProposals: AlterPartitionFaults,
): readonly BrokerNode[] {
  const { world, random, clusterId, plant, racks = NO_RACKS, brokerKeys, readLatencyMs } = options;
  const beforeChange = options.beforeBrokerChange;
  const slowDisks = world.choices.setting('slow disks', random.chance(0.4), [false]);
  const syncLatencyMs = slowDisks ? { min: 1, max: 30 } : { min: 0.2, max: 3 };
  const lateMarkerRate = world.choices.setting('late markers', pickOne(world.random.fork('markers'), STRAY_RATES), [0]);
  const shared = { world, clusterId, controllers, strayProposals, lateMarkerRate, syncLatencyMs, beforeChange };
  const port = plant.brokerPort;
  const program = brokerKeys && { program: () => ({ keys: brokerKeys }) };
  return racks.map(
    (rack, index) =>
      new BrokerNode({
        ...shared,
        ...program,
        readLatencyMs,
        openRemoteStore: options.openRemoteStore,
        port,
        rack,
        machineId: options.machineIds?.[index],
        nodeId: index + 1,
        follow: followQuorum(controllers),
      }),
  );
}
