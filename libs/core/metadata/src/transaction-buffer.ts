import { invariant } from '@milena/model';
import { TRANSACTION_RECORDS_MAX } from './metadata-delta';
import type { MetadataRecord } from './metadata-record';

/** A committed batch with its decoded records. */
export interface TransactionalBatch {
  readonly records: readonly MetadataRecord[];
}

const NO_OP: MetadataRecord = { type: 'NoOpRecord' };

/**
 * Holds back the records of an open metadata transaction (KIP-868) from consumers that only follow the log: brokers,
 * gateway, shim and snapshots. It takes committed batches in log order and returns those that may be applied.
 * - Outside a transaction, a batch is returned immediately.
 * - BeginTransactionRecord is the first record of its batch. From there on, batches are held.
 * - EndTransactionRecord is the last record of its batch. All held batches are returned, to be applied in one step.
 * - AbortTransactionRecord is the last record of its batch. The held batches are dropped, and that batch is returned
 * with NoOpRecords, so that the offset advances.
 * - Markers are returned as NoOpRecords. A nested transaction throws InvariantViolation.
 *
 * Controllers need no buffer, because the active one decides on top of its own writes. They replay every record; their
 * image has the `openTransaction`, and only its `settled` image is published, digested and snapshotted. A controller
 * that becomes active first aborts any open transaction, whose writer is gone. A snapshot never ends inside a
 * transaction, so call `clear` when loading one.
 */
export class TransactionBuffer<Batch extends TransactionalBatch> {
  #held: Batch[] = [];
  #heldRecords = 0;

  get isOpen(): boolean {
    return this.#held.length > 0;
  }

  /** Takes the next committed batch. Returns the batches to apply now, in log order and in one step. */
  take(batch: Batch): readonly Batch[] {
    const { begins, ends } = this.#markers(batch);
    invariant(
      begins ? !this.isOpen : ends === undefined || this.isOpen,
      'metadata transaction begin and end markers must alternate',
      {
        begins,
        ends,
        isOpen: this.isOpen,
      },
    );
    if (!begins && !this.isOpen) return [batch];
    this.#held.push(batch);
    this.#heldRecords += batch.records.length;
    invariant(this.#heldRecords <= TRANSACTION_RECORDS_MAX, 'a metadata transaction must not exceed the record limit', {
      max: TRANSACTION_RECORDS_MAX,
    });
    if (ends === undefined) return [];
    const held = this.#held;
    this.clear();
    if (ends === 'AbortTransactionRecord') return [{ ...batch, records: batch.records.map(() => NO_OP) }];
    return held.map((each) => ({
      ...each,
      records: each.records.map((record) => (isMarker(record) ? NO_OP : record)),
    }));
  }

  /** Discards an open transaction. Call it when a snapshot replaces the current state. */
  clear(): void {
    this.#held = [];
    this.#heldRecords = 0;
  }

  #markers({ records }: Batch): {
    begins: boolean;
    ends: 'EndTransactionRecord' | 'AbortTransactionRecord' | undefined;
  } {
    records.forEach((record, index) => {
      if (!isMarker(record)) return;
      const place = record.type === 'BeginTransactionRecord' ? 0 : records.length - 1;
      invariant(index === place, 'a begin marker must be first in its batch, and an end or abort marker last', {
        ...record,
        index,
      });
    });
    const type = records.at(-1)?.type;
    const ends = type === 'EndTransactionRecord' || type === 'AbortTransactionRecord' ? type : undefined;
    return { begins: records[0]?.type === 'BeginTransactionRecord', ends };
  }
}

function isMarker({ type }: MetadataRecord): boolean {
  return type === 'BeginTransactionRecord' || type === 'EndTransactionRecord' || type === 'AbortTransactionRecord';
}
