import { alterPartitionReassignmentsRpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { TopicPartition } from '@milena/model';
import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import type { World } from '../world';
import { callController } from './call-controller';

const PAUSE_MS_MAX = 2_000;
const RETRY_MS = 100;

/** A reassignment of a partition to the brokers `to`, preferred leader first. */
interface Move {
  readonly do: 'move';
  readonly topic: string;
  readonly partition: number;
  readonly to: readonly number[];
}

/** Options of `PartitionMover`. */
export interface PartitionMoverOptions {
  readonly world: World;
  readonly controllers: ActiveControllerChannel;
  readonly partitions: readonly TopicPartition[];
  readonly brokerIds: readonly number[];
}

/** Reassigns partitions at random while clients use them. */
export class PartitionMover {
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<Move>;

  constructor(private readonly options: PartitionMoverOptions) {
    this.#random = options.world.random.fork('partition mover');
    this.#stream = options.world.choices.stream('partition mover');
  }

  /** Requests one reassignment at a time until stopped, without waiting for it to complete. Failures are expected. */
  async run(): Promise<void> {
    for (;;) {
      const move = await this.#stream.next(
        () => this.#random.below(PAUSE_MS_MAX),
        () => this.#draw(),
      );
      if (move === undefined) return;
      await this.#move(move, move.to);
    }
  }

  stop(): void {
    this.#stream.end();
  }

  /** Reassigns every partition back to all brokers. */
  async conclude(): Promise<void> {
    const { partitions, brokerIds, world } = this.options;
    for (const partition of partitions) {
      while (!(await this.#move(partition, brokerIds))) {
        await sleep(world.time.timers, RETRY_MS);
      }
    }
  }

  #draw(): Move | undefined {
    const { partitions, brokerIds } = this.options;
    const partition = partitions[this.#random.below(partitions.length)];
    const ranked = brokerIds.map((id) => ({ id, rank: this.#random.fraction() }));
    const inOrder = ranked.sort((left, right) => left.rank - right.rank).map(({ id }) => id);
    // At least two replicas: no configuration protects a single copy against a power loss.
    return partition && { do: 'move', ...partition, to: inOrder.slice(0, this.#random.chance(0.6) ? 2 : 3) };
  }

  /** Requests a reassignment. Resolves to whether the controller accepted it. */
  async #move({ topic: name, partition }: TopicPartition, target: readonly number[]): Promise<boolean> {
    const topics = [{ name, partitions: [{ partition, target }] }];
    const how = { principal: 'User:simulation', validateOnly: false, allowReplicationFactorChange: true };
    const request = { ...how, topics, timeoutMs: 2_000 };
    const outcome = await callController(this.options.controllers, alterPartitionReassignmentsRpc, request);
    return outcome.hasResponse && outcome.response.topics[0]?.partitions[0]?.result.ok === true;
  }
}
