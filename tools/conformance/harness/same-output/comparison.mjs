import { Comparison } from '../side-by-side/comparison.mjs';
import { AskedTools } from './asked-tools.mjs';

/** What Apache Kafka's tools print and how they exit, of Apache Kafka and of Milena: case `differential/kafka-cli-tools`. */
export const comparison = new Comparison({
  folder: import.meta.dirname,
  reference: 'Kafka',
  open: (address) => new AskedTools(address),
});
