import { Map } from 'immutable';
import type { Transaction, TransactionRecord } from './transaction';

/** The transactional ids of one `__transaction_state` partition, built by replaying its records in order. Immutable. */
export class TransactionsImage {
  static readonly empty = new TransactionsImage(Map());

  private constructor(private readonly transactions: Map<string, Transaction>) {}

  get size(): number {
    return this.transactions.size;
  }

  find(transactionalId: string): Transaction | undefined {
    return this.transactions.get(transactionalId);
  }

  entries(): Iterable<[string, Transaction]> {
    return this.transactions.entries();
  }

  /** Returns the image with the records applied. */
  replay(records: Iterable<TransactionRecord>): TransactionsImage {
    const transactions = this.transactions.withMutations((changed) => {
      for (const record of records) {
        if (record.type === 'Unknown') continue;
        if (record.value === undefined) changed.delete(record.transactionalId);
        else changed.set(record.transactionalId, record.value);
      }
    });
    return transactions === this.transactions ? this : new TransactionsImage(transactions);
  }
}
