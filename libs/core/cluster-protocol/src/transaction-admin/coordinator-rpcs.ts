import { MalformedInput } from '@milena/bytes';
import {
  BrokerDescribeTransactionRequestSchema,
  BrokerDescribeTransactionResponseSchema,
  BrokerListTransactionsRequestSchema,
  BrokerListTransactionsResponseSchema,
  type WireCoordinatedTransaction,
} from '@milena/proto';
import { defineRpc } from '../old-rpc';
import { naturalFromWire } from '../wire-values';

/** A transactional id as its coordinator has committed it. */
export interface CoordinatedTransaction {
  readonly transactionalId: string;
  /** Kafka's name of the state, such as `Ongoing`. */
  readonly status: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  /** Wall-clock time at which the last transaction started, in ms; -1 for none. */
  readonly startedMs: number;
  readonly partitions: readonly { readonly topic: string; readonly partitions: readonly number[] }[];
}

/** Request for the transactional ids of one broker. transaction_admin.proto describes the fields. */
export interface ListTransactionsRequest {
  readonly after: string;
  readonly limit: number;
  readonly statuses: readonly string[];
  readonly producerIds: readonly number[];
  readonly durationMs: number;
  readonly withPartitions: boolean;
  readonly viewer?: { readonly principal: string; readonly host: string; readonly allowsWithoutAcl: boolean };
}

interface ListTransactionsResponse {
  readonly transactions: readonly CoordinatedTransaction[];
  readonly loadedPartitions: readonly number[];
}

/** Lists transactional ids that a broker coordinates, sorted by id. */
export const listTransactionsRpc = defineRpc(
  'broker.v1.TransactionAdminService/ListTransactions',
  {
    schema: BrokerListTransactionsRequestSchema,
    toWire: (request: ListTransactionsRequest) => ({
      ...request,
      statuses: [...request.statuses],
      producerIds: request.producerIds.map(BigInt),
      durationMs: BigInt(request.durationMs),
    }),
    fromWire: ({
      after,
      limit,
      statuses,
      producerIds,
      durationMs,
      withPartitions,
      viewer,
    }): ListTransactionsRequest => ({
      after,
      limit: naturalFromWire(limit, 'limit'),
      statuses,
      producerIds: producerIds.map(Number),
      durationMs: Number(durationMs),
      withPartitions,
      ...(viewer && { viewer }),
    }),
  },
  {
    schema: BrokerListTransactionsResponseSchema,
    toWire: ({ transactions, loadedPartitions }: ListTransactionsResponse) => ({
      transactions: transactions.map(transactionToWire),
      loadedPartitions: [...loadedPartitions],
    }),
    fromWire: ({ transactions, loadedPartitions }): ListTransactionsResponse => ({
      transactions: transactions.map(transactionFromWire),
      loadedPartitions,
    }),
  },
);

/** Describes a transactional id on its coordinator. */
export const describeTransactionRpc = defineRpc(
  'broker.v1.TransactionAdminService/DescribeTransaction',
  {
    schema: BrokerDescribeTransactionRequestSchema,
    toWire: (transactionalId: string) => ({ transactionalId }),
    fromWire: ({ transactionalId }) => transactionalId,
  },
  {
    schema: BrokerDescribeTransactionResponseSchema,
    toWire: (transaction: CoordinatedTransaction) => ({ transaction: transactionToWire(transaction) }),
    fromWire: ({ transaction }) => transactionFromWire(transaction),
  },
);

function transactionToWire(transaction: CoordinatedTransaction) {
  return {
    ...transaction,
    producerId: BigInt(transaction.producerId),
    startedMs: BigInt(transaction.startedMs),
    partitions: transaction.partitions.map(({ topic, partitions }) => ({ topic, partitions: [...partitions] })),
  };
}

function transactionFromWire(message: WireCoordinatedTransaction | undefined): CoordinatedTransaction {
  if (message === undefined) throw new MalformedInput('the transaction is missing');
  const { transactionalId, status, producerEpoch, timeoutMs, partitions } = message;
  const producerId = Number(message.producerId);
  const startedMs = Number(message.startedMs);
  return { transactionalId, status, producerId, producerEpoch, timeoutMs, startedMs, partitions };
}
