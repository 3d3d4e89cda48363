import { initProducerId, produce } from '@milena/kafka-protocol';
import {
  NO_EPOCH,
  NO_OFFSET,
  producerId,
  success,
  topicPartitionName,
  ZERO_OFFSET,
  type ErrorName,
  type Result,
  type TopicPartition,
} from '@milena/model';
import {
  BATCH_HEADER_BYTES,
  encodeBatch,
  replaceRecords,
  type Compression,
  type NewBatch,
  type NewRecord,
} from '@milena/record-batch';
import { byTopic } from '../by-topic';
import type { BrokerConnection } from '../cluster/broker-connection';
import type { KafkaClient } from '../kafka-client';
import { responseResult, type ResponseError } from '../response-result';
import { LeaderBatcher } from './leader-batcher';

/** The last version of Produce that identifies topics by name. */
const PRODUCE_VERSION_MAX = 12;
/** How long the leader waits for its followers. */
const REPLICATION_TIMEOUT_MS = 10_000;
const REQUEST_TIMEOUT_MS = 30_000;
/** Keeps a request of batches with the default size limit well below the default `socket.request.max.bytes`. */
const PARTITIONS_MAX = 64;
/** Errors with which a leader reports that it has lost the producer's state, and has not appended the batch. */
const STATE_LOST: readonly ErrorName[] = ['UNKNOWN_PRODUCER_ID', 'OUT_OF_ORDER_SEQUENCE_NUMBER'];

export interface ProducerOptions {
  /** With -1 (all) the producer is idempotent. With 1, a retry may append a batch twice. */
  readonly acks: -1 | 0 | 1;
  readonly compression: Compression;
}

/** The producer id, epoch and sequence number of a partition's next batch. */
type Sequence = Required<Pick<NewBatch, 'producerId' | 'producerEpoch' | 'baseSequence'>>;
type ProduceRequest = TopicPartition & { readonly batch: Buffer };
type ProduceResponse = ResponseError & { readonly baseOffset: number };

/** Produces batches. A partition has one batch in flight at a time, and batches for the same leader share requests. */
export class Producer {
  readonly #batcher: LeaderBatcher<ProduceRequest, ProduceResponse>;
  /** By partition name: the last send, which the next one waits for. */
  readonly #turns = new Map<string, Promise<unknown>>();
  readonly #sequences = new Map<string, Sequence>();
  /** The sequence with which a partition begins. */
  #firstSequence: Promise<Result<Sequence>> | undefined;

  constructor(
    private readonly client: KafkaClient,
    private readonly options: ProducerOptions,
  ) {
    this.#batcher = new LeaderBatcher(client, {
      lane: 'produce',
      partitionsMax: PARTITIONS_MAX,
      signal: client.closed,
      send: this.#sendProduce.bind(this),
    });
  }

  /**
   * Appends one or more records as one batch, after the earlier batches for that partition. Returns the offset of the
   * first record, or -1 with acks=0. After a failure, the batch may or may not be appended, even after later ones. The
   * caller limits the size of a batch and the number of concurrent calls.
   */
  send(partition: TopicPartition, records: readonly NewRecord[]): Promise<Result<number>> {
    const name = topicPartitionName(partition);
    const sent = Promise.resolve(this.#turns.get(name)).then(async () => {
      if (this.options.acks !== -1) return this.#append(partition, records, undefined);
      const first = await this.#appendInSequence(partition, records);
      return first.ok || !STATE_LOST.includes(first.error.code) ? first : this.#appendInSequence(partition, records);
    });
    this.#turns.set(name, sent);
    return sent;
  }

  async #appendInSequence(partition: TopicPartition, records: readonly NewRecord[]): Promise<Result<number>> {
    const name = topicPartitionName(partition);
    const known = this.#sequences.get(name);
    const sequence = known === undefined ? await (this.#firstSequence ??= this.#initProducerId()) : success(known);
    const appended = sequence.ok ? await this.#append(partition, records, sequence.value) : sequence;
    if (sequence.ok && appended.ok) {
      const baseSequence = (sequence.value.baseSequence + records.length) % 2 ** 31;
      this.#sequences.set(name, { ...sequence.value, baseSequence });
    } else {
      // The leader may have this batch, and would take the next one for its duplicate. A new producer id prevents that.
      this.#sequences.delete(name);
      this.#firstSequence = undefined;
    }
    return appended;
  }

  #initProducerId(): Promise<Result<Sequence>> {
    return this.client.retry(async () => {
      const sent = await this.client.pool.requestAny(initProducerId, {
        transactionalId: null,
        transactionTimeoutMs: -1,
      });
      const response = sent.ok ? responseResult(sent.value) : sent;
      if (!response.ok) return response;
      const { producerEpoch } = response.value;
      return success({ producerId: producerId(response.value.producerId), producerEpoch, baseSequence: 0 });
    });
  }

  async #append({ topic, partition }: TopicPartition, records: readonly NewRecord[], sequence: Sequence | undefined) {
    const { clock, compressor } = this.client.options.platform;
    const { compression } = this.options;
    const timestamp = clock.wallMs();
    let batch = encodeBatch({
      baseOffset: ZERO_OFFSET,
      partitionLeaderEpoch: NO_EPOCH,
      timestamp,
      records,
      ...sequence,
    });
    if (compression !== 'none') {
      const compressed = await compressor.compress(compression, batch.subarray(BATCH_HEADER_BYTES));
      batch = replaceRecords(batch, compression, compressed);
    }
    return this.#batcher.call({ topic, partition, batch }, ({ baseOffset }) => baseOffset);
  }

  async #sendProduce(
    connection: BrokerConnection,
    requests: readonly ProduceRequest[],
  ): Promise<Result<readonly (ProduceResponse & TopicPartition)[]>> {
    const topics = byTopic(requests, ({ partition, batch }) => ({ index: partition, records: batch }));
    const topicData = topics.map(({ name, partitions }) => ({ name, partitionData: partitions }));
    const body = { acks: this.options.acks, timeoutMs: REPLICATION_TIMEOUT_MS, topicData };
    const options = { timeoutMs: REQUEST_TIMEOUT_MS, versionMax: PRODUCE_VERSION_MAX };
    if (body.acks === 0) {
      const sent = await connection.sendOneWay(produce, body, options);
      // A broker reports an error, such as a moved leader, only by closing the connection.
      if (connection.isClosed) for (const request of requests) this.client.metadata.invalidate(request);
      return sent.ok ? success(requests.map((request) => ({ ...request, errorCode: 0, baseOffset: NO_OFFSET }))) : sent;
    }
    const response = await connection.request(produce, body, options);
    if (!response.ok) return response;
    return success(
      response.value.responses.flatMap(({ name, partitionResponses }) =>
        partitionResponses.map((part) => ({ ...part, topic: name, partition: part.index })),
      ),
    );
  }
}
