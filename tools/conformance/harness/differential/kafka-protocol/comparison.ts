import { Comparison } from '../comparison.ts';
import { ReadAfterWriteBroker } from './read-after-write-broker.ts';

/** The comparison of case `differential/kafka-protocol`, between Apache Kafka and Milena. */
export const comparison = new Comparison({
  directory: import.meta.dirname,
  reference: 'Kafka',
  open: (address: string, run: string) => new ReadAfterWriteBroker(address, run),
});
