import type { TopicPartition } from '@milena/model';
import type { KafkaClient } from '../../clients/kafka-client';
import type { World } from '../../world';
import { fetchFrom } from './partition-reader';
import type { ProducedHistory } from './produced-history';

/** Options of `TailingConsumer`. */
export interface TailingConsumerOptions {
  readonly world: World;
  readonly client: KafkaClient;
  readonly name: string;
  readonly partition: TopicPartition;
  readonly history: ProducedHistory;
}

/** Tails one partition from its start and records every value in the history, which checks it against other reads. */
export class TailingConsumer {
  #position = 0;
  #stopped = false;

  constructor(private readonly options: TailingConsumerOptions) {}

  /** Reads until stopped. */
  async run(): Promise<void> {
    const { world, client, partition, history, name } = this.options;
    while (!this.#stopped) {
      const fetched = await fetchFrom(world, client, partition, this.#position);
      for (const [offset, value] of fetched?.values ?? []) {
        history.read(partition, offset, value, name);
        this.#position = offset + 1;
      }
      if (fetched === undefined) await client.refresh([partition.topic]);
      await client.pause(fetched === undefined ? 100 : 20);
    }
  }

  stop(): void {
    this.#stopped = true;
  }
}
