import { Comparison } from '../comparison.ts';
import { RecordingCliRunner } from './recording-cli-runner.ts';

/**
 * The comparison of case `differential/kafka-cli-tools`: output and exit codes of Kafka's tools against both servers.
 */
export const comparison = new Comparison({
  directory: import.meta.dirname,
  reference: 'Kafka',
  open: (address: string) => new RecordingCliRunner(address),
});
