import {
  NO_EPOCH,
  NO_PRODUCER_ID,
  unreachable,
  type ErrorName,
  type ProducerId,
  type ProducerIdentity,
} from '@milena/model';
import { fenceTransaction } from './fence-transaction';
import {
  changed,
  isEpochExhausted,
  NEEDS_PRODUCER_ID,
  unchanged,
  type Transaction,
  type TransactionDecision,
  type TransactionDecisionContext,
} from './transaction';
import type { TransactionsImage } from './transactions-image';

/** Maximum number of transactional ids per coordinator. Requests that would create more are rejected. */
const TRANSACTIONAL_IDS_MAX = 100_000;

/** An InitProducerId request, with which a transactional producer starts or recovers from an error. */
export interface InitProducerRequest {
  readonly transactionalId: string;
  readonly timeoutMs: number;
  /**
   * The current id and epoch of a recovering producer (KIP-360). Absent for a new producer, which fences all others.
   */
  readonly expected?: ProducerIdentity;
}

/** An InitProducerId response: the producer id and epoch to use. Both are -1 on error. */
export interface InitProducerResponse extends ProducerIdentity {
  readonly error: ErrorName;
}

type Decision = TransactionDecision<InitProducerResponse | typeof NEEDS_PRODUCER_ID>;

function errorResponse(error: ErrorName): InitProducerResponse {
  return { error, producerId: NO_PRODUCER_ID, producerEpoch: NO_EPOCH };
}

/**
 * Handles InitProducerId: bumps the epoch of a transactional id, which fences its previous producer. An open
 * transaction is aborted first, and the producer must retry (CONCURRENT_TRANSACTIONS). A recovering producer gets
 * PRODUCER_FENCED if another has taken over.
 */
export function initProducerId(
  image: TransactionsImage,
  request: InitProducerRequest,
  moment: TransactionDecisionContext,
): Decision {
  const { transactionalId, expected } = request;
  const known = image.find(transactionalId);
  if (known === undefined && image.size >= TRANSACTIONAL_IDS_MAX)
    return unchanged(errorResponse('COORDINATOR_NOT_AVAILABLE'));
  if (known === undefined) return begin(request, moment, { previousProducerId: NO_PRODUCER_ID, last: NO_EPOCH });
  if (expected !== undefined && !isCurrentProducer(known, expected)) return unchanged(errorResponse('PRODUCER_FENCED'));
  switch (known.status) {
    case 'PrepareCommit':
    case 'PrepareAbort':
      return unchanged(errorResponse('CONCURRENT_TRANSACTIONS'));
    case 'Ongoing':
      return {
        records: fenceTransaction(transactionalId, known, moment.wallMs),
        response: errorResponse('CONCURRENT_TRANSACTIONS'),
      };
    case 'Empty':
    case 'CompleteCommit':
    case 'CompleteAbort':
      return nextEpoch(known, request, moment);
    default:
      return unreachable(known.status);
  }
}

/** Whether the producer is the one last initialized, including when it retries after a lost response. */
function isCurrentProducer(known: Transaction, { producerId, producerEpoch }: ProducerIdentity): boolean {
  const isRepeated = producerEpoch === known.lastProducerEpoch && known.status !== 'Ongoing';
  if (producerId === known.producerId) return producerEpoch === known.producerEpoch || isRepeated;
  return producerId === known.previousProducerId && isEpochExhausted(producerEpoch) && isRepeated;
}

function nextEpoch(known: Transaction, request: InitProducerRequest, moment: TransactionDecisionContext): Decision {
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

/** Initializes the transactional id with a new producer id and epoch 0. */
function begin(
  { transactionalId, timeoutMs }: InitProducerRequest,
  { wallMs, freshProducerId: producerId }: TransactionDecisionContext,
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
