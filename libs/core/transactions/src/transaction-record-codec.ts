import { ByteReader, MalformedInput } from '@milena/bytes';
import { transactionLogKey, transactionLogValue } from '@milena/kafka-protocol';
import { invariant, NO_EPOCH, type KeyedBytes, type ProducerId } from '@milena/model';
import type { Transaction, TransactionRecord, TransactionStatus } from './transaction';

const KEY_VERSION = 0;
/** The value version that Kafka writes from `transaction.version` 1 on. */
const VALUE_VERSION = 1;

/** Transaction states, indexed by Kafka's numeric codes. */
export const TRANSACTION_STATUSES: readonly TransactionStatus[] = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
];

/** Serializes a `__transaction_state` record in Kafka's format. */
export function encodeTransactionRecord(record: TransactionRecord): KeyedBytes {
  invariant(record.type === 'Transaction', 'only records of a known type are written');
  const { transactionalId, value } = record;
  const key = transactionLogKey.encode(KEY_VERSION, { transactionalId });
  return { key, value: value === undefined ? null : encodeTransaction(value) };
}

/**
 * Deserializes a `__transaction_state` record. Throws MalformedInput if a key or value of a known type is invalid. The
 * result does not reference the input buffers.
 */
export function decodeTransactionRecord({ key, value }: KeyedBytes): TransactionRecord {
  const keyVersion = new ByteReader(key).int16();
  if (keyVersion !== KEY_VERSION) return { type: 'Unknown', keyVersion };
  const { transactionalId } = transactionLogKey.decode(key);
  return { type: 'Transaction', transactionalId, value: value === null ? undefined : decodeTransaction(value) };
}

function encodeTransaction(transaction: Transaction): Buffer {
  const { producerId, producerEpoch, previousProducerId, nextProducerId, status, partitions } = transaction;
  return transactionLogValue.encode(VALUE_VERSION, {
    producerId,
    previousProducerId,
    nextProducerId,
    producerEpoch,
    transactionTimeoutMs: transaction.timeoutMs,
    transactionStatus: TRANSACTION_STATUSES.indexOf(status),
    transactionPartitions:
      status === 'Empty' ? null : partitions.map(({ topic, partitions: partitionIds }) => ({ topic, partitionIds })),
    transactionLastUpdateTimestampMs: transaction.updatedMs,
    transactionStartTimestampMs: transaction.startedMs,
    clientTransactionVersion: transaction.version,
  });
}

function decodeTransaction(bytes: Buffer): Transaction {
  const value = transactionLogValue.decode(bytes);
  const status = TRANSACTION_STATUSES[value.transactionStatus];
  if (status === undefined) throw new MalformedInput(`unknown transaction status ${value.transactionStatus}`);
  return {
    producerId: value.producerId as ProducerId,
    producerEpoch: value.producerEpoch,
    lastProducerEpoch: NO_EPOCH,
    previousProducerId: value.previousProducerId as ProducerId,
    nextProducerId: value.nextProducerId as ProducerId,
    timeoutMs: value.transactionTimeoutMs,
    status,
    partitions: (value.transactionPartitions ?? []).map(({ topic, partitionIds }) => ({
      topic,
      partitions: partitionIds,
    })),
    updatedMs: value.transactionLastUpdateTimestampMs,
    startedMs: value.transactionStartTimestampMs,
    version: value.clientTransactionVersion,
  };
}
