import type { ProducerEntry } from './producer-state';

/** The state of a producer in one partition, as DescribeProducers reports it (KIP-664). A field is -1 for none. */
export interface DescribedProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly lastSequence: number;
  readonly lastTimestamp: number;
  readonly coordinatorEpoch: number;
  readonly currentTxnStartOffset: number;
}

/** Returns the part of a producer's state that administrators see. */
export function describeProducer(entry: ProducerEntry): DescribedProducer {
  return {
    producerId: entry.producerId,
    producerEpoch: entry.epoch,
    lastSequence: entry.batches.at(-1)?.lastSequence ?? -1,
    lastTimestamp: entry.lastTimestamp,
    coordinatorEpoch: Math.max(-1, entry.coordinatorEpoch),
    currentTxnStartOffset: entry.currentTxnFirstOffset,
  };
}
