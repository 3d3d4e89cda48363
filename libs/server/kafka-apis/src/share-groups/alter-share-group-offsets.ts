import { alterShareGroupOffsets } from '@milena/kafka-protocol';
import { isOffsetInRange } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { requestedPartition } from '../requested-topic';
import { topicIdOf } from './describe-share-group-offsets';
import { areShareGroupsEnabled, SHARE_GROUPS_DISABLED } from './are-share-groups-enabled';
import { errorWithText } from './share-session-request';

/** AlterShareGroupOffsets: sets the start offsets of an empty share group. Creates the group if it does not exist. */
export const alterShareGroupOffsetsApi: ApiHandler<typeof alterShareGroupOffsets> = {
  api: alterShareGroupOffsets,
  async handle({ groupId, topics }, { broker }) {
    if (!areShareGroupsEnabled(broker)) return { ...SHARE_GROUPS_DISABLED, responses: [] };
    if (groupId === '') return { ...errorWithText('INVALID_GROUP_ID'), responses: [] };
    const image = broker.image();
    const errorOf = (name: string, wanted: { readonly partitionIndex: number; readonly startOffset: number }) => {
      const found = requestedPartition(image, { name }, wanted.partitionIndex);
      if (!found.ok) return found.error.code;
      return isOffsetInRange(wanted.startOffset) ? 'NONE' : 'OFFSET_OUT_OF_RANGE';
    };
    const offsets = topics.flatMap(({ topicName, partitions }) =>
      partitions
        .filter((wanted) => errorOf(topicName, wanted) === 'NONE')
        .map(({ partitionIndex: partition, startOffset }) => {
          return { groupId, topicId: topicIdOf(image, topicName), partition, startOffset };
        }),
    );
    const error = await broker.shares.offsets.alter(groupId, offsets);
    if (error !== 'NONE') return { ...errorWithText(error), responses: [] };
    return {
      ...errorWithText('NONE'),
      responses: topics.map(({ topicName, partitions }) => ({
        topicName,
        topicId: topicIdOf(image, topicName),
        partitions: partitions.map((wanted) => ({
          partitionIndex: wanted.partitionIndex,
          ...errorWithText(errorOf(topicName, wanted)),
        })),
      })),
    };
  },
};
