import { defineApi } from '../../api';
import { array, bool, int16, int32, string, uuid } from '../../field';
import { acknowledgementBatches, currentLeader, leaderEndpoints } from './acknowledgement-fields';

/**
 * ShareAcknowledge (79): a share group member acknowledges records that it acquired (KIP-932). v0 was never released;
 * v2 acquisition lock renewal (KIP-1222).
 */
export const shareAcknowledge = defineApi({
  key: 79,
  name: 'ShareAcknowledge',
  versions: { min: 1, max: 2 },
  flexibleSince: 0,
  request: {
    groupId: string('0+', { nullable: '0+', default: null }),
    memberId: string('0+', { nullable: '0+' }),
    shareSessionEpoch: int32('0+'),
    isRenewAck: bool('2+', { default: false }),
    topics: array('0+', {
      topicId: uuid('0+'),
      partitions: array('0+', { partitionIndex: int32('0+'), acknowledgementBatches }),
    }),
  },
  response: {
    throttleTimeMs: int32('0+', { default: 0 }),
    errorCode: int16('0+', { default: 0 }),
    errorMessage: string('0+', { nullable: '0+', default: null }),
    acquisitionLockTimeoutMs: int32('2+', { default: 0 }),
    responses: array('0+', {
      topicId: uuid('0+'),
      partitions: array('0+', {
        partitionIndex: int32('0+'),
        errorCode: int16('0+'),
        errorMessage: string('0+', { nullable: '0+', default: null }),
        currentLeader,
      }),
    }),
    nodeEndpoints: leaderEndpoints,
  },
});
