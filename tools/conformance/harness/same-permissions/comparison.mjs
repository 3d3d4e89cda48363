import { AskedBroker } from '../same-answers/asked-broker.mjs';
import { Comparison } from '../side-by-side/comparison.mjs';

/** The questions of case `differential/kafka-acls`. A broker has two addresses: one where everybody is a super user, and one with SASL. */
export const comparison = new Comparison({
  folder: import.meta.dirname,
  reference: 'Kafka',
  open: ([open, guarded], run) =>
    Object.assign(new AskedBroker(open, run), { stranger: () => new AskedBroker(guarded, run) }),
});
