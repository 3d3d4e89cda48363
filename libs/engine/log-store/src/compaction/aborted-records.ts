import { countLeading, minOffset, type Offset } from '@milena/model';
import type { BatchHeader } from '@milena/record-batch';
import type { LogState } from '../state/log-state';
import type { AbortedTransaction } from '../segments/transaction-index';

/** The aborted transactions in a range of a log, used to recognize aborted batches during compaction. */
export class AbortedRecords {
  /** Aborted transactions by producer id, in offset order. */
  readonly #transactions = new Map<number, AbortedTransaction[]>();

  /** `transactions` are in the order of their markers. No transaction in their range may still be open. */
  constructor(transactions: readonly AbortedTransaction[]) {
    for (const transaction of transactions) {
      const ofProducer = this.#transactions.get(transaction.producerId);
      if (ofProducer === undefined) this.#transactions.set(transaction.producerId, [transaction]);
      else ofProducer.push(transaction);
    }
  }

  /** Whether a batch belongs to an aborted transaction. */
  has({ isTransactional, producerId, baseOffset }: BatchHeader): boolean {
    const transactions = isTransactional ? this.#transactions.get(producerId) : undefined;
    if (transactions === undefined) return false;
    const next = transactions[countLeading(transactions, ({ lastOffset }) => lastOffset < baseOffset)];
    return next !== undefined && next.firstOffset <= baseOffset;
  }
}

/** Returns the first offset of the earliest open transaction, or `upTo` if that is lower. */
export function stableOffsetUpTo({ producers }: LogState, upTo: Offset): Offset {
  return minOffset(upTo, producers.transactions.firstUndecided ?? upTo);
}
