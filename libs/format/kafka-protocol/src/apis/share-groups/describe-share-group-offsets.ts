import { defineApi } from '../../api';
import { array, int16, int32, int32List, int64, string, uuid } from '../../field';

/**
 * DescribeShareGroupOffsets (90): returns the share-partition start offsets of share groups (KIP-932). v1 lag
 * (KIP-1226).
 */
export const describeShareGroupOffsets = defineApi({
  key: 90,
  name: 'DescribeShareGroupOffsets',
  versions: { min: 0, max: 1 },
  flexibleSince: 0,
  request: {
    groups: array('0+', {
      groupId: string('0+'),
      topics: array('0+', { topicName: string('0+'), partitions: int32List('0+') }, { nullable: '0+' }),
    }),
  },
  response: {
    throttleTimeMs: int32('0+', { default: 0 }),
    groups: array('0+', {
      groupId: string('0+'),
      topics: array('0+', {
        topicName: string('0+'),
        topicId: uuid('0+'),
        partitions: array('0+', {
          partitionIndex: int32('0+'),
          startOffset: int64('0+'),
          leaderEpoch: int32('0+'),
          lag: int64('1+', { default: -1 }),
          errorCode: int16('0+'),
          errorMessage: string('0+', { nullable: '0+', default: null }),
        }),
      }),
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+', default: null }),
    }),
  },
});
