import type { ProducerId, Result } from '@milena/model';

/** Generates producer ids from blocks that the controller allocates to this broker (KIP-730). */
export interface ProducerIds {
  /** Returns a cluster-wide unique producer id, or a retriable error if a new block cannot be allocated. */
  next(): Promise<Result<ProducerId>>;
}
