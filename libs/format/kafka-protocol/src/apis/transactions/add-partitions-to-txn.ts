import { defineApi } from '../../api';
import { array, bool, int16, int32, int32List, int64Clamped, string } from '../../field';

const topics = { name: string('0+'), partitions: int32List('0+') };
const topicResults = {
  name: string('0+'),
  resultsByPartition: array('0+', { partitionIndex: int32('0+'), partitionErrorCode: int16('0+') }),
};

/**
 * AddPartitionsToTxn (24): adds partitions to a transaction before it writes to them (KIP-98). v2 PRODUCER_FENCED
 * (KIP-588); v3 flexible; v4 multiple transactions and verify-only, for brokers; v5 TRANSACTION_ABORTABLE (KIP-890).
 */
export const addPartitionsToTxn = defineApi({
  key: 24,
  name: 'AddPartitionsToTxn',
  versions: { min: 0, max: 5 },
  flexibleSince: 3,
  request: {
    transactions: array('4+', {
      transactionalId: string('4+'),
      producerId: int64Clamped('4+'),
      producerEpoch: int16('4+'),
      verifyOnly: bool('4+'),
      topics: array('4+', topics),
    }),
    v3AndBelowTransactionalId: string('0-3'),
    v3AndBelowProducerId: int64Clamped('0-3'),
    v3AndBelowProducerEpoch: int16('0-3'),
    v3AndBelowTopics: array('0-3', topics),
  },
  response: {
    throttleTimeMs: int32('0+'),
    errorCode: int16('4+'),
    resultsByTransaction: array('4+', { transactionalId: string('4+'), topicResults: array('4+', topicResults) }),
    resultsByTopicV3AndBelow: array('0-3', topicResults),
  },
});
