import type { KeyTable } from '../key-definition';

/** Broker configs for the coordinator of a mirror link. */
export const MIRROR_COORDINATOR_KEYS = {
  'mirror.sync.interval.ms': {
    type: 'int',
    default: '5000',
    min: 100,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Time in milliseconds between two rounds in which the coordinator of a mirror link makes topics, partitions, topic configs and group offsets follow the source cluster. A round checks the configs of 1,000 topics. After a failover, consumers may repeat the records of about this time.',
    differs: 'Not a Kafka config. Kafka has no mirror topics.',
  },
} as const satisfies KeyTable;
