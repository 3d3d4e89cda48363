import { failure, NO_OFFSET, success, type Result } from '@milena/model';
import { MIRROR_COORDINATOR_EPOCH, MIRRORED_TRANSACTION_IS_OPEN, type ProducerEntry } from './producer-state';

/** A transaction marker that a coordinator requests to be written (WriteTxnMarkers). */
export interface TransactionMarker {
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  /** Whether the transaction's records have a smaller epoch than its marker (transaction.version 2, KIP-890). */
  readonly endsEpoch: boolean;
}

/**
 * Validates a transaction marker before the leader writes it. A duplicate marker is harmless and is written again.
 *
 * Errors: TRANSACTION_COORDINATOR_FENCED if a later coordinator has written a marker for this producer;
 * INVALID_PRODUCER_EPOCH if the producer has a newer epoch, or has started its next transaction in the epoch of a
 * delayed marker (KIP-1228).
 */
export function validateMarker(entry: ProducerEntry | undefined, marker: TransactionMarker): Result<void> {
  if (entry === undefined) return success(undefined);
  if (entry.coordinatorEpoch === MIRROR_COORDINATOR_EPOCH) return MIRRORED_TRANSACTION_IS_OPEN;
  const { producerEpoch, coordinatorEpoch, endsEpoch } = marker;
  const isOpen = entry.currentTxnFirstOffset !== NO_OFFSET;
  if (producerEpoch < entry.epoch || (endsEpoch && isOpen && producerEpoch === entry.epoch)) {
    return failure(
      'INVALID_PRODUCER_EPOCH',
      `the transaction marker is stale: the producer has epoch ${entry.epoch}, the marker has epoch ${producerEpoch}`,
    );
  }
  if (coordinatorEpoch < entry.coordinatorEpoch) {
    const message = `the transaction coordinator is fenced: the current coordinator epoch is ${entry.coordinatorEpoch}, the marker has ${coordinatorEpoch}`;
    return failure('TRANSACTION_COORDINATOR_FENCED', message);
  }
  return success(undefined);
}
