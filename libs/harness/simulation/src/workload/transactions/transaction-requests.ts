import {
  addOffsetsToTxn,
  addPartitionsToTxn,
  endTxn,
  initProducerId,
  offsetFetch,
  produce,
  txnOffsetCommit,
} from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { errorName, producerId, ZERO_OFFSET, type Endpoint, type ErrorName, type TopicPartition } from '@milena/model';
import { encodeBatch } from '@milena/record-batch';
import { CoordinatorClient, type CoordinatorResponse } from '../../clients/coordinator-client';
import type { KafkaClient } from '../../clients/kafka-client';
import type { World } from '../../world';

/** API versions by `transaction.version`. With 1 the client adds partitions itself, and EndTxn keeps the epoch. */
const API_VERSIONS = {
  1: { produce: 11, txnOffsetCommit: 4, endTxn: 4 },
  2: { produce: 12, txnOffsetCommit: 5, endTxn: 5 },
} as const;

const TRANSACTION_TIMEOUT_MS = 5_000;

/** Options of `TransactionRequests`. */
export interface TransactionRequestsOptions {
  readonly world: World;
  readonly client: KafkaClient;
  /** The transactional id, and the id of the group whose offsets the producer commits. */
  readonly name: string;
  /** `transaction.version` of the client (KIP-890). */
  readonly version: keyof typeof API_VERSIONS;
  /** The partitions that every transaction writes to, of one topic with version 1. Offsets are committed for the first one. */
  readonly partitions: readonly [TopicPartition, ...TopicPartition[]];
  /** Returns the key of a value. Default: records have no key. */
  readonly keyOf?: (value: string) => string;
  readonly bootstrap: readonly Endpoint[];
  /** Returns the latest committed metadata image. */
  readonly image: () => MetadataImage;
}

/** A producer id with its epoch. */
export interface Identity {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** A record of a transaction. */
interface TransactionalRecord {
  /** Null for a tombstone. */
  readonly value: string | null;
  readonly sequence: number;
  /** Default: the result of `keyOf`. */
  readonly key?: string;
}

/** The error of one attempt. `isCurrent` is false if a deposed coordinator may have responded from stale state. */
export interface Attempt {
  readonly error: ErrorName;
  readonly isCurrent: boolean;
}

/** The requests of one transactional producer. Each method makes one attempt; undefined means that the outcome is unknown. */
export class TransactionRequests {
  readonly #transactions: CoordinatorClient;
  readonly #group: CoordinatorClient;

  constructor(private readonly options: TransactionRequestsOptions) {
    this.#transactions = new CoordinatorClient({ ...options, key: options.name, keyType: 'transactional id' });
    this.#group = new CoordinatorClient({ ...options, key: options.name, keyType: 'group' });
  }

  /** With `expected` the producer bumps its own epoch (KIP-360); without it the producer fences all others. */
  async initProducerId(expected?: Identity): Promise<(Attempt & { readonly next: Identity }) | undefined> {
    const request = { transactionalId: this.options.name, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS, ...expected };
    const response = await this.#transactions.call(initProducerId, 4, request);
    return response && { ...this.#attempt('InitProducerId', response), next: identityOf(response.body) };
  }

  async addPartitions(identity: Identity): Promise<Attempt | undefined> {
    const { name, partitions } = this.options;
    const response = await this.#transactions.call(addPartitionsToTxn, 3, {
      v3AndBelowTransactionalId: name,
      v3AndBelowProducerId: identity.producerId,
      v3AndBelowProducerEpoch: identity.producerEpoch,
      v3AndBelowTopics: [{ name: partitions[0].topic, partitions: partitions.map(({ partition }) => partition) }],
    });
    const errorCode = response?.body.resultsByTopicV3AndBelow[0]?.resultsByPartition[0]?.partitionErrorCode ?? -1;
    return response && this.#attempt('AddPartitionsToTxn', { ...response, body: { errorCode } });
  }

  async addOffsets(identity: Identity): Promise<Attempt | undefined> {
    const { name } = this.options;
    const request = { transactionalId: name, groupId: name, ...identity };
    const response = await this.#transactions.call(addOffsetsToTxn, 3, request);
    return response && this.#attempt('AddOffsetsToTxn', response);
  }

  /** `next` is the identity for the next transaction from `transaction.version` 2 on. */
  async endTxn(identity: Identity, committed: boolean): Promise<(Attempt & { readonly next: Identity }) | undefined> {
    const { name, version } = this.options;
    const request = { transactionalId: name, ...identity, committed };
    const response = await this.#transactions.call(endTxn, API_VERSIONS[version].endTxn, request);
    return response && { ...this.#attempt('EndTxn', response), next: identityOf(response.body) };
  }

  /** Encodes one record, and returns the function that sends it: a retry has the same bytes. */
  produce(
    identity: Identity,
    { topic, partition }: TopicPartition,
    record: TransactionalRecord,
  ): () => Promise<(Attempt & { readonly baseOffset: number }) | undefined> {
    const { client, world, name, version, keyOf } = this.options;
    const { producerEpoch } = identity;
    const { value, sequence, key = keyOf?.(value ?? '') } = record;
    const records = encodeBatch({
      baseOffset: ZERO_OFFSET,
      partitionLeaderEpoch: -1,
      records: [
        { value: value === null ? null : Buffer.from(value), ...(key !== undefined && { key: Buffer.from(key) }) },
      ],
      timestamp: world.time.clock.wallMs(),
      isTransactional: true,
      producerId: producerId(identity.producerId),
      producerEpoch,
      baseSequence: sequence,
    });
    return async () => {
      const leader = client.leader(topic, partition);
      const topicData = [{ name: topic, partitionData: [{ index: partition, records: Buffer.from(records) }] }];
      const request = { transactionalId: name, acks: -1, timeoutMs: 1_000, topicData };
      const body = leader && (await client.call(leader, produce, API_VERSIONS[version].produce, request));
      const response = body?.responses[0]?.partitionResponses[0];
      const error = response && errorName(response.errorCode);
      world.logger.debug('transactional Produce returned', { host: name, partition, value, producerEpoch, error });
      if (error !== 'NONE' && error !== 'CONCURRENT_TRANSACTIONS') await client.refresh([topic]);
      return error && { error, isCurrent: true, baseOffset: response.baseOffset };
    };
  }

  async txnOffsetCommit(identity: Identity, committedOffset: number): Promise<Attempt | undefined> {
    const { name, version, partitions } = this.options;
    const [{ topic, partition: partitionIndex }] = partitions;
    const response = await this.#group.call(txnOffsetCommit, API_VERSIONS[version].txnOffsetCommit, {
      transactionalId: name,
      groupId: name,
      memberId: '',
      ...identity,
      topics: [{ name: topic, partitions: [{ partitionIndex, committedOffset, committedMetadata: '' }] }],
    });
    const errorCode = response?.body.topics[0]?.partitions[0]?.errorCode ?? -1;
    return response && this.#attempt('TxnOffsetCommit', { ...response, body: { errorCode } }, this.#group);
  }

  async offsetFetch(requireStable: boolean): Promise<(Attempt & { readonly offset: number }) | undefined> {
    const [{ topic, partition }] = this.options.partitions;
    const topics = [{ name: topic, partitionIndexes: [partition] }];
    const response = await this.#group.call(offsetFetch, 7, { groupId: this.options.name, topics, requireStable });
    if (response === undefined) return undefined;
    const found = response.body.topics[0]?.partitions[0];
    const errorCode = response.body.errorCode === 0 ? (found?.errorCode ?? -1) : response.body.errorCode;
    const attempt = this.#attempt('OffsetFetch', { ...response, body: { errorCode } }, this.#group);
    return { ...attempt, offset: Number(found?.committedOffset ?? -1) };
  }

  #attempt(
    api: string,
    { body, nodeId, isCurrent }: CoordinatorResponse<{ readonly errorCode: number }>,
    coordinator = this.#transactions,
  ): Attempt {
    const { world, name } = this.options;
    const error = errorName(body.errorCode);
    world.logger.debug('coordinator responded', { host: name, api, nodeId, isCurrent, ...body, error });
    const isFound = error === 'NONE' || error === 'CONCURRENT_TRANSACTIONS' || error === 'UNSTABLE_OFFSET_COMMIT';
    if (!isFound) coordinator.lookup.forget();
    return { error, isCurrent };
  }
}

function identityOf(response: Identity): Identity {
  return { producerId: response.producerId, producerEpoch: response.producerEpoch };
}
