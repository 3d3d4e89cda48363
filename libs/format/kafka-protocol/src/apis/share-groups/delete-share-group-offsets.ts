import { defineApi } from '../../api';
import { array, int16, int32, string, uuid } from '../../field';

/** DeleteShareGroupOffsets (92): deletes the offsets of an empty share group for the given topics (KIP-932). */
export const deleteShareGroupOffsets = defineApi({
  key: 92,
  name: 'DeleteShareGroupOffsets',
  versions: { min: 0, max: 0 },
  flexibleSince: 0,
  request: { groupId: string('0+'), topics: array('0+', { topicName: string('0+') }) },
  response: {
    throttleTimeMs: int32('0+', { default: 0 }),
    errorCode: int16('0+'),
    errorMessage: string('0+', { nullable: '0+', default: null }),
    responses: array('0+', {
      topicName: string('0+'),
      topicId: uuid('0+'),
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+', default: null }),
    }),
  },
});
