import type { ProducerIdentity } from '@milena/coordinator';
import { NO_EPOCH, NO_PRODUCER_ID, unreachable, type ErrorName, type ProducerId } from '@milena/model';
import { fenceTransaction } from './fence-transaction';
import {
  changed,
  isEpochExhausted,
  NEEDS_PRODUCER_ID,
  unchanged,
  type Transaction,
  type TransactionDecision,
  type TransactionMoment,
} from './transaction';
import type { TransactionsImage } from './transactions-image';

/** Transactional ids that one coordinator keeps; a producer that would need one more is refused. */
const TRANSACTIONAL_IDS_MAX = 100_000;

/** A producer begins to work under a transactional id, or goes on after an error (InitProducerId). */
export interface InitProducerRequest {
  readonly transactionalId: string;
  readonly timeoutMs: number;
  /** What the producer had, when it wants to go on (KIP-360); absent for a new one, which fences all others. */
  readonly expected?: ProducerIdentity;
}

/** Who the producer is from now on; id and epoch are -1 on error. */
export interface InitProducerResponse extends ProducerIdentity {
  readonly error: ErrorName;
}

type Decision = TransactionDecision<InitProducerResponse | typeof NEEDS_PRODUCER_ID>;

function refusal(error: ErrorName): InitProducerResponse {
  return { error, producerId: NO_PRODUCER_ID, producerEpoch: NO_EPOCH };
}

/**
 * Gives a transactional id its next epoch, so that whoever had it before can write nothing any more. While a transaction is
 * open it is aborted first, and the producer told to ask again (CONCURRENT_TRANSACTIONS). PRODUCER_FENCED for one that wants to
 * go on although another has taken over.
 */
export function initProducerId(
  image: TransactionsImage,
  request: InitProducerRequest,
  moment: TransactionMoment,
): Decision {
  const { transactionalId, expected } = request;
  const known = image.find(transactionalId);
  if (known === undefined && image.size >= TRANSACTIONAL_IDS_MAX)
    return unchanged(refusal('COORDINATOR_NOT_AVAILABLE'));
  if (known === undefined) return begin(request, moment, { previousProducerId: NO_PRODUCER_ID, last: NO_EPOCH });
  if (expected !== undefined && !mayGoOn(known, expected)) return unchanged(refusal('PRODUCER_FENCED'));
  switch (known.status) {
    case 'PrepareCommit':
    case 'PrepareAbort':
      return unchanged(refusal('CONCURRENT_TRANSACTIONS'));
    case 'Ongoing':
      return {
        records: fenceTransaction(transactionalId, known, moment.wallMs),
        response: refusal('CONCURRENT_TRANSACTIONS'),
      };
    case 'Empty':
    case 'CompleteCommit':
    case 'CompleteAbort':
      return nextEpoch(known, request, moment);
    default:
      return unreachable(known.status);
  }
}

/** Whether the producer is the last one that was initialized; also when it repeats a request whose answer was lost. */
function mayGoOn(known: Transaction, { producerId, producerEpoch }: ProducerIdentity): boolean {
  const isRepeated = producerEpoch === known.lastProducerEpoch && known.status !== 'Ongoing';
  if (producerId === known.producerId) return producerEpoch === known.producerEpoch || isRepeated;
  return producerId === known.previousProducerId && isEpochExhausted(producerEpoch) && isRepeated;
}

function nextEpoch(known: Transaction, request: InitProducerRequest, moment: TransactionMoment): Decision {
  const { producerId, producerEpoch } = known;
  const { expected, timeoutMs, transactionalId } = request;
  const isPresent = expected?.producerId === producerId && expected.producerEpoch === producerEpoch;
  if (expected !== undefined && !isPresent) return unchanged({ error: 'NONE', producerId, producerEpoch });
  const last = expected === undefined ? NO_EPOCH : producerEpoch;
  if (isEpochExhausted(producerEpoch)) return begin(request, moment, { previousProducerId: producerId, last });
  const next = producerEpoch + 1;
  const value: Transaction = {
    ...known,
    producerEpoch: next,
    lastProducerEpoch: last,
    timeoutMs,
    status: 'Empty',
    partitions: [],
    updatedMs: moment.wallMs,
    startedMs: -1,
    version: 0,
  };
  return changed(transactionalId, value, { error: 'NONE', producerId, producerEpoch: next });
}

/** Begins with a producer id of its own. */
function begin(
  { transactionalId, timeoutMs }: InitProducerRequest,
  { wallMs, freshProducerId: producerId }: TransactionMoment,
  former: { readonly previousProducerId: ProducerId; readonly last: number },
): Decision {
  if (producerId === undefined) return unchanged(NEEDS_PRODUCER_ID);
  const value: Transaction = {
    producerId,
    producerEpoch: 0,
    lastProducerEpoch: former.last,
    previousProducerId: former.previousProducerId,
    nextProducerId: NO_PRODUCER_ID,
    timeoutMs,
    status: 'Empty',
    partitions: [],
    updatedMs: wallMs,
    startedMs: -1,
    version: 0,
  };
  return changed(transactionalId, value, { error: 'NONE', producerId, producerEpoch: 0 });
}
