import type {
  BrokerCommitGroupOffsetsRequest,
  BrokerDeleteGroupOffsetsRequest,
  BrokerDeleteGroupResponse,
  BrokerDescribeGroupResponse,
  BrokerListGroupOffsetsRequest,
  BrokerListGroupOffsetsResponse,
  BrokerListGroupsRequest,
  BrokerListGroupsResponse,
} from '@milena/cluster-protocol';
import type { GroupCoordinators } from '@milena/group-coordinator';
import type { CommitOffsetsResponse } from '@milena/groups';
import { consumerAssignment, consumerSubscription } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import {
  errorInfo,
  failure,
  NO_EPOCH,
  success,
  type ErrorName,
  type Failure,
  type Result,
  type Uuid,
} from '@milena/model';
import { compare } from '@milena/replica-manager';

/** Lists up to `limit` of the groups that this broker coordinates, sorted by group id, starting after `after`. */
export async function listGroups(
  groups: GroupCoordinators,
  { after, limit, states }: BrokerListGroupsRequest,
): Promise<Result<BrokerListGroupsResponse>> {
  const listed = await groups.listGroups({ states, types: [] });
  const behind = listed.groups
    .map((group) => ({ ...group, key: Buffer.from(group.groupId) }))
    .filter(({ key }) => after === '' || Buffer.compare(key, Buffer.from(after)) > 0)
    .sort((left, right) => Buffer.compare(left.key, right.key));
  const page = behind.slice(0, limit).map(({ groupId, protocolType, state }) => ({ groupId, protocolType, state }));
  return success({ error: listed.error, groups: page });
}

/** Describes a classic, consumer or streams group. Returns GROUP_ID_NOT_FOUND if the group does not exist. */
export async function describeGroup(
  groups: GroupCoordinators,
  groupId: string,
  image: () => MetadataImage,
): Promise<Result<BrokerDescribeGroupResponse>> {
  const { error, state, protocolType, protocol, members } = await groups.describeGroup(groupId);
  if (error !== 'NONE') return groupFailure(error, groupId);
  if (state === 'Dead') return describeConsumers(groups, groupId, image);
  return success({ state, protocolType, protocolName: protocol, members });
}

/** Describes a KIP-848 consumer group, encoding subscriptions and assignments in the classic consumer protocol. */
async function describeConsumers(
  groups: GroupCoordinators,
  groupId: string,
  image: () => MetadataImage,
): Promise<Result<BrokerDescribeGroupResponse>> {
  const { error, state, assignor, members } = await groups.describeConsumerGroup(groupId);
  if (error === 'GROUP_ID_NOT_FOUND') return describeStreams(groups, groupId);
  if (error !== 'NONE') return groupFailure(error, groupId);
  const nameOf = (topicId: Uuid): string => image().topicById(topicId)?.name ?? '';
  return success({
    state,
    protocolType: 'consumer',
    protocolName: assignor,
    members: members.map(({ memberId, instanceId, clientId, clientHost, topicNames, assigned }) => ({
      ...{ memberId, clientId, clientHost },
      ...(instanceId === undefined ? {} : { groupInstanceId: instanceId }),
      metadata: consumerSubscription.encode(0, { topics: topicNames }),
      assignment: consumerAssignment.encode(0, {
        assignedPartitions: [...assigned]
          .map(([topicId, partitions]) => ({ topic: nameOf(topicId), partitions: [...partitions] }))
          .filter(({ topic }) => topic !== ''),
      }),
    })),
  });
}

/** Describes a streams group. A member's assignment consists of the input partitions of its active tasks. */
async function describeStreams(
  groups: GroupCoordinators,
  groupId: string,
): Promise<Result<BrokerDescribeGroupResponse>> {
  const { error, state, members } = await groups.describeStreamsGroup(groupId);
  if (error !== 'NONE') return groupFailure(error, groupId);
  return success({
    state,
    protocolType: 'streams',
    protocolName: 'sticky',
    members: members.map(({ memberId, instanceId, clientId, clientHost, reads }) => ({
      ...{ memberId, clientId, clientHost },
      ...(instanceId === undefined ? {} : { groupInstanceId: instanceId }),
      metadata: consumerSubscription.encode(0, { topics: reads.map(({ topic }) => topic) }),
      assignment: consumerAssignment.encode(0, { assignedPartitions: reads }),
    })),
  });
}

export async function deleteGroup(
  groups: GroupCoordinators,
  groupId: string,
): Promise<Result<BrokerDeleteGroupResponse>> {
  const [deleted] = await groups.deleteGroups([groupId]);
  const error = deleted?.error ?? 'UNKNOWN_SERVER_ERROR';
  return error === 'NONE' ? success({}) : groupFailure(error, groupId);
}

/** Lists up to `limit` committed offsets of a group, sorted by topic and partition, starting after `after`. */
export async function listGroupOffsets(
  groups: GroupCoordinators,
  { groupId, after, limit }: BrokerListGroupOffsetsRequest,
  image: () => MetadataImage,
): Promise<Result<BrokerListGroupOffsetsResponse>> {
  // Describe first: an offset fetch does not distinguish an unknown group from a group without offsets.
  const described = await describeGroup(groups, groupId, image);
  if (!described.ok) return described;
  const { error, topics } = await groups.fetchOffsets({ groupId });
  if (error !== 'NONE') return groupFailure(error, groupId);
  const offsets = topics
    .flatMap(({ topic, partitions }) =>
      partitions.map((committed) => ({ ...committed, topicPartition: { topic, partition: committed.partition } })),
    )
    .filter((each) => each.error === 'NONE' && each.offset >= 0)
    .filter(({ topicPartition }) => after === undefined || compare(topicPartition, after) > 0)
    .sort((left, right) => compare(left.topicPartition, right.topicPartition))
    .slice(0, limit);
  return success({
    offsets: offsets.map(({ topicPartition, offset, leaderEpoch, metadata }) => ({
      topicPartition,
      offset,
      leaderEpoch,
      metadata,
    })),
  });
}

/** Commits offsets without being a group member, as Kafka's admin client does. The group must be empty. */
export async function commitGroupOffsets(
  groups: GroupCoordinators,
  { groupId, topic, offsets }: BrokerCommitGroupOffsetsRequest,
): Promise<Result<object>> {
  const partitions = offsets.map((each) => ({ ...each, leaderEpoch: NO_EPOCH, metadata: '' }));
  const { topics } = await groups.commitOffsets({
    groupId,
    generationId: -1,
    memberId: '',
    topics: [{ topic, partitions }],
  });
  const error = firstError(topics);
  return error === undefined
    ? success({})
    : groupFailure(error === 'UNKNOWN_MEMBER_ID' ? 'NON_EMPTY_GROUP' : error, groupId);
}

/** Deletes a group's committed offsets for a topic to which no member is subscribed. */
export async function deleteGroupOffsets(
  groups: GroupCoordinators,
  { groupId, topic, partitions }: BrokerDeleteGroupOffsetsRequest,
): Promise<Result<object>> {
  const deleted = await groups.deleteOffsets({ groupId, topics: [{ topic, partitions }] });
  const error = deleted.error === 'NONE' ? firstError(deleted.topics) : deleted.error;
  return error === undefined ? success({}) : groupFailure(error, groupId);
}

function firstError(topics: CommitOffsetsResponse['topics']): ErrorName | undefined {
  return topics.flatMap(({ partitions }) => partitions).find(({ error }) => error !== 'NONE')?.error;
}

function groupFailure(error: ErrorName, groupId: string): { readonly ok: false; readonly error: Failure } {
  return failure(error, `group '${groupId}': ${errorInfo(error).text}`);
}
