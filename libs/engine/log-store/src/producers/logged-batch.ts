import { addOffset, minOffset, NO_PRODUCER_ID } from '@milena/model';
import { readTransactionMarker, type BatchHeader, type TransactionMarker } from '@milena/record-batch';
import type { ProducerState } from '@milena/replication';
import type { LogSegment } from '../segments/log-segment';
import type { AbortedTransaction } from '../segments/transaction-index';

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
  const aborted = applyToProducerState(producers, batch);
  if (aborted !== undefined) segment?.transactionIndex.append(aborted);
}

/** Applies a batch to the producer state. Returns the entry for the transaction index if it aborts a transaction. */
export function applyToProducerState(producers: ProducerState, batch: LoggedBatch): AbortedTransaction | undefined {
  if (!batch.isControl) producers.update(batch);
  const ended = batch.marker && producers.endTransaction(batch, batch.marker);
  if (ended?.isAborted !== true) return undefined;
  const next = addOffset(ended.lastOffset, 1);
  return { ...ended, lastStableOffset: minOffset(next, producers.transactions.firstUndecided ?? next) };
}
