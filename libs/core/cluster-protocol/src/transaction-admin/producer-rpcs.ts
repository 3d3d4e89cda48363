import { MalformedInput } from '@milena/bytes';
import type { TopicPartition } from '@milena/model';
import {
  BrokerAbortTransactionRequestSchema,
  BrokerAbortTransactionResponseSchema,
  BrokerListOpenTransactionsRequestSchema,
  BrokerListOpenTransactionsResponseSchema,
  BrokerListProducersRequestSchema,
  BrokerListProducersResponseSchema,
  type WirePartitionProducer,
} from '@milena/proto';
import type { DescribedProducer } from '@milena/replication';
import { defineRpc } from '../old-rpc';
import { naturalFromWire, offsetOrNoneFromWire } from '../wire-values';

/** The state of a producer, with the partition that it belongs to. */
export type PartitionProducer = TopicPartition & DescribedProducer;

/** Request for the producers of a partition whose id is above `after`. */
export interface ListProducersRequest extends TopicPartition {
  readonly after: number;
  readonly limit: number;
  /** If set, only the producer whose open transaction starts at this offset is returned. */
  readonly startOffset?: number;
}

/** Request for the oldest open transactions in the partitions that a broker leads. */
export interface ListOpenTransactionsRequest {
  /** Empty for all topics. */
  readonly topic: string;
  /** Minimum age of a transaction's last record; 0 for any. Default: the broker's `transaction.max.timeout.ms`. */
  readonly minIdleMs?: number;
  readonly limit: number;
}

const producerList = {
  toWire: (producers: readonly PartitionProducer[]) => ({ producers: producers.map(producerToWire) }),
  fromWire: ({ producers }: { producers: WirePartitionProducer[] }): readonly PartitionProducer[] =>
    producers.map(producerFromWire),
};

/** Lists the producers of a broker's replica of a partition, sorted by producer id. */
export const listProducersRpc = defineRpc(
  'broker.v1.TransactionAdminService/ListProducers',
  {
    schema: BrokerListProducersRequestSchema,
    toWire: ({ topic, partition, after, limit, startOffset }: ListProducersRequest) => ({
      topic,
      partition,
      after: BigInt(after),
      limit,
      ...(startOffset !== undefined && { transactionStartOffset: BigInt(startOffset) }),
    }),
    fromWire: ({ topic, partition, after, limit, transactionStartOffset }): ListProducersRequest => ({
      topic,
      partition: naturalFromWire(partition, 'partition'),
      after: Number(after),
      limit: naturalFromWire(limit, 'limit'),
      ...(transactionStartOffset !== undefined && { startOffset: Number(transactionStartOffset) }),
    }),
  },
  { schema: BrokerListProducersResponseSchema, ...producerList },
);

/** Lists the transactions that are open in the partitions that a broker leads, oldest first. */
export const listOpenTransactionsRpc = defineRpc(
  'broker.v1.TransactionAdminService/ListOpenTransactions',
  {
    schema: BrokerListOpenTransactionsRequestSchema,
    toWire: ({ topic, minIdleMs, limit }: ListOpenTransactionsRequest) => ({
      topic,
      limit,
      ...(minIdleMs !== undefined && { minIdleMs: BigInt(minIdleMs) }),
    }),
    fromWire: ({ topic, minIdleMs, limit }): ListOpenTransactionsRequest => ({
      topic,
      limit: naturalFromWire(limit, 'limit'),
      ...(minIdleMs !== undefined && { minIdleMs: Number(minIdleMs) }),
    }),
  },
  { schema: BrokerListOpenTransactionsResponseSchema, ...producerList },
);

/** Aborts a producer's open transaction on the partition's leader, if the producer's state is still the given one. */
export const abortTransactionRpc = defineRpc(
  'broker.v1.TransactionAdminService/AbortTransaction',
  {
    schema: BrokerAbortTransactionRequestSchema,
    toWire: (producer: PartitionProducer) => ({ producer: producerToWire(producer) }),
    fromWire: ({ producer }) => producerFromWire(producer),
  },
  { schema: BrokerAbortTransactionResponseSchema, toWire: (_response: null) => ({}), fromWire: () => null },
);

function producerToWire({ producerId, lastTimestamp, currentTxnStartOffset, ...rest }: PartitionProducer) {
  return {
    ...rest,
    producerId: BigInt(producerId),
    // Clients choose timestamps, and 2^63 - 1 as a number is rounded up to a value that int64 does not have.
    lastTimestamp: BigInt(Math.max(-1, Math.min(lastTimestamp, Number.MAX_SAFE_INTEGER))),
    transactionStartOffset: BigInt(currentTxnStartOffset),
  };
}

function producerFromWire(message: WirePartitionProducer | undefined): PartitionProducer {
  if (message === undefined) throw new MalformedInput('the producer is missing');
  return {
    topic: message.topic,
    partition: naturalFromWire(message.partition, 'partition'),
    producerId: Number(message.producerId),
    producerEpoch: message.producerEpoch,
    lastSequence: message.lastSequence,
    lastTimestamp: Number(message.lastTimestamp),
    coordinatorEpoch: message.coordinatorEpoch,
    currentTxnStartOffset: offsetOrNoneFromWire(message.transactionStartOffset),
  };
}
