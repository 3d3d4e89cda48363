import { idleKeys } from '../idle-keys';
import type { KeyTable } from '../key-definition';

/** Broker configs for the transaction coordinator and its __transaction_state topic. */
export const TRANSACTION_KEYS = {
  'transaction.max.timeout.ms': {
    type: 'int',
    default: '900000',
    min: 1,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: 'Highest transaction timeout, in milliseconds, that a producer may request; InitProducerId fails with a higher one. The coordinator aborts a transaction that stays open for longer than its timeout.',
  },
  'transactional.id.expiration.ms': {
    type: 'int',
    default: '604800000',
    min: 1,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: 'Time in milliseconds after which the transaction coordinator expires a transactional ID whose state has not changed. An ID with a transaction in progress does not expire.',
  },
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': {
    type: 'int',
    default: '10000',
    min: 1,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: 'Interval in milliseconds at which the transaction coordinator checks for transactions that have exceeded their timeout, and aborts them.',
  },
  'transaction.remove.expired.transaction.cleanup.interval.ms': {
    type: 'int',
    default: '3600000',
    min: 1,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: 'Interval in milliseconds at which the transaction coordinator removes transactional IDs that have expired (see transactional.id.expiration.ms).',
  },
  'add.partitions.to.txn.retry.backoff.ms': {
    type: 'int',
    default: '20',
    min: 0,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: "Backoff in milliseconds before a partition leader retries adding a partition to a transaction while the producer's previous transaction is still completing (CONCURRENT_TRANSACTIONS).",
  },
  'add.partitions.to.txn.retry.backoff.max.ms': {
    type: 'int',
    default: '100',
    min: 0,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: "Total time in milliseconds for which a partition leader retries adding a partition to a transaction while the producer's previous transaction is still completing. After that the producer gets the error and must retry. 0 disables these retries.",
  },
  'transaction.state.log.num.partitions': {
    type: 'int',
    default: '50',
    min: 1,
    scope: 'broker',
    update: 'read-only',
    doc: 'Number of partitions with which the __transaction_state topic is created. Do not change it after the topic exists.',
  },
  'transaction.state.log.replication.factor': {
    type: 'short',
    default: '3',
    min: 1,
    scope: 'broker',
    update: 'read-only',
    doc: 'Replication factor with which the __transaction_state topic is created.',
    differs:
      'If the key is not set and fewer than 3 brokers are registered, the topic gets one replica per broker and a warning is logged; Kafka does not create the topic. A value that is set is never lowered.',
  },
  'transaction.state.log.min.isr': {
    type: 'int',
    default: '2',
    min: 1,
    scope: 'broker',
    update: 'read-only',
    doc: 'Value of min.insync.replicas with which the __transaction_state topic is created.',
  },
  'transaction.state.log.segment.bytes': {
    type: 'int',
    default: '104857600',
    min: 1048576,
    unit: 'bytes',
    scope: 'broker',
    update: 'read-only',
    doc: 'Segment size in bytes (segment.bytes) with which the __transaction_state topic is created.',
  },
  ...idleKeys(
    'the transaction coordinator loads its state from a local state store and the tail of the log, without a configurable buffer.',
    {
      'transaction.state.log.load.buffer.size': { type: 'int', default: '5242880' },
    },
  ),
  ...idleKeys(
    'Milena always verifies that a partition was added to a transaction before an older client writes to it (KIP-890).',
    {
      'transaction.partition.verification.enable': { type: 'boolean', default: 'true', update: 'cluster-wide' },
    },
  ),
  ...idleKeys('Milena does not support two-phase commit (KIP-939).', {
    'transaction.two.phase.commit.enable': { type: 'boolean', default: 'false' },
  }),
} as const satisfies KeyTable;
