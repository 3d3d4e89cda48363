import { fenceTransaction } from './fence-transaction';
import type { TransactionDecision, TransactionRecord } from './transaction';
import type { TransactionsImage } from './transactions-image';

/** Maximum records per pass, so that requests are served in between. The next pass does the rest. */
const PASS_RECORDS_MAX = 1_000;

/**
 * Aborts transactions that have been open for longer than their `transaction.timeout.ms`. If the clock was set back by
 * more than that, a transaction's timeout begins again. It would otherwise block consumers until the clock has caught up.
 */
export function abortTimedOut(image: TransactionsImage, wallMs: number): TransactionDecision<void> {
  const records: TransactionRecord[] = [];
  for (const [transactionalId, known] of image.entries()) {
    if (records.length >= PASS_RECORDS_MAX) break;
    if (known.status !== 'Ongoing') continue;
    if (known.startedMs + known.timeoutMs < wallMs) records.push(...fenceTransaction(transactionalId, known, wallMs));
    else if (known.startedMs - known.timeoutMs > wallMs)
      records.push({ type: 'Transaction', transactionalId, value: { ...known, startedMs: wallMs } });
  }
  return { records, response: undefined };
}

/** Expires transactional ids that have been unused for `expirationMs` (`transactional.id.expiration.ms`). */
export function expireTransactionalIds(
  image: TransactionsImage,
  { wallMs, expirationMs }: { readonly wallMs: number; readonly expirationMs: number },
): TransactionDecision<void> {
  const records: TransactionRecord[] = [];
  for (const [transactionalId, { status, updatedMs }] of image.entries()) {
    if (records.length >= PASS_RECORDS_MAX) break;
    const isAtRest = status === 'Empty' || status === 'CompleteCommit' || status === 'CompleteAbort';
    if (isAtRest && updatedMs + expirationMs <= wallMs)
      records.push({ type: 'Transaction', transactionalId, value: undefined });
  }
  return { records, response: undefined };
}
