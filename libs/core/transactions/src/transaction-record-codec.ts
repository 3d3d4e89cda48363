import { ByteReader, MalformedInput } from '@milena/bytes';
import type { KeyedBytes } from '@milena/coordinator';
import { transactionLogKey, transactionLogValue } from '@milena/kafka-protocol';
import { invariant, NO_EPOCH, type ProducerId } from '@milena/model';
import type { Transaction, TransactionRecord, TransactionStatus } from './transaction';

const KEY_VERSION = 0;
/** What Kafka writes from transaction.version 1 on. */
const VALUE_VERSION = 1;

/** By Kafka's numbers. */
const STATUSES: readonly TransactionStatus[] = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
];

/** The bytes of a record, laid out as Kafka lays them out. */
export function encodeTransactionRecord(record: TransactionRecord): KeyedBytes {
  invariant(record.type === 'Transaction', 'records nobody knows are not written');
  const { transactionalId, value } = record;
  const key = transactionLogKey.encode(KEY_VERSION, { transactionalId });
  return { key, value: value === undefined ? null : encodeTransaction(value) };
}

/** Reads a record; MalformedInput when a key or value of a known kind makes no sense. Nothing of the bytes is kept. */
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
    transactionStatus: STATUSES.indexOf(status),
    transactionPartitions:
      status === 'Empty' ? null : partitions.map(({ topic, partitions: partitionIds }) => ({ topic, partitionIds })),
    transactionLastUpdateTimestampMs: transaction.updatedMs,
    transactionStartTimestampMs: transaction.startedMs,
    clientTransactionVersion: transaction.version,
  });
}

function decodeTransaction(bytes: Buffer): Transaction {
  const value = transactionLogValue.decode(bytes);
  const status = STATUSES[value.transactionStatus];
  if (status === undefined) throw new MalformedInput(`transaction in state ${value.transactionStatus}`);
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
