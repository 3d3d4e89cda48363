import { NO_EPOCH } from '@milena/model';
import type { Transaction, TransactionRecord } from './transaction';

/**
 * Aborts an open transaction and fences its producer, because another producer takes over or the transaction timed out.
 * The markers carry a bumped epoch that no client ever receives, so the producer cannot write after them.
 */
export function fenceTransaction(
  transactionalId: string,
  known: Transaction,
  wallMs: number,
): readonly TransactionRecord[] {
  const value: Transaction = {
    ...known,
    producerEpoch: known.producerEpoch + 1,
    lastProducerEpoch: NO_EPOCH,
    status: 'PrepareAbort',
    updatedMs: wallMs,
    version: 0,
  };
  return [{ type: 'Transaction', transactionalId, value }];
}
