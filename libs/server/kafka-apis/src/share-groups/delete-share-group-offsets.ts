import { deleteShareGroupOffsets } from '@milena/kafka-protocol';
import { ZERO_UUID } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { topicIdOf } from './describe-share-group-offsets';
import { areShareGroupsEnabled, SHARE_GROUPS_DISABLED } from './are-share-groups-enabled';
import { errorWithText } from './share-session-request';

/** DeleteShareGroupOffsets: deletes an empty share group's offsets for the given topics. */
export const deleteShareGroupOffsetsApi: ApiHandler<typeof deleteShareGroupOffsets> = {
  api: deleteShareGroupOffsets,
  async handle({ groupId, topics }, { broker }) {
    if (!areShareGroupsEnabled(broker)) return { ...SHARE_GROUPS_DISABLED, responses: [] };
    if (groupId === '') return { ...errorWithText('INVALID_GROUP_ID'), responses: [] };
    const image = broker.image();
    const named = topics.map(({ topicName }) => ({ topicName, topicId: topicIdOf(image, topicName) }));
    const known = named.filter(({ topicId }) => topicId !== ZERO_UUID);
    const error = await broker.shares.offsets.deleteOffsets(groupId, new Set(known.map(({ topicId }) => topicId)));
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
