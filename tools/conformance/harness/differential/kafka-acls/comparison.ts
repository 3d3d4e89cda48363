import { RecordingKafkaClient } from '../kafka-protocol/recording-kafka-client.ts';
import { Comparison } from '../comparison.ts';

/**
 * The comparison of case `differential/kafka-acls`. Each broker has two addresses: one where every client is a super
 * user, and one with SASL.
 */
export const comparison = new Comparison({
  directory: import.meta.dirname,
  reference: 'Kafka',
  open: ([open, guarded]: readonly [open: string, guarded: string], run: string) =>
    Object.assign(new RecordingKafkaClient(open, run), { saslClient: () => new RecordingKafkaClient(guarded, run) }),
});
