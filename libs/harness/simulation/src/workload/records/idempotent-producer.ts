import { initProducerId, produce } from '@milena/kafka-protocol';
import {
  errorName,
  producerId as toProducerId,
  topicPartitionName,
  ZERO_OFFSET,
  type ErrorName,
  type TopicPartition,
} from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import type { ChoiceStream } from '../../choices/choice-stream';
import type { KafkaClient } from '../../clients/kafka-client';
import type { World } from '../../world';
import type { ProducedHistory } from './produced-history';

const PRODUCE_TIMEOUT_MS = 1_000;
const BATCH_RECORDS_MAX = 3;
/** Maximum batches in flight. A broker remembers a producer's last five, and a retried batch must be among them. */
const BATCHES_MAX = 4;

/** Errors after which the batch is retried: it was not appended, or the outcome is unknown. */
const RETRIED: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NOT_LEADER_OR_FOLLOWER',
  'LEADER_NOT_AVAILABLE',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'REQUEST_TIMED_OUT',
  'NOT_ENOUGH_REPLICAS',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_LEADER_EPOCH',
  'KAFKA_STORAGE_ERROR',
]);

const SEQUENCE_ERRORS: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
]);

/** Options of `IdempotentProducer`. */
export interface IdempotentProducerOptions {
  readonly world: World;
  readonly client: KafkaClient;
  readonly name: string;
  readonly partitions: readonly TopicPartition[];
  readonly history: Pick<ProducedHistory, 'acked'>;
  /** Longest pause between two batches of a partition. */
  readonly pauseMsMax: number;
  /** Maximum records per batch; 3 by default. */
  readonly batchRecordsMax?: number;
  /**
   * Whether the log may lose the producer's batches, to retention or an unclean election. The producer then responds to a
   * sequence error as Kafka's does: it drops the batches in flight and bumps its epoch. By default that error violates T1.
   */
  readonly mayBeForgotten?: boolean;
  /** Fraction of the sends, 0 to 1, that repeat the last acknowledged batch, like a very late retry. 0 by default. */
  readonly repeatRate?: number;
  /** Returns the key of a value. Default: records have no key. */
  readonly keyOf?: (value: string) => string;
  /** A producer id to use with epoch 0, as if InitProducerId had returned it. */
  readonly producerId?: number;
  /** An error that is retried although Kafka's producer would not. */
  readonly alsoRetries?: ErrorName;
}

/** The batches that are sent to a partition at one time. */
interface ProduceAction {
  readonly do: 'produce';
  /** Number of records in each batch. */
  readonly records: number;
  /** Number of batches, sent without waiting for responses; 1 by default. */
  readonly batches?: number;
  /** The last batch is sent again instead. */
  readonly repeats?: boolean;
}

interface Batch {
  readonly values: readonly string[];
  readonly records: Buffer;
}

interface Identity {
  readonly id: number;
  readonly epoch: number;
}

/**
 * An idempotent producer with acks=all and up to four batches in flight per partition, which it retries with the same
 * sequence numbers until they are acknowledged. Values are `name:n`, where n is the record's sequence number, so every
 * record is unique.
 */
export class IdempotentProducer {
  readonly #random: SeededRandom;
  /** The next sequence number of each partition, indexed like `partitions`. */
  readonly #next: number[];
  /** By partition index, like `#next`: the number of epoch bumps, and the last batch. */
  readonly #bumps: number[] = [];
  readonly #last: (Batch | undefined)[] = [];
  /** The action stream of each partition, indexed like `partitions`. */
  readonly #streams: readonly ChoiceStream<ProduceAction>[];

  constructor(private readonly options: IdempotentProducerOptions) {
    this.#random = options.world.random.fork(`producer ${options.name}`);
    this.#next = options.partitions.map(() => 0);
    this.#streams = options.partitions.map((partition) =>
      options.world.choices.stream(`${options.name} to ${topicPartitionName(partition)}`),
    );
  }

  /**
   * Produces to every partition until stopped. Resolves when the batches in flight, and one more each, are
   * acknowledged.
   */
  async run(): Promise<void> {
    const identity = await this.#identity();
    await Promise.all(this.#streams.map((stream, index) => this.#produceTo(index, stream, identity)));
  }

  stop(): void {
    for (const stream of this.#streams) stream.end();
  }

  async #identity(): Promise<Identity> {
    const { client, partitions, producerId } = this.options;
    if (producerId !== undefined) return { id: producerId, epoch: 0 };
    for (;;) {
      const [{ topic, partition } = { topic: '', partition: 0 }] = partitions;
      const broker = client.leader(topic, partition);
      const response =
        broker &&
        (await client.call(broker, initProducerId, 4, { transactionalId: null, transactionTimeoutMs: 60_000 }));
      if (response?.errorCode === 0) return { id: response.producerId, epoch: response.producerEpoch };
      await client.pause(50 + this.#random.below(100));
      await this.#refresh();
    }
  }

  async #produceTo(index: number, stream: ChoiceStream<ProduceAction>, identity: Identity): Promise<void> {
    const { world, name, pauseMsMax, batchRecordsMax = BATCH_RECORDS_MAX, repeatRate } = this.options;
    const random = world.random.fork(`batches of ${name} for ${index}`);
    for (;;) {
      const action = await stream.next(
        () => 1 + random.below(pauseMsMax),
        () => ({
          do: 'produce',
          records: 1 + random.below(batchRecordsMax),
          batches: random.chance(0.5) ? 1 : 1 + random.below(BATCHES_MAX),
          ...(repeatRate !== undefined && { repeats: random.chance(repeatRate) }),
        }),
      );
      await this.#produceOnce(index, action ?? { do: 'produce', records: 1 }, identity);
      if (action === undefined) return;
    }
  }

  /** Sends batches until all of them are acknowledged. */
  async #produceOnce(
    index: number,
    { records, batches = 1, repeats }: ProduceAction,
    identity: Identity,
  ): Promise<void> {
    const topicPartition = this.options.partitions[index];
    if (topicPartition === undefined) return;
    // Send the first batch alone: a broker accepts any first sequence from a new producer, even after a rejected batch.
    const count = this.#next[index] === 0 ? 1 : batches;
    const repeated = repeats === true ? this.#last[index] : undefined;
    let left: readonly Batch[] = repeated
      ? [repeated]
      : Array.from({ length: count }, () => this.#nextBatch(index, records, identity));
    this.#last[index] = left.at(-1);
    for (;;) {
      left = await this.#sendAll(topicPartition, left);
      if (left.length === 0) return;
      await this.options.client.pause(10 + this.#random.below(90));
      await this.#refresh();
    }
  }

  /** Sends the batches without waiting in between. Resolves to those that must be retried. */
  async #sendAll(topicPartition: TopicPartition, batches: readonly Batch[]): Promise<readonly Batch[]> {
    const { world, name, history, alsoRetries } = this.options;
    const responses = await Promise.all(batches.map(({ records }) => this.#send(topicPartition, records)));
    const unacknowledged: Batch[] = [];
    for (const [at, batch] of batches.entries()) {
      const response = responses[at];
      const { values } = batch;
      world.logger.debug('produce response', { host: name, ...topicPartition, values, ...response });
      // A batch that was not appended leaves a sequence gap before the following ones.
      const isBehindGap = unacknowledged.length > 0 && response?.error === 'OUT_OF_ORDER_SEQUENCE_NUMBER';
      if (response?.error === 'NONE') history.acked(topicPartition, response.baseOffset, values, name);
      else if (response === undefined || isBehindGap || RETRIED.has(response.error)) unacknowledged.push(batch);
      else if (response.error === alsoRetries) unacknowledged.push(batch);
      else if (this.options.mayBeForgotten === true && SEQUENCE_ERRORS.has(response.error))
        return this.#bumpEpoch(topicPartition);
      else {
        const { topic, partition } = topicPartition;
        world.report('T1 idempotent produce', `${topic}-${partition}: ${values.join()} failed with ${response.error}`);
      }
    }
    return unacknowledged;
  }

  /** Starts the sequence numbers of a partition over. Returns the batches to retry: none. */
  #bumpEpoch(topicPartition: TopicPartition): readonly Batch[] {
    const index = this.options.partitions.indexOf(topicPartition);
    this.#bumps[index] = (this.#bumps[index] ?? 0) + 1;
    this.#next[index] = 0;
    this.#last[index] = undefined;
    return [];
  }

  #nextBatch(index: number, count: number, { id, epoch }: Identity): Batch {
    const identity = { id, epoch: epoch + (this.#bumps[index] ?? 0) };
    const baseSequence = this.#next[index] ?? 0;
    this.#next[index] = baseSequence + count;
    const values = Array.from({ length: count }, (_, at) => `${this.options.name}:${baseSequence + at}`);
    return { values, records: this.#batch(values, baseSequence, identity) };
  }

  #batch(values: readonly string[], baseSequence: number, { id, epoch }: Identity): Buffer {
    const { keyOf } = this.options;
    return encodeBatch({
      baseOffset: ZERO_OFFSET,
      partitionLeaderEpoch: -1,
      records: values.map((value) => ({ value: Buffer.from(value), ...(keyOf && { key: Buffer.from(keyOf(value)) }) })),
      timestamp: this.options.world.time.clock.wallMs(),
      producerId: toProducerId(id),
      producerEpoch: epoch,
      baseSequence,
    });
  }

  async #send(
    { topic, partition }: TopicPartition,
    records: Buffer,
  ): Promise<{ readonly error: ErrorName; readonly baseOffset: number } | undefined> {
    const { client } = this.options;
    const leader = client.leader(topic, partition);
    if (leader === undefined) return undefined;
    const reply = await client.call(leader, produce, 11, {
      transactionalId: null,
      acks: -1,
      timeoutMs: PRODUCE_TIMEOUT_MS,
      topicData: [{ name: topic, partitionData: [{ index: partition, records: Buffer.from(records) }] }],
    });
    const response = reply?.responses[0]?.partitionResponses[0];
    if (response === undefined) return undefined;
    return { error: errorName(response.errorCode), baseOffset: response.baseOffset };
  }

  #refresh(): Promise<void> {
    return this.options.client.refresh([...new Set(this.options.partitions.map(({ topic }) => topic))]);
  }
}
