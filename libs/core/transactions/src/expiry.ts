import { fenceTransaction } from './fence-transaction';
import type { TransactionDecision, TransactionRecord } from './transaction';
import type { TransactionsImage } from './transactions-image';

/** Maximum records per pass, so that requests are served in between. The next pass does the rest. */
const PASS_RECORDS_MAX = 1_000;

/**
 * Aborts transactions that have been open for longer than their `transaction.timeout.ms`, by either of two clocks. The
 * wall clock also covers the time under earlier coordinators. `observedMs` returns for how long this coordinator has
 * seen the id's transaction open, on the monotonic clock. It ends a transaction although the wall clock was set back.
 */
export function abortTimedOut(
  image: TransactionsImage,
  { wallMs, observedMs }: { readonly wallMs: number; readonly observedMs: (transactionalId: string) => number },
): TransactionDecision<void> {
  const records: TransactionRecord[] = [];
  for (const [transactionalId, known] of image.entries()) {
    if (records.length >= PASS_RECORDS_MAX) break;
    if (known.status !== 'Ongoing') continue;
    const ageMs = Math.max(wallMs - known.startedMs, observedMs(transactionalId));
    if (ageMs > known.timeoutMs) records.push(...fenceTransaction(transactionalId, known, wallMs));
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
