import { Comparison } from '../comparison.ts';
import { ReadAfterWriteBroker } from '../kafka-protocol/read-after-write-broker.ts';

/** The comparison of case `differential/tiered-storage`, between Apache Kafka with LocalTieredStorage and Milena. */
export const comparison = new Comparison({
  directory: import.meta.dirname,
  reference: 'Kafka',
  open: (address: string, run: string) => new ReadAfterWriteBroker(address, run),
});
