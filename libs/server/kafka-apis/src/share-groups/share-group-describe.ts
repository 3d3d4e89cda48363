import { missingShareGroup, type ShareGroupDescription } from '@milena/groups';
import { NO_AUTHORIZED_OPERATIONS, shareGroupDescribe, type ResponseInputOf } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { errorCode, errorInfo } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { namedPartitions } from '../named-partitions';
import { areShareGroupsEnabled } from './are-share-groups-enabled';
import { mapInSlices } from '../map-in-slices';

type GroupResponse = ResponseInputOf<typeof shareGroupDescribe>['groups'][number];

/** The only assignor for share groups. */
const ASSIGNOR = 'simple';

/** ShareGroupDescribe: the state and members of share groups. Duplicate group ids are described once. */
export const shareGroupDescribeApi: ApiHandler<typeof shareGroupDescribe> = {
  api: shareGroupDescribe,
  async handle({ groupIds, includeAuthorizedOperations }, context) {
    const { broker, access } = context;
    const image = broker.image();
    const operations = (groupId: string): number =>
      includeAuthorizedOperations ? access.operationBits('GROUP', groupId) : NO_AUTHORIZED_OPERATIONS;
    const groups = await mapInSlices(context, new Set(groupIds), async (groupId) => {
      const described = !areShareGroupsEnabled(broker)
        ? missingShareGroup(groupId, 'UNSUPPORTED_VERSION')
        : groupId === ''
          ? missingShareGroup(groupId, 'INVALID_GROUP_ID')
          : await broker.groups.describeShareGroup(groupId);
      return { ...groupResponse(described, image), authorizedOperations: operations(groupId) };
    });
    return { groups };
  },
};

function groupResponse(
  { error, groupId, state, epoch, assignmentEpoch, members }: ShareGroupDescription,
  image: MetadataImage,
): GroupResponse {
  const isThere = error === 'NONE';
  return {
    errorCode: errorCode(error),
    errorMessage: isThere ? null : errorInfo(error).text,
    groupId,
    groupState: isThere ? state : '',
    groupEpoch: epoch,
    assignmentEpoch,
    assignorName: isThere ? ASSIGNOR : '',
    members: members.map(({ assigned, rackId, topicNames, epoch: memberEpoch, ...member }) => ({
      ...member,
      rackId: rackId ?? null,
      memberEpoch,
      subscribedTopicNames: topicNames,
      assignment: { topicPartitions: namedPartitions(assigned, image) },
    })),
  };
}
