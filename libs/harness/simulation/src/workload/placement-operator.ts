import { planBalance, planReplicationFactor, type Plan } from '@milena/balancer';
import {
  alterPartitionReassignmentsRpc,
  createPartitionsRpc,
  setBrokerModeRpc,
  startBalanceRpc,
} from '@milena/cluster-protocol';
import { placementLimits } from '@milena/controller';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import { randomUuid, runAtOnce, unreachable, type Endpoint, type TopicPartition } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import { pickOne } from '../faults/pick-one';
import type { SharedMachine } from '../shared-machine';
import type { World } from '../world';
import { callController } from './call-controller';
import { channelFromOutside } from './channel-from-outside';
import { TRAFFIC_TOPIC } from './records/record-traffic';
import { createTopics } from './topics-of-cluster';

/** A topic without traffic, to which the operator adds partitions. */
export const IDLE_TOPIC = 'idle';

const PAUSE_MS_MAX = 1_500;
const REQUEST = { principal: 'User:simulation', validateOnly: false, timeoutMs: 2_000 };
const LIMITS = { concurrentMovesMax: 5, throttleBytesPerSecond: 0 };

type Operation =
  | { readonly do: 'create topic'; readonly name: string }
  | { readonly do: 'add partition' | 'balance' }
  | { readonly do: 'set replication factor'; readonly topic: string; readonly replicationFactor: number }
  | { readonly do: 'decommission'; readonly brokerIds: readonly number[] }
  | { readonly do: 'assign manually'; readonly to: readonly number[] };

/** Options of `PlacementOperator`. */
export interface PlacementOperatorOptions {
  readonly world: World;
  readonly controllers: readonly Endpoint[];
  /** Three or four machines, each with at least two brokers. */
  readonly machines: readonly SharedMachine[];
  /** Returns the latest committed metadata image. */
  image(): MetadataImage;
  /** Called before the operator puts two replicas of a partition on one machine. */
  onManualAssignment(partition: TopicPartition, replicas: readonly number[]): void;
}

/** Requests every kind of change that places replicas, whatever is down or in progress. Rejections are expected. */
export class PlacementOperator {
  /** For requests. A script replaces the draws of operations, so they must not advance this generator. */
  readonly #random: SeededRandom;
  readonly #draws: SeededRandom;
  readonly #stream: ChoiceStream<Operation>;
  readonly #channel: ActiveControllerChannel;
  /** The brokers to decommission: one broker, or all of one machine if three machines remain. */
  readonly #leavingIds: readonly number[];
  #drawCount = 0;

  constructor(private readonly options: PlacementOperatorOptions) {
    const { world, controllers, machines } = options;
    const random = world.random.fork('placement operator');
    this.#random = random;
    this.#draws = world.random.fork('placement operations');
    this.#stream = world.choices.stream('placement operator');
    this.#channel = channelFromOutside({ world, random, controllers });
    const brokerIds = pickOne(random, machines).brokers.map(({ nodeId }) => nodeId);
    this.#leavingIds = machines.length > 3 ? brokerIds : brokerIds.slice(-1);
  }

  /** Resolves when it was stopped and its last request has ended. */
  async run(): Promise<void> {
    for (;;) {
      const operation = await this.#stream.next(
        () => this.#draws.below(PAUSE_MS_MAX),
        () => this.#draw(),
      );
      if (operation === undefined) return;
      await this.#perform(operation);
    }
  }

  stop(): void {
    this.#stream.end();
  }

  #draw(): Operation {
    const random = this.#draws;
    const { machines } = this.options;
    const shared = pickOne(random, machines);
    const others = machines.filter((each) => each !== shared).flatMap(({ brokers }) => brokers);
    const to = [...shared.brokers.slice(0, 2), pickOne(random, others)].map(({ nodeId }) => nodeId);
    // Three machines cannot hold four replicas. Four could, but then none of them could be decommissioned.
    const replicationFactor = pickOne(random, machines.length === 3 ? [2, 3, 3, 4] : [2, 3]);
    return pickOne<Operation>(random, [
      { do: 'create topic', name: `created-${++this.#drawCount}` },
      { do: 'add partition' },
      { do: 'balance' },
      { do: 'set replication factor', topic: TRAFFIC_TOPIC, replicationFactor },
      { do: 'set replication factor', topic: IDLE_TOPIC, replicationFactor },
      { do: 'decommission', brokerIds: this.#leavingIds },
      { do: 'assign manually', to },
      { do: 'assign manually', to },
    ]);
  }

  async #perform(operation: Operation): Promise<unknown> {
    const { world, controllers } = this.options;
    const image = this.options.image();
    const planning = { image, ...placementLimits(image), allowsSharedMachines: false, sizeOf: undefined };
    switch (operation.do) {
      case 'create topic':
        return createTopics({ world, random: this.#random, controllers }, [
          { name: operation.name, partitions: 2, configs: {} },
        ]);
      case 'add partition': {
        const count = (image.topicByName(IDLE_TOPIC)?.partitionCount ?? 0) + 1;
        const topics = [{ name: IDLE_TOPIC, count, assignments: undefined }];
        return callController(this.#channel, createPartitionsRpc, { ...REQUEST, topics });
      }
      case 'balance':
        return this.#start(runAtOnce(planBalance(planning)));
      case 'set replication factor': {
        const topic = image.topicByName(operation.topic);
        const request = { ...planning, replicationFactor: operation.replicationFactor, minInsyncReplicas: 2 };
        const plan = topic && runAtOnce(planReplicationFactor({ ...request, topic }));
        return plan?.ok === true && this.#start(plan.value);
      }
      case 'decommission': {
        const change = { brokerIds: operation.brokerIds, change: 'DECOMMISSION', allowRackLoss: true } as const;
        return callController(this.#channel, setBrokerModeRpc, { ...REQUEST, ...LIMITS, ...change });
      }
      case 'assign manually': {
        this.options.onManualAssignment({ topic: TRAFFIC_TOPIC, partition: 0 }, operation.to);
        const topics = [{ name: TRAFFIC_TOPIC, partitions: [{ partition: 0, target: operation.to }] }];
        const request = { ...REQUEST, topics, allowReplicationFactorChange: true };
        return callController(this.#channel, alterPartitionReassignmentsRpc, request);
      }
      default:
        return unreachable(operation);
    }
  }

  async #start({ moves }: Plan): Promise<void> {
    if (moves.length === 0) return;
    const balanceId = randomUuid((count) => this.#random.bytes(count));
    await callController(this.#channel, startBalanceRpc, { ...REQUEST, ...LIMITS, balanceId, moves });
  }
}
