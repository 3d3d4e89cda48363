import { defineApi } from '../../api';
import { array, int16, int32, int32List, int64, string, stringList } from '../../field';

/** DescribeTransactions (65): returns the transaction coordinator's state for transactional ids (KIP-664). */
export const describeTransactions = defineApi({
  key: 65,
  name: 'DescribeTransactions',
  versions: { min: 0, max: 0 },
  flexibleSince: 0,
  request: { transactionalIds: stringList('0+') },
  response: {
    throttleTimeMs: int32('0+'),
    transactionStates: array('0+', {
      errorCode: int16('0+'),
      transactionalId: string('0+'),
      transactionState: string('0+'),
      transactionTimeoutMs: int32('0+'),
      transactionStartTimeMs: int64('0+'),
      producerId: int64('0+'),
      producerEpoch: int16('0+'),
      topics: array('0+', { topic: string('0+'), partitions: int32List('0+') }),
    }),
  },
});
