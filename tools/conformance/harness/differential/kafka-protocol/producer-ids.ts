import { until } from '../../process.ts';
import type { RecordingKafkaClient } from './recording-kafka-client.ts';

const readyWithinMs = 20_000;

/** Body of an InitProducerId by an idempotent producer that has no id yet. */
export const newProducer = {
  TransactionalID: null,
  TransactionTimeoutMillis: 60_000,
  ProducerID: -1,
  ProducerEpoch: -1,
};

/** Waits until the broker gives out producer ids; one that has just started may have none yet. */
export function producerIds(broker: RecordingKafkaClient) {
  return until('producer ids', readyWithinMs, async () => {
    return (await broker.request('InitProducerID', 4, newProducer)).ErrorCode === 0;
  });
}
