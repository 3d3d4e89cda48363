import { defineApi } from '../../api';
import { array, int16, int32, int64, int64Clamped, int64ClampedList, string, stringList } from '../../field';

/**
 * ListTransactions (66): lists the transactional ids that a broker coordinates (KIP-664). v1 filter by duration
 * (KIP-994); v2 filter by id pattern (KIP-1152).
 */
export const listTransactions = defineApi({
  key: 66,
  name: 'ListTransactions',
  versions: { min: 0, max: 2 },
  flexibleSince: 0,
  request: {
    stateFilters: stringList('0+'),
    producerIdFilters: int64ClampedList('0+'),
    durationFilter: int64Clamped('1+', { default: -1 }),
    transactionalIdPattern: string('2+', { nullable: '2+', default: null }),
  },
  response: {
    throttleTimeMs: int32('0+'),
    errorCode: int16('0+'),
    unknownStateFilters: stringList('0+'),
    transactionStates: array('0+', {
      transactionalId: string('0+'),
      producerId: int64('0+'),
      transactionState: string('0+'),
    }),
  },
});
