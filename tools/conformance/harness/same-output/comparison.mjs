import { Comparison } from '../side-by-side/comparison.mjs';
import { AskedTools } from './asked-tools.mjs';

/**
 * The comparison of case `differential/kafka-cli-tools`: output and exit codes of Kafka's tools against both servers.
 */
export const comparison = new Comparison({
  folder: import.meta.dirname,
  reference: 'Kafka',
  open: (address) => new AskedTools(address),
});
