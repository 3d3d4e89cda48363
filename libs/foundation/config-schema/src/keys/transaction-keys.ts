import { idleKeys } from '../idle-keys';
import type { KeyTable } from '../key-definition';

/** Transactions: how long they and their ids may last, and where they are kept. */
export const TRANSACTION_KEYS = {
  'transaction.max.timeout.ms': {
    type: 'int',
    default: '900000',
    min: 1,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: 'Longest timeout a producer may ask for; a transaction that is open for longer than its timeout is aborted.',
  },
  'transactional.id.expiration.ms': {
    type: 'int',
    default: '604800000',
    min: 1,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: 'A transactional id that has not been used for so long is forgotten.',
  },
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': {
    type: 'int',
    default: '10000',
    min: 1,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: 'Time between two looks for transactions that have been open for too long.',
  },
  'transaction.remove.expired.transaction.cleanup.interval.ms': {
    type: 'int',
    default: '3600000',
    min: 1,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: 'Time between two looks for transactional ids that nobody uses any more.',
  },
  'add.partitions.to.txn.retry.backoff.ms': {
    type: 'int',
    default: '20',
    min: 0,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: 'Wait before a leader asks again to add a partition to a transaction whose producer is still ending the one before.',
  },
  'add.partitions.to.txn.retry.backoff.max.ms': {
    type: 'int',
    default: '100',
    min: 0,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'read-only',
    doc: 'For how long a leader asks again before the producer has to.',
  },
  'transaction.state.log.num.partitions': {
    type: 'int',
    default: '50',
    min: 1,
    scope: 'broker',
    update: 'read-only',
    doc: 'Partitions of __transaction_state when it is created; must not change afterwards.',
  },
  'transaction.state.log.replication.factor': {
    type: 'short',
    default: '3',
    min: 1,
    scope: 'broker',
    update: 'read-only',
    doc: 'Replication factor of __transaction_state when it is created.',
    differs:
      'If the key is not set and fewer than 3 brokers are registered, the topic gets one replica per broker and a warning is logged; Kafka does not create the topic. A value that is set is never lowered.',
  },
  'transaction.state.log.min.isr': {
    type: 'int',
    default: '2',
    min: 1,
    scope: 'broker',
    update: 'read-only',
    doc: 'min.insync.replicas of __transaction_state when it is created.',
  },
  'transaction.state.log.segment.bytes': {
    type: 'int',
    default: '104857600',
    min: 1048576,
    unit: 'bytes',
    scope: 'broker',
    update: 'read-only',
    doc: 'segment.bytes of __transaction_state when it is created.',
  },
  ...idleKeys('transactional ids are read from a store and the end of the log.', {
    'transaction.state.log.load.buffer.size': { type: 'int', default: '5242880' },
  }),
  ...idleKeys('transactions of older clients are always verified (KIP-890).', {
    'transaction.partition.verification.enable': { type: 'boolean', default: 'true', update: 'cluster-wide' },
  }),
  ...idleKeys('two-phase commit (KIP-939) is not served.', {
    'transaction.two.phase.commit.enable': { type: 'boolean', default: 'false' },
  }),
} as const satisfies KeyTable;
