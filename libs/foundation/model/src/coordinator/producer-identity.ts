import type { ProducerId } from '../numbers';

/** The producer id and epoch of a transactional producer. */
export interface ProducerIdentity {
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
}
