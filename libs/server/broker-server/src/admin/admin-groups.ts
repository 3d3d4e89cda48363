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

/** Lists groups coordinated here by id, behind the one that was named. */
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

/** Describes a group; GROUP_ID_NOT_FOUND when nobody knows it. */
export async function describeGroup(
  groups: GroupCoordinators,
  groupId: string,
  image: () => MetadataImage,
): Promise<Result<BrokerDescribeGroupResponse>> {
  const { error, state, protocolType, protocol, members } = await groups.describeGroup(groupId);
  if (error !== 'NONE') return refusal(error, groupId);
  if (state === 'Dead') return describeConsumers(groups, groupId, image);
  return success({ state, protocolType, protocolName: protocol, members });
}

/** A group of the KIP-848 protocol, with what its members read and have in the bytes of classic ones. */
async function describeConsumers(
  groups: GroupCoordinators,
  groupId: string,
  image: () => MetadataImage,
): Promise<Result<BrokerDescribeGroupResponse>> {
  const { error, state, assignor, members } = await groups.describeConsumerGroup(groupId);
  if (error === 'GROUP_ID_NOT_FOUND') return describeStreams(groups, groupId);
  if (error !== 'NONE') return refusal(error, groupId);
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

/** A group of Kafka Streams: its members read what their active tasks read. */
async function describeStreams(
  groups: GroupCoordinators,
  groupId: string,
): Promise<Result<BrokerDescribeGroupResponse>> {
  const { error, state, members } = await groups.describeStreamsGroup(groupId);
  if (error !== 'NONE') return refusal(error, groupId);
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

/** Deletes a group without members. */
export async function deleteGroup(
  groups: GroupCoordinators,
  groupId: string,
): Promise<Result<BrokerDeleteGroupResponse>> {
  const [deleted] = await groups.deleteGroups([groupId]);
  const error = deleted?.error ?? 'UNKNOWN_SERVER_ERROR';
  return error === 'NONE' ? success({}) : refusal(error, groupId);
}

/** Lists what a group committed by topic and partition, behind the one that was named. */
export async function listGroupOffsets(
  groups: GroupCoordinators,
  { groupId, after, limit }: BrokerListGroupOffsetsRequest,
  image: () => MetadataImage,
): Promise<Result<BrokerListGroupOffsetsResponse>> {
  // A group that nobody knows has committed nothing, which administrators want to be told apart.
  const described = await describeGroup(groups, groupId, image);
  if (!described.ok) return described;
  const { error, topics } = await groups.fetchOffsets({ groupId });
  if (error !== 'NONE') return refusal(error, groupId);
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

/** Commits offsets as Kafka's administrators do, without being a member. */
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
    : refusal(error === 'UNKNOWN_MEMBER_ID' ? 'NON_EMPTY_GROUP' : error, groupId);
}

/** Forgets offsets in a topic that no member reads. */
export async function deleteGroupOffsets(
  groups: GroupCoordinators,
  { groupId, topic, partitions }: BrokerDeleteGroupOffsetsRequest,
): Promise<Result<object>> {
  const deleted = await groups.deleteOffsets({ groupId, topics: [{ topic, partitions }] });
  const error = deleted.error === 'NONE' ? firstError(deleted.topics) : deleted.error;
  return error === undefined ? success({}) : refusal(error, groupId);
}

function firstError(topics: CommitOffsetsResponse['topics']): ErrorName | undefined {
  return topics.flatMap(({ partitions }) => partitions).find(({ error }) => error !== 'NONE')?.error;
}

function refusal(error: ErrorName, groupId: string): { readonly ok: false; readonly error: Failure } {
  return failure(error, `group '${groupId}': ${errorInfo(error).text}`);
}
