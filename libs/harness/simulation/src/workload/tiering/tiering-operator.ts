import { incrementalAlterConfigsRpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import { deleteRecords } from '@milena/kafka-protocol';
import type { TopicPartition } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import type { PartitionHistory } from '../../checkers/tiering/partition-history';
import type { ChoiceStream } from '../../choices/choice-stream';
import type { KafkaClient } from '../../clients/kafka-client';
import { pickOne } from '../../faults/pick-one';
import type { World } from '../../world';
import { callController } from '../call-controller';
import type { TieredConfigs, TieringMode } from './tiered-topics';

type OperatorAction =
  /** `share`, 0 to 1, is the part of the committed records to delete. */
  | { readonly do: 'delete records'; readonly topic: string; readonly partition: number; readonly share: number }
  | { readonly do: 'switch tiering'; readonly topic: string; readonly mode: TieringMode };

/** Options of `TieringOperator`. */
export interface TieringOperatorOptions {
  readonly world: World;
  readonly client: KafkaClient;
  readonly controllers: ActiveControllerChannel;
  readonly partitions: readonly TopicPartition[];
  /** By topic name. */
  readonly configs: ReadonlyMap<string, TieredConfigs>;
  historyOf(partition: TopicPartition): PartitionHistory;
}

/** Deletes records in 40% of the runs, and in 30% stops, disables and resumes the tiering of topics. */
export class TieringOperator {
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<OperatorAction>;

  constructor(private readonly options: TieringOperatorOptions) {
    this.#random = options.world.random.fork('tiering operator');
    this.#stream = options.world.choices.stream('tiering operator');
  }

  /** Runs one operation at a time until stopped. Failures are expected. */
  async run(): Promise<void> {
    const random = this.#random;
    const deletes = random.chance(0.4);
    const switches = random.chance(0.3);
    const draw = (): OperatorAction | undefined => {
      const partition = pickOne(random, this.options.partitions);
      const mode = pickOne(random, ['tiered', 'tiered', 'read-only', 'disabled'] as const);
      if (random.chance(0.6)) return switches ? { do: 'switch tiering', topic: partition.topic, mode } : undefined;
      return deletes ? { do: 'delete records', ...partition, share: Math.min(1, random.fraction() * 1.2) } : undefined;
    };
    for (;;) {
      const action = await this.#stream.next(() => random.below(1_500), draw);
      if (action === undefined) return;
      await (action.do === 'delete records' ? this.#deleteRecords(action, action.share) : this.#switch(action));
    }
  }

  stop(): void {
    this.#stream.end();
  }

  async #deleteRecords({ topic, partition }: TopicPartition, share: number): Promise<void> {
    const { world, client } = this.options;
    await client.refresh([topic]);
    const leader = client.leader(topic, partition);
    if (leader === undefined) return;
    const history = this.options.historyOf({ topic, partition });
    const offset = Math.floor(share * (history.required?.header.nextOffset ?? 0));
    const responded = history.retention.deleteRequested(offset);
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, offset }] }];
    const response = await client.call(leader, deleteRecords, 2, { topics, timeoutMs: 1_000 });
    if (response !== undefined) responded();
    if (response?.topics[0]?.partitions[0]?.errorCode === 0) world.mark('DeleteRecords succeeded on a tiered topic');
  }

  async #switch({ topic, mode }: { readonly topic: string; readonly mode: TieringMode }): Promise<void> {
    const { world, controllers, configs } = this.options;
    const entries = Object.entries(configs.get(topic)?.modes[mode] ?? {});
    const outcome = await callController(controllers, incrementalAlterConfigsRpc, {
      principal: 'User:simulation',
      validateOnly: false,
      timeoutMs: 2_000,
      resources: [
        {
          resource: { type: 'TOPIC', name: topic },
          changes: entries.map(([name, value]) => ({ name, operation: 'SET' as const, value })),
        },
      ],
    });
    const isDone = outcome.hasResponse && outcome.response.resources[0]?.result.ok === true;
    if (isDone && mode === 'read-only') world.mark('uploads were stopped');
  }
}
