import { AskedBroker } from '../same-answers/asked-broker.mjs';
import { Comparison } from '../side-by-side/comparison.mjs';

/**
 * The comparison of case `differential/kafka-acls`. Each broker has two addresses: one where every client is a super
 * user, and one with SASL.
 */
export const comparison = new Comparison({
  folder: import.meta.dirname,
  reference: 'Kafka',
  open: ([open, guarded], run) =>
    Object.assign(new AskedBroker(open, run), { saslClient: () => new AskedBroker(guarded, run) }),
});
