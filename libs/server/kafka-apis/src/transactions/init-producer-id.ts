import { initProducerId, type RequestOf } from '@milena/kafka-protocol';
import {
  errorCode,
  errorInfo,
  failure,
  NO_EPOCH,
  NO_PRODUCER_ID,
  producerId,
  success,
  type ErrorName,
  type Result,
} from '@milena/model';
import type { InitProducerRequest } from '@milena/transactions';
import type { BrokerContext } from '../broker-context';
import type { ApiHandler } from '../api-handler';
import { producerErrorCode } from './producer-errors';

/** InitProducerId never returns TRANSACTION_ABORTABLE, so it needs no mapping. */
const KNOWN_ERRORS = { fencedSince: 4, abortableSince: 0 };

/**
 * InitProducerId: as in Kafka, an idempotent producer always gets a new producer id with epoch 0. A transactional
 * producer gets the next epoch of its transactional id, which fences earlier producers.
 */
export const initProducerIdApi: ApiHandler<typeof initProducerId> = {
  api: initProducerId,
  async handle(request, { broker, apiVersion }) {
    if (request.transactionalId === null) {
      const allocated = await broker.producerIds.next();
      if (!allocated.ok) return failed(errorCode(retriedByOldClients(allocated.error.code)));
      return { throttleTimeMs: 0, errorCode: 0, producerId: allocated.value, producerEpoch: 0 };
    }
    const requested = translated(request, request.transactionalId, broker);
    if (!requested.ok) return failed(errorCode(requested.error.code));
    const { error, producerId: id, producerEpoch } = await broker.transactions.initProducerId(requested.value);
    if (error !== 'NONE') return failed(producerErrorCode(error, apiVersion, KNOWN_ERRORS));
    return { throttleTimeMs: 0, errorCode: 0, producerId: id, producerEpoch };
  },
};

function translated(
  request: RequestOf<typeof initProducerId>,
  transactionalId: string,
  { config }: BrokerContext,
): Result<InitProducerRequest> {
  const { transactionTimeoutMs: timeoutMs, producerId: id, producerEpoch } = request;
  if (transactionalId === '') return failure('INVALID_REQUEST', 'empty transactional id');
  if (timeoutMs <= 0 || timeoutMs > config.server.number('transaction.max.timeout.ms')) {
    return failure(
      'INVALID_TRANSACTION_TIMEOUT',
      `transaction timeout of ${timeoutMs} ms must be positive and at most transaction.max.timeout.ms`,
    );
  }
  if (id < NO_PRODUCER_ID || (id === NO_PRODUCER_ID) !== (producerEpoch === NO_EPOCH)) {
    return failure('INVALID_REQUEST', 'the producer id and the producer epoch must both be set or both be -1');
  }
  const isNew = id === NO_PRODUCER_ID;
  const expected = isNew ? {} : { expected: { producerId: producerId(id), producerEpoch } };
  return success({ transactionalId, timeoutMs, ...expected });
}

/**
 * Maps retriable errors to COORDINATOR_LOAD_IN_PROGRESS. Older clients treat any other error as fatal, even if the
 * controller is only temporarily unavailable.
 */
function retriedByOldClients(error: ErrorName): ErrorName {
  return errorInfo(error).retriable ? 'COORDINATOR_LOAD_IN_PROGRESS' : error;
}

function failed(code: number) {
  return { throttleTimeMs: 0, errorCode: code, producerId: -1, producerEpoch: -1 };
}
