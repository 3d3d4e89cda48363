import type { Platform } from '@milena/platform';
import type { Transaction, TransactionsImage, TransactionStatus } from '@milena/transactions';

const OPEN: readonly TransactionStatus[] = ['Ongoing', 'PrepareCommit', 'PrepareAbort'];

/**
 * Registers the transaction coordinator metrics. `images` returns the committed state of this broker's active
 * coordinators. Returns the function that counts a prepared transaction once all its markers are written.
 */
export function registerTransactionMetrics(
  { meter, clock }: Pick<Platform, 'meter' | 'clock'>,
  images: () => readonly TransactionsImage[],
): (prepared: Transaction) => void {
  function openTransactions(): readonly Transaction[] {
    const open: Transaction[] = [];
    for (const image of images())
      for (const [, transaction] of image.entries()) if (OPEN.includes(transaction.status)) open.push(transaction);
    return open;
  }

  meter.gauge('milena_transactions_open', 'Open transactions that this broker coordinates, by state.', () => {
    const open = openTransactions();
    return OPEN.map((state) => ({ labels: { state }, value: open.filter(({ status }) => status === state).length }));
  });
  meter.gauge('milena_transaction_oldest_age_seconds', 'Age of the oldest open transaction; 0 without one.', () => {
    const nowMs = clock.wallMs();
    const started = openTransactions().filter(({ startedMs }) => startedMs >= 0);
    return started.reduce((oldestMs, { startedMs }) => Math.max(oldestMs, nowMs - startedMs), 0) / 1000;
  });
  const completed = (outcome: string) =>
    meter.counter('milena_transactions_completed_total', 'Transactions whose markers were written.', { outcome });
  const commits = completed('commit');
  const aborts = completed('abort');
  return ({ status }) => (status === 'PrepareCommit' ? commits : aborts).add(1);
}
