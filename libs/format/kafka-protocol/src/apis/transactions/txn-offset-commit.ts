import { defineApi } from '../../api';
import { array, int16, int32, int64Clamped, int64Exact, string, uuid } from '../../field';

/**
 * TxnOffsetCommit (28): commits a group's offsets as part of a transaction (KIP-98). v2 leader epoch; v3 flexible,
 * group membership (KIP-447); v4 TRANSACTION_ABORTABLE; v5 adds the group to the transaction implicitly (KIP-890); v6
 * topic ids (KIP-1319).
 */
export const txnOffsetCommit = defineApi({
  key: 28,
  name: 'TxnOffsetCommit',
  versions: { min: 0, max: 6 },
  flexibleSince: 3,
  request: {
    transactionalId: string('0+'),
    groupId: string('0+'),
    producerId: int64Clamped('0+'),
    producerEpoch: int16('0+'),
    generationIdOrMemberEpoch: int32('3+', { default: -1 }),
    memberId: string('3+'),
    groupInstanceId: string('3+', { nullable: '3+', default: null }),
    topics: array('0+', {
      name: string('0-5'),
      topicId: uuid('6+'),
      partitions: array('0+', {
        partitionIndex: int32('0+'),
        committedOffset: int64Exact('0+'),
        committedLeaderEpoch: int32('2+', { default: -1 }),
        committedMetadata: string('0+', { nullable: '0+' }),
      }),
    }),
  },
  response: {
    throttleTimeMs: int32('0+'),
    topics: array('0+', {
      name: string('0-5'),
      topicId: uuid('6+'),
      partitions: array('0+', { partitionIndex: int32('0+'), errorCode: int16('0+') }),
    }),
  },
});
