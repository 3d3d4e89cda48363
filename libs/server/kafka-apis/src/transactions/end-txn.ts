import { endTxn } from '@milena/kafka-protocol';
import { errorCode, producerId } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { producerErrorCode } from './producer-errors';

const KNOWN_ERRORS = { fencedSince: 2, abortableSince: 4 };
/** First version in which the producer epoch is bumped after every transaction (KIP-890, transaction.version 2). */
const EPOCHS_SINCE = 5;

/**
 * EndTxn: commits or aborts a transaction. Responds once the decision is committed to the transaction log; the markers
 * are written afterwards.
 */
export const endTxnApi: ApiHandler<typeof endTxn> = {
  api: endTxn,
  async handle({ transactionalId, committed, ...producer }, { broker, apiVersion }) {
    if (transactionalId === '' || producer.producerId < 0)
      return { throttleTimeMs: 0, errorCode: errorCode('INVALID_REQUEST') };
    const ended = await broker.transactions.endTransaction({
      transactionalId,
      producerId: producerId(producer.producerId),
      producerEpoch: producer.producerEpoch,
      outcome: committed ? 'commit' : 'abort',
      version: apiVersion >= EPOCHS_SINCE ? 2 : 0,
    });
    return {
      throttleTimeMs: 0,
      errorCode: producerErrorCode(ended.error, apiVersion, KNOWN_ERRORS),
      producerId: ended.producerId,
      producerEpoch: ended.producerEpoch,
    };
  },
};
