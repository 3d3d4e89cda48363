import { NO_EPOCH, NO_PRODUCER_ID, unreachable, type ErrorName, type ProducerIdentity } from '@milena/model';
import {
  changed,
  EPOCH_PER_TRANSACTION,
  isEpochExhausted,
  NEEDS_PRODUCER_ID,
  PRODUCER_EPOCH_MAX,
  unchanged,
  type Transaction,
  type TransactionDecision,
  type TransactionDecisionContext,
} from './transaction';
import type { TransactionsImage } from './transactions-image';

/** An EndTxn request, with which a producer commits or aborts its transaction. */
export interface EndTransactionRequest extends ProducerIdentity {
  readonly transactionalId: string;
  readonly outcome: 'commit' | 'abort';
  /** The client's `transaction.version`. From 2 on, ending a transaction bumps the producer epoch. */
  readonly version: number;
}

/** An EndTxn response: the producer id and epoch to use next. Both are -1 on error. */
export interface EndTransactionResponse extends ProducerIdentity {
  readonly error: ErrorName;
}

type Decision = TransactionDecision<EndTransactionResponse | typeof NEEDS_PRODUCER_ID>;

function rejected(error: ErrorName): Decision {
  return unchanged({ error, producerId: NO_PRODUCER_ID, producerEpoch: NO_EPOCH });
}

function accepted({ producerId, producerEpoch }: Transaction): Decision {
  return unchanged({ error: 'NONE', producerId, producerEpoch });
}

/**
 * Handles EndTxn. The outcome is final: a retry gets the same response, and the opposite outcome gets
 * INVALID_TXN_STATE. Returns PRODUCER_FENCED or INVALID_PRODUCER_ID_MAPPING for a stale producer, and
 * CONCURRENT_TRANSACTIONS while markers are being written.
 */
export function endTransaction(
  image: TransactionsImage,
  request: EndTransactionRequest,
  moment: TransactionDecisionContext,
): Decision {
  const known = image.find(request.transactionalId);
  if (known === undefined) return rejected('INVALID_PRODUCER_ID_MAPPING');
  const isRepeated = isRetry(known, request);
  if (known.producerId !== request.producerId && !isRepeated) return rejected('INVALID_PRODUCER_ID_MAPPING');
  if (known.producerEpoch !== request.producerEpoch && !isRepeated) return rejected('PRODUCER_FENCED');
  const { status } = known;
  const isCommit = request.outcome === 'commit';
  switch (status) {
    case 'Ongoing':
      return prepare(known, request, moment);
    case 'PrepareCommit':
    case 'PrepareAbort': {
      // A producer that has its new epoch may already be ending its next, empty transaction.
      const isNext = known.version >= EPOCH_PER_TRANSACTION && !isRepeated;
      const isDecided = isNext || status === (isCommit ? 'PrepareCommit' : 'PrepareAbort');
      return rejected(isDecided ? 'CONCURRENT_TRANSACTIONS' : 'INVALID_TXN_STATE');
    }
    case 'Empty':
    case 'CompleteCommit':
    case 'CompleteAbort': {
      const hasOwnEpoch = request.version >= EPOCH_PER_TRANSACTION;
      if (!isRepeated && hasOwnEpoch)
        return isCommit ? rejected('INVALID_TXN_STATE') : abortEmptyTransaction(known, request, moment);
      return status === (isCommit ? 'CompleteCommit' : 'CompleteAbort')
        ? accepted(known)
        : rejected('INVALID_TXN_STATE');
    }
    default:
      return unreachable(status);
  }
}

/** Whether the request retries an EndTxn that succeeded, from a producer that missed the epoch bump. */
function isRetry(known: Transaction, { producerId, producerEpoch }: ProducerIdentity): boolean {
  if (known.version < EPOCH_PER_TRANSACTION || known.status === 'Ongoing' || known.status === 'Empty') return false;
  if (known.producerId === producerId) return known.producerEpoch === producerEpoch + 1;
  return known.previousProducerId === producerId && isEpochExhausted(producerEpoch) && known.producerEpoch === 0;
}

function prepare(known: Transaction, request: EndTransactionRequest, moment: TransactionDecisionContext): Decision {
  const status = request.outcome === 'commit' ? 'PrepareCommit' : 'PrepareAbort';
  return ended(known, request, moment, { status });
}

/** Aborts an empty transaction. The client cannot know whether anything was written, so its epoch is bumped anyway. */
function abortEmptyTransaction(
  known: Transaction,
  request: EndTransactionRequest,
  moment: TransactionDecisionContext,
): Decision {
  const nothing = { status: 'PrepareAbort', partitions: [], startedMs: moment.wallMs } as const;
  return ended(known, request, moment, nothing);
}

function ended(
  known: Transaction,
  { transactionalId, version }: EndTransactionRequest,
  { wallMs, freshProducerId }: TransactionDecisionContext,
  change: Pick<Transaction, 'status'> & Partial<Transaction>,
): Decision {
  const { producerId, producerEpoch } = known;
  const next = { ...known, ...change, updatedMs: wallMs, version };
  if (version < EPOCH_PER_TRANSACTION)
    return changed(transactionalId, next, { error: 'NONE', producerId, producerEpoch });
  const bumped = {
    ...next,
    producerEpoch: Math.min(producerEpoch + 1, PRODUCER_EPOCH_MAX),
    lastProducerEpoch: producerEpoch,
  };
  if (!isEpochExhausted(producerEpoch)) {
    return changed(transactionalId, bumped, { error: 'NONE', producerId, producerEpoch: bumped.producerEpoch });
  }
  if (freshProducerId === undefined) return unchanged(NEEDS_PRODUCER_ID);
  const value = { ...bumped, nextProducerId: freshProducerId };
  return changed(transactionalId, value, { error: 'NONE', producerId: freshProducerId, producerEpoch: 0 });
}

/**
 * Completes a prepared transaction after all markers are written. Does nothing if its state has changed since it was
 * prepared.
 */
export function completeTransaction(
  image: TransactionsImage,
  { transactionalId, decided }: { readonly transactionalId: string; readonly decided: Transaction },
  wallMs: number,
): TransactionDecision<void> {
  const known = image.find(transactionalId);
  // Compare by identity: a later transaction of an older client has the same producer id and epoch.
  if (known !== decided) return unchanged(undefined);
  const status = known.status === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort';
  const complete: Transaction = { ...known, status, partitions: [], updatedMs: wallMs };
  const { nextProducerId } = known;
  const value =
    nextProducerId === NO_PRODUCER_ID
      ? complete
      : {
          ...complete,
          producerId: nextProducerId,
          producerEpoch: 0,
          previousProducerId: known.producerId,
          nextProducerId: NO_PRODUCER_ID,
        };
  return changed(transactionalId, value, undefined);
}
