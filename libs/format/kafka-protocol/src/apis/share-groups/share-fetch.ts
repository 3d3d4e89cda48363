import { defineApi } from '../../api';
import { array, bool, int16, int32, int32List, int8, records, string, uuid } from '../../field';
import { acknowledgementBatches, currentLeader, leaderEndpoints, offsetRange } from './acknowledgement-fields';

/**
 * ShareFetch (78): a share group member acquires records and acknowledges earlier ones (KIP-932). v0 was never
 * released; v2 a strict record limit (KIP-1206) and acquisition lock renewal (KIP-1222).
 */
export const shareFetch = defineApi({
  key: 78,
  name: 'ShareFetch',
  versions: { min: 1, max: 2 },
  flexibleSince: 0,
  request: {
    groupId: string('0+', { nullable: '0+', default: null }),
    memberId: string('0+', { nullable: '0+' }),
    shareSessionEpoch: int32('0+'),
    maxWaitMs: int32('0+'),
    minBytes: int32('0+'),
    maxBytes: int32('0+', { default: 0x7fffffff }),
    maxRecords: int32('1+'),
    batchSize: int32('1+'),
    shareAcquireMode: int8('2+', { default: 0 }),
    isRenewAck: bool('2+', { default: false }),
    topics: array('0+', {
      topicId: uuid('0+'),
      partitions: array('0+', { partitionIndex: int32('0+'), acknowledgementBatches }),
    }),
    forgottenTopicsData: array('0+', { topicId: uuid('0+'), partitions: int32List('0+') }),
  },
  response: {
    throttleTimeMs: int32('0+', { default: 0 }),
    errorCode: int16('0+', { default: 0 }),
    errorMessage: string('0+', { nullable: '0+', default: null }),
    acquisitionLockTimeoutMs: int32('1+', { default: 0 }),
    responses: array('0+', {
      topicId: uuid('0+'),
      partitions: array('0+', {
        partitionIndex: int32('0+'),
        errorCode: int16('0+'),
        errorMessage: string('0+', { nullable: '0+', default: null }),
        acknowledgeErrorCode: int16('0+'),
        acknowledgeErrorMessage: string('0+', { nullable: '0+', default: null }),
        currentLeader,
        records: records('0+', { nullable: '0+' }),
        acquiredRecords: array('0+', { ...offsetRange, deliveryCount: int16('0+') }),
      }),
    }),
    nodeEndpoints: leaderEndpoints,
  },
});
