import { listTransactions } from '@milena/kafka-protocol';
import { errorCode, success } from '@milena/model';
import { patternProblem } from '@milena/patterns';
import { TRANSACTION_STATUSES, transactionFilter } from '@milena/transactions';
import type { ApiHandler } from '../api-handler';
import { matchingIds } from './matching-ids';

/** States that are valid in a filter, because Kafka has them, but that never occur here. */
const NEVER_SEEN: readonly string[] = ['Dead', 'PrepareEpochFence'];

/** ListTransactions: lists the transactional ids that this broker coordinates and that match the filters. */
export const listTransactionsApi: ApiHandler<typeof listTransactions> = {
  api: listTransactions,
  async handle(request, { broker, access }) {
    const { error, transactions } = broker.transactions.list();
    const { clock, timers } = broker.platform;
    const known: readonly string[] = [...TRANSACTION_STATUSES, ...NEVER_SEEN];
    const pattern = request.transactionalIdPattern ?? '';
    const response = {
      throttleTimeMs: 0,
      errorCode: errorCode(error),
      unknownStateFilters: request.stateFilters.filter((state) => !known.includes(state)),
      transactionStates: [],
    };
    if (error !== 'NONE') return response;
    if (patternProblem(pattern) !== undefined) {
      return { ...response, errorCode: errorCode('INVALID_REGULAR_EXPRESSION') };
    }
    const { stateFilters: statuses, producerIdFilters: producerIds, durationFilter: durationMs } = request;
    const isWanted = transactionFilter({ statuses, producerIds, durationMs }, clock.wallMs());
    // ACLs come first, so that a client cannot have its pattern matched against ids that it may not describe.
    const wanted = transactions.filter(
      ({ transactionalId, transaction }) =>
        isWanted(transaction) && access.may('DESCRIBE', 'TRANSACTIONAL_ID', transactionalId),
    );
    const matching = pattern === '' ? success(wanted) : await matchingIds(wanted, pattern, timers);
    if (!matching.ok) return { ...response, errorCode: errorCode(matching.error.code) };
    return {
      ...response,
      transactionStates: matching.value.map(({ transactionalId, transaction: { producerId, status } }) => {
        return { transactionalId, producerId, transactionState: status };
      }),
    };
  },
};
