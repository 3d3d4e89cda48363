import { NO_EPOCH } from '@milena/model';
import type { Transaction, TransactionRecord } from './transaction';

/**
 * Aborts the open transaction of a producer that is not asked: another one takes over, or the transaction has lasted too long.
 * The markers have the next epoch, which no client ever gets, so that the producer can write nothing behind them.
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
