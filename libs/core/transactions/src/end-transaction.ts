import type { ProducerIdentity } from '@milena/coordinator';
import { NO_EPOCH, NO_PRODUCER_ID, unreachable, type ErrorName } from '@milena/model';
import {
  changed,
  EPOCH_PER_TRANSACTION,
  isEpochExhausted,
  NEEDS_PRODUCER_ID,
  PRODUCER_EPOCH_MAX,
  unchanged,
  type Transaction,
  type TransactionDecision,
  type TransactionMoment,
} from './transaction';
import type { TransactionsImage } from './transactions-image';

/** A producer ends its transaction (EndTxn). */
export interface EndTransactionRequest extends ProducerIdentity {
  readonly transactionalId: string;
  readonly outcome: 'commit' | 'abort';
  /** `transaction.version` of the client: from 2 on the next transaction has another epoch. */
  readonly version: number;
}

/** With which id and epoch the producer goes on; both are -1 on error. */
export interface EndTransactionResponse extends ProducerIdentity {
  readonly error: ErrorName;
}

type Decision = TransactionDecision<EndTransactionResponse | typeof NEEDS_PRODUCER_ID>;

function refused(error: ErrorName): Decision {
  return unchanged({ error, producerId: NO_PRODUCER_ID, producerEpoch: NO_EPOCH });
}

function accepted({ producerId, producerEpoch }: Transaction): Decision {
  return unchanged({ error: 'NONE', producerId, producerEpoch });
}

/**
 * Decides how a transaction ends. What was decided stays so: the same request again is answered alike, the opposite one with
 * INVALID_TXN_STATE. PRODUCER_FENCED and INVALID_PRODUCER_ID_MAPPING for a producer that is not the present one,
 * CONCURRENT_TRANSACTIONS while the markers are being written.
 */
export function endTransaction(
  image: TransactionsImage,
  request: EndTransactionRequest,
  moment: TransactionMoment,
): Decision {
  const known = image.find(request.transactionalId);
  if (known === undefined) return refused('INVALID_PRODUCER_ID_MAPPING');
  const isRepeated = isRepetition(known, request);
  if (known.producerId !== request.producerId && !isRepeated) return refused('INVALID_PRODUCER_ID_MAPPING');
  if (known.producerEpoch !== request.producerEpoch && !isRepeated) return refused('PRODUCER_FENCED');
  const { status } = known;
  const isCommit = request.outcome === 'commit';
  switch (status) {
    case 'Ongoing':
      return prepare(known, request, moment);
    case 'PrepareCommit':
    case 'PrepareAbort': {
      // A producer that has its next epoch may end the next transaction already, having written nothing.
      const isNext = known.version >= EPOCH_PER_TRANSACTION && !isRepeated;
      const isDecided = isNext || status === (isCommit ? 'PrepareCommit' : 'PrepareAbort');
      return refused(isDecided ? 'CONCURRENT_TRANSACTIONS' : 'INVALID_TXN_STATE');
    }
    case 'Empty':
    case 'CompleteCommit':
    case 'CompleteAbort': {
      const hasOwnEpoch = request.version >= EPOCH_PER_TRANSACTION;
      if (!isRepeated && hasOwnEpoch)
        return isCommit ? refused('INVALID_TXN_STATE') : abortNothing(known, request, moment);
      return status === (isCommit ? 'CompleteCommit' : 'CompleteAbort')
        ? accepted(known)
        : refused('INVALID_TXN_STATE');
    }
    default:
      return unreachable(status);
  }
}

/** Whether the request has been carried out, and its producer does not know of the epoch that it got for it. */
function isRepetition(known: Transaction, { producerId, producerEpoch }: ProducerIdentity): boolean {
  if (known.version < EPOCH_PER_TRANSACTION || known.status === 'Ongoing' || known.status === 'Empty') return false;
  if (known.producerId === producerId) return known.producerEpoch === producerEpoch + 1;
  return known.previousProducerId === producerId && isEpochExhausted(producerEpoch) && known.producerEpoch === 0;
}

function prepare(known: Transaction, request: EndTransactionRequest, moment: TransactionMoment): Decision {
  const status = request.outcome === 'commit' ? 'PrepareCommit' : 'PrepareAbort';
  return ended(known, request, moment, { status });
}

/** The client cannot know whether anything was written: it gets its next epoch in any case. */
function abortNothing(known: Transaction, request: EndTransactionRequest, moment: TransactionMoment): Decision {
  const nothing = { status: 'PrepareAbort', partitions: [], startedMs: moment.wallMs } as const;
  return ended(known, request, moment, nothing);
}

function ended(
  known: Transaction,
  { transactionalId, version }: EndTransactionRequest,
  { wallMs, freshProducerId }: TransactionMoment,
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

/** All markers of a decided transaction are written. Changes nothing when the id has moved on since it was decided. */
export function completeTransaction(
  image: TransactionsImage,
  { transactionalId, decided }: { readonly transactionalId: string; readonly decided: Transaction },
  wallMs: number,
): TransactionDecision<void> {
  const known = image.find(transactionalId);
  // The very same: a later transaction of an older client has the same id and epoch.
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
