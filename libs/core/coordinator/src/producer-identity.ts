import type { ProducerId } from '@milena/model';

/** The producer id and epoch of a transactional producer. */
export interface ProducerIdentity {
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
}
