import { deleteShareGroupOffsets } from '@milena/kafka-protocol';
import { ZERO_UUID } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { topicIdOf } from './describe-share-group-offsets';
import { isSharingOn, SHARING_IS_OFF } from './is-sharing-on';
import { errorWithText } from './sharer-request';

/** DeleteShareGroupOffsets: deletes an empty share group's offsets for the given topics. */
export const deleteShareGroupOffsetsApi: ApiHandler<typeof deleteShareGroupOffsets> = {
  api: deleteShareGroupOffsets,
  async handle({ groupId, topics }, { broker }) {
    if (!isSharingOn(broker)) return { ...SHARING_IS_OFF, responses: [] };
    const image = broker.image();
    const named = topics.map(({ topicName }) => ({ topicName, topicId: topicIdOf(image, topicName) }));
    const known = named.filter(({ topicId }) => topicId !== ZERO_UUID);
    const error = await broker.shares.offsets.forget(groupId, new Set(known.map(({ topicId }) => topicId)));
    if (error !== 'NONE') return { ...errorWithText(error), responses: [] };
    return {
      ...errorWithText('NONE'),
      responses: named.map((topic) => ({
        ...topic,
        ...errorWithText(topic.topicId === ZERO_UUID ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'NONE'),
      })),
    };
  },
};
