import type { ConsumerGroupDescription, DescribedConsumer } from '@milena/groups';
import { consumerGroupDescribe, NO_AUTHORIZED_OPERATIONS, type ResponseInputOf } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { errorCode, errorInfo } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { mapInSlices } from '../map-in-slices';
import { namedPartitions } from '../named-partitions';
import { isRebalanceProtocolEnabled } from './group-protocol';

type GroupResponse = ResponseInputOf<typeof consumerGroupDescribe>['groups'][number];

/** Kafka's ids of the member types (KIP-1099). */
const CLASSIC_MEMBER = 0;
const CONSUMER_MEMBER = 1;

/**
 * ConsumerGroupDescribe: the state and members of consumer groups (KIP-848). Duplicate group ids are described once.
 */
export const consumerGroupDescribeApi: ApiHandler<typeof consumerGroupDescribe> = {
  api: consumerGroupDescribe,
  async handle({ groupIds, includeAuthorizedOperations }, context) {
    const { broker, access } = context;
    const image = broker.image();
    const operations = (groupId: string): number =>
      includeAuthorizedOperations ? access.operationBits('GROUP', groupId) : NO_AUTHORIZED_OPERATIONS;
    const isEnabled = isRebalanceProtocolEnabled('consumer', broker);
    const groups = await mapInSlices(context, new Set(groupIds), async (groupId): Promise<GroupResponse> => {
      if (!isEnabled) return failed(groupId, 'UNSUPPORTED_VERSION');
      if (groupId === '') return failed(groupId, 'INVALID_GROUP_ID');
      const described = await broker.groups.describeConsumerGroup(groupId);
      if (described.error !== 'NONE') return failed(groupId, described.error);
      return { ...groupResponse(described, image), authorizedOperations: operations(groupId) };
    });
    return { groups };
  },
};

function failed(groupId: string, error: ConsumerGroupDescription['error']): GroupResponse {
  const nothing = { groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '', members: [] };
  return { errorCode: errorCode(error), errorMessage: errorInfo(error).text, groupId, ...nothing };
}

function groupResponse(group: ConsumerGroupDescription, image: MetadataImage): GroupResponse {
  const { groupId, state, epoch, assignmentEpoch, assignor, members } = group;
  return {
    errorCode: 0,
    groupId,
    groupState: state,
    groupEpoch: epoch,
    assignmentEpoch,
    assignorName: assignor,
    members: members.map((member) => memberResponse(member, image)),
  };
}

function memberResponse(member: DescribedConsumer, image: MetadataImage): GroupResponse['members'][number] {
  return {
    memberId: member.memberId,
    instanceId: member.instanceId ?? null,
    rackId: member.rackId ?? null,
    memberEpoch: member.epoch,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: member.topicNames,
    subscribedTopicRegex: member.topicPattern,
    assignment: { topicPartitions: namedPartitions(member.assigned, image) },
    targetAssignment: { topicPartitions: namedPartitions(member.target, image) },
    memberType: member.classic === undefined ? CONSUMER_MEMBER : CLASSIC_MEMBER,
  };
}
