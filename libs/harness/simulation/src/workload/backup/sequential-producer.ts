import { produce } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { errorName, producerId, topicPartitionName, ZERO_OFFSET } from '@milena/model';
import { encodeBatch } from '@milena/record-batch';
import type { Write, WriteHistory } from '../../checkers/backup/write-history';
import type { KafkaClient } from '../../clients/kafka-client';
import type { World } from '../../world';

const RETRY_MS = 100;

/** Options of `SequentialProducer`. */
export interface SequentialProducerOptions {
  readonly world: World;
  readonly client: KafkaClient;
  readonly history: WriteHistory;
  /** Far above the ids that the controller allocates in a run. */
  readonly producerId: number;
  /** Returns the latest committed metadata image. */
  readonly image: () => MetadataImage;
}

/** An idempotent producer with one record in flight, so that a late retry cannot replace a newer value of its key. */
export class SequentialProducer {
  /** By partition name. */
  readonly #next = new Map<string, { readonly producerEpoch: number; readonly baseSequence: number }>();

  constructor(private readonly options: SequentialProducerOptions) {}

  /** Resolves when the record is acknowledged, or its topic is deleted. Calls must not overlap. */
  async write(record: Pick<Write, 'topic' | 'partition' | 'key' | 'value' | 'job'>): Promise<void> {
    const { world, client, history, image } = this.options;
    const { topic, partition, key, value } = record;
    const write = history.sends({ ...record, state: 'in doubt' });
    const name = topicPartitionName(record);
    const timestamp = world.time.clock.wallMs();
    let next = this.#next.get(name) ?? { producerEpoch: 0, baseSequence: 0 };
    while (image().topicByName(topic) !== undefined) {
      const records = encodeBatch({
        ...next,
        timestamp,
        baseOffset: ZERO_OFFSET,
        partitionLeaderEpoch: -1,
        producerId: producerId(this.options.producerId),
        records: [{ key: Buffer.from(key), value: value === null ? null : Buffer.from(value) }],
      });
      const leader = client.leader(topic, partition);
      const topicData = [{ name: topic, partitionData: [{ index: partition, records }] }];
      const request = { transactionalId: null, acks: -1, timeoutMs: 1_000, topicData };
      const response = (leader && (await client.call(leader, produce, 11, request)))?.responses[0]
        ?.partitionResponses[0];
      const error = response && errorName(response.errorCode);
      world.logger.debug('produce response', { partition: name, key, value, error, offset: response?.baseOffset });
      if (error === 'NONE') {
        this.#next.set(name, { ...next, baseSequence: next.baseSequence + 1 });
        write.offset = response?.baseOffset;
        return history.committed(write);
      }
      // A replica that was rebuilt after DeleteRecords does not know the producer.
      if (error === 'UNKNOWN_PRODUCER_ID' || error === 'OUT_OF_ORDER_SEQUENCE_NUMBER')
        next = { producerEpoch: next.producerEpoch + 1, baseSequence: 0 };
      await Promise.all([client.refresh([topic]), client.pause(leader === undefined ? RETRY_MS / 2 : RETRY_MS)]);
    }
  }
}
