import { array, int16, int32, int64Clamped, int8, string, uuid, type Fields } from '../../field';

/** Offset ranges of a share partition whose records have the same delivery state and count (KIP-932). */
export const stateBatches = array('0+', {
  firstOffset: int64Clamped('0+'),
  lastOffset: int64Clamped('0+'),
  deliveryState: int8('0+'),
  deliveryCount: int16('0+'),
});

/** Builds the fields of a share group state request, with `fields` added to each partition. */
export const shareStateRequestFields = <F extends Fields>(fields: F) => ({
  groupId: string('0+'),
  topics: array('0+', { topicId: uuid('0+'), partitions: array('0+', { partition: int32('0+'), ...fields }) }),
});

/** Builds the fields of a share group state response, with `fields` added to each partition. */
export const shareStateResponseFields = <F extends Fields>(fields: F) => ({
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
