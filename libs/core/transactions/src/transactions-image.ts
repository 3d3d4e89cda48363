import { Map } from 'immutable';
import type { Transaction, TransactionRecord } from './transaction';

/** The transactional ids of one partition of `__transaction_state`: its records replayed in order. Persistent. */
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

  /** The image with the records taken in. */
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
