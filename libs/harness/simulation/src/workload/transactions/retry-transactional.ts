import type { ErrorName } from '@milena/model';
import type { KafkaClient } from '../../clients/kafka-client';
import type { Attempt } from './transaction-requests';

/** Errors that mean that the producer cannot continue its transaction. */
const FATAL: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_TXN_STATE',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'PRODUCER_FENCED',
  'TRANSACTION_ABORTABLE',
]);

/** Retries until the request succeeds or fails for good. The error of a deposed coordinator proves nothing. */
export async function retryTransactional<Outcome extends Attempt>(
  client: KafkaClient,
  pauseMs: number,
  send: () => Promise<Outcome | undefined>,
): Promise<Outcome> {
  for (;;) {
    const outcome = await send();
    if (outcome !== undefined && (outcome.error === 'NONE' || (outcome.isCurrent && FATAL.has(outcome.error)))) {
      return outcome;
    }
    await client.pause(pauseMs);
  }
}
