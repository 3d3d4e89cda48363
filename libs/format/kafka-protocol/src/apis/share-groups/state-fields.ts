import { array, int16, int32, int64Clamped, int8, string, uuid, type Fields } from '../../field';

/** Records of a share partition that have the same state (KIP-932). */
export const stateBatches = array('0+', {
  firstOffset: int64Clamped('0+'),
  lastOffset: int64Clamped('0+'),
  deliveryState: int8('0+'),
  deliveryCount: int16('0+'),
});

/** What is asked of the partitions that a group shares. */
export const askedOfPartitions = <F extends Fields>(fields: F) => ({
  groupId: string('0+'),
  topics: array('0+', { topicId: uuid('0+'), partitions: array('0+', { partition: int32('0+'), ...fields }) }),
});

/** What is answered for each of them. */
export const answeredOfPartitions = <F extends Fields>(fields: F) => ({
  results: array('0+', {
    topicId: uuid('0+'),
    partitions: array('0+', {
      partition: int32('0+'),
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+', default: null }),
      ...fields,
    }),
  }),
});
