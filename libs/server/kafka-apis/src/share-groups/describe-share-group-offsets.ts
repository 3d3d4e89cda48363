import type { NamedPartitions } from '@milena/group-metadata';
import { describeShareGroupOffsets, type RequestOf } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { ZERO_UUID } from '@milena/model';

import type { ApiHandler, RequestContext } from '../api-handler';
import { areShareGroupsEnabled } from './are-share-groups-enabled';
import { errorWithText } from './share-session-request';
import { mapInSlices } from '../map-in-slices';

type Group = RequestOf<typeof describeShareGroupOffsets>['groups'][number];

const NOT_BEGUN = { startOffset: -1, leaderEpoch: 0, lag: -1 };

/**
 * DescribeShareGroupOffsets: the start offsets and lag of share groups, for all their topics if none are listed.
 * Duplicate group ids are described once.
 */
export const describeShareGroupOffsetsApi: ApiHandler<typeof describeShareGroupOffsets> = {
  api: describeShareGroupOffsets,
  async handle({ groups }, context) {
    const distinct = new Map(groups.map((group) => [group.groupId, group]));
    return { groups: await mapInSlices(context, distinct.values(), (group) => describeGroup(group, context)) };
  },
};

async function describeGroup({ groupId, topics }: Group, context: RequestContext) {
  const { broker } = context;
  const failed = (error: Parameters<typeof errorWithText>[0]) => ({ groupId, topics: [], ...errorWithText(error) });
  if (!areShareGroupsEnabled(broker)) return failed('UNSUPPORTED_VERSION');
  const { error, states } = await broker.groups.describeShareGroup(groupId);
  if (error !== 'NONE' && error !== 'GROUP_ID_NOT_FOUND') return failed(error);
  const requested = topics ?? allOf(states.initialized);
  const image = broker.image();
  const described = await mapInSlices(context, requested, async ({ topicName, partitions }) => {
    const topicId = topicIdOf(image, topicName);
    const offsets = await mapInSlices(context, partitions, async (partition) => {
      const isPersisted = states.initialized.get(topicId)?.partitions.has(partition) === true;
      const offset = isPersisted ? await broker.shares.offsets.describe({ groupId, topicId, partition }) : undefined;
      const where = offset?.ok === true ? offset.value : NOT_BEGUN;
      return {
        partitionIndex: partition,
        ...where,
        ...errorWithText(offset?.ok === false ? offset.error.code : 'NONE'),
      };
    });
    return { topicName, topicId, partitions: offsets };
  });
  return { groupId, topics: described, ...errorWithText('NONE') };
}

function allOf(initialized: NamedPartitions) {
  return [...initialized.values()].map(({ name, partitions }) => ({
    topicName: name,
    partitions: [...partitions].sort((left, right) => left - right),
  }));
}

/** The id of a topic; the zero UUID if it does not exist. */
export function topicIdOf(image: MetadataImage, name: string) {
  return image.topicByName(name)?.id ?? ZERO_UUID;
}
