import { addOffset, minOffset, NO_PRODUCER_ID } from '@milena/model';
import { readTransactionMarker, type BatchHeader, type TransactionMarker } from '@milena/record-batch';
import type { ProducerState } from '@milena/replication';
import type { LogSegment } from './segments/log-segment';

/** A batch header and, if the batch ends a transaction, its transaction marker. */
export interface LoggedBatch extends BatchHeader {
  readonly marker?: TransactionMarker;
}

/**
 * Adds the transaction marker to the header of a producer's control batch. Throws MalformedInput if the control record
 * is malformed.
 */
export function loggedBatch(header: BatchHeader, readBatch: () => Buffer): LoggedBatch {
  if (!header.isControl || header.producerId === NO_PRODUCER_ID) return header;
  const marker = readTransactionMarker(readBatch());
  return marker === undefined ? header : { ...header, marker };
}

/**
 * Applies a batch to the producer state. If it is an abort marker, adds the transaction to the transaction index of
 * `segment`.
 */
export function updateProducerState(
  producers: ProducerState,
  batch: LoggedBatch,
  segment: LogSegment | undefined,
): void {
  if (!batch.isControl) return producers.update(batch);
  if (batch.marker === undefined) return;
  const ended = producers.endTransaction(batch, batch.marker);
  if (ended?.isAborted !== true || segment === undefined) return;
  const next = addOffset(ended.lastOffset, 1);
  const lastStableOffset = minOffset(next, producers.transactions.firstUndecided ?? next);
  segment.transactionIndex.append({ ...ended, lastStableOffset });
}
