import { outcomeToWire, type Plain } from '@milena/cluster-protocol';
import type { GroupCoordinators } from '@milena/group-coordinator';
import type { CommitOffsetsResponse } from '@milena/groups';
import type { BrokerContext } from '@milena/kafka-apis';
import { consumerAssignment, consumerSubscription } from '@milena/kafka-protocol';
import {
  compareTopicPartitions,
  errorCode,
  NO_EPOCH,
  success,
  uncommittedPartitions,
  type ErrorName,
  type Result,
} from '@milena/model';
import type {
  BatchGetGroupOffsetsResponse,
  CommitGroupOffsetsRequest,
  DeleteGroupOffsetsRequest,
  DescribeGroupResponse,
  GroupOffset,
  ListGroupOffsetsRequest,
  ListGroupOffsetsResponse,
  ListGroupsRequest,
  ListGroupsResponse,
  OffsetsOfGroup,
} from '@milena/proto/broker/broker_admin';
import {
  alterShareOffsets,
  deleteShareOffsets,
  encodeAssignment,
  listShareOffsets,
  shareGroupResponse,
} from './admin-share-groups';
import { groupFailure } from './group-failure';

/** A batch of offsets ends with the first group that reaches one of these limits. */
const BATCH = { offsetsMax: 10_000, durationMs: 500 };
const UNCOMMITTED = { offset: 0, leaderEpoch: NO_EPOCH, metadata: '', isUncommitted: true };

type Broker = Pick<BrokerContext, 'groups' | 'image' | 'shares'>;

/** Lists up to `limit` of the groups that this broker coordinates, sorted by group id, starting after `after`. */
export async function listGroups(
  groups: GroupCoordinators,
  { after, limit, states }: Plain<ListGroupsRequest>,
): Promise<Result<Plain<ListGroupsResponse>>> {
  const listed = await groups.listGroups({ states, types: [] });
  const behind = listed.groups
    .map((group) => ({ ...group, key: Buffer.from(group.groupId) }))
    .filter(({ key }) => after === '' || Buffer.compare(key, Buffer.from(after)) > 0)
    .sort((left, right) => Buffer.compare(left.key, right.key));
  const page = behind.slice(0, limit).map(({ key: _key, ...group }) => group);
  return success({ errorCode: errorCode(listed.error), groups: page, totalCount: listed.groups.length });
}

/** Describes a group of any type. Returns GROUP_ID_NOT_FOUND if the group does not exist. */
export async function describeGroup(broker: Broker, groupId: string): Promise<Result<Plain<DescribeGroupResponse>>> {
  const { error, state, protocolType, protocol, members } = await broker.groups.describeGroup(groupId);
  if (error !== 'NONE') return groupFailure(error, groupId);
  if (state === 'Dead') return describeConsumers(broker, groupId);
  return success({ state, type: 'classic', protocolType, protocolName: protocol, members });
}

/** Describes a KIP-848 consumer group, encoding subscriptions and assignments in the classic consumer protocol. */
async function describeConsumers(broker: Broker, groupId: string): Promise<Result<Plain<DescribeGroupResponse>>> {
  const { groups, image } = broker;
  const { error, state, assignor, members } = await groups.describeConsumerGroup(groupId);
  if (error === 'GROUP_ID_NOT_FOUND') {
    const share = await groups.describeShareGroup(groupId);
    return share.error === 'NONE' ? success(shareGroupResponse(broker, share)) : describeStreams(groups, groupId);
  }
  if (error !== 'NONE') return groupFailure(error, groupId);
  return success({
    state,
    type: 'consumer',
    protocolType: 'consumer',
    protocolName: assignor,
    members: members.map(({ memberId, instanceId, clientId, clientHost, topicNames, assigned }) => ({
      memberId,
      clientId,
      clientHost,
      ...(instanceId === undefined ? {} : { groupInstanceId: instanceId }),
      metadata: consumerSubscription.encode(0, { topics: topicNames }),
      assignment: encodeAssignment(assigned, image),
    })),
  });
}

/** Describes a streams group. A member's assignment consists of the input partitions of its active tasks. */
async function describeStreams(
  groups: GroupCoordinators,
  groupId: string,
): Promise<Result<Plain<DescribeGroupResponse>>> {
  const { error, state, members } = await groups.describeStreamsGroup(groupId);
  if (error !== 'NONE') return groupFailure(error, groupId);
  return success({
    state,
    type: 'streams',
    protocolType: 'streams',
    protocolName: 'sticky',
    members: members.map(({ memberId, instanceId, clientId, clientHost, reads }) => ({
      memberId,
      clientId,
      clientHost,
      ...(instanceId === undefined ? {} : { groupInstanceId: instanceId }),
      metadata: consumerSubscription.encode(0, { topics: reads.map(({ topic }) => topic) }),
      assignment: consumerAssignment.encode(0, { assignedPartitions: reads }),
    })),
  });
}

/** Deletes a group without members, with its offsets or its share state. */
export async function deleteGroup({ shares }: Broker, groupId: string): Promise<Result<object>> {
  const [deleted] = await shares.groups.deleteGroups([groupId]);
  const error = deleted?.error ?? 'UNKNOWN_SERVER_ERROR';
  return error === 'NONE' ? success({}) : groupFailure(error, groupId);
}

/** Lists up to `limit` offsets of a group of any type, sorted by topic and partition, starting after `after`. */
export async function listGroupOffsets(
  broker: Broker,
  request: Plain<ListGroupOffsetsRequest>,
): Promise<Result<Plain<ListGroupOffsetsResponse>>> {
  // Describe first: an offset fetch does not distinguish an unknown group from a group without offsets.
  const described = await describeGroup(broker, request.groupId);
  if (!described.ok) return described;
  return offsetsOf(broker, request);
}

/** Returns the `groupPositions` of the first of `groupIds`, without their metadata strings. */
export async function batchGetGroupOffsets(
  broker: Broker & Pick<BrokerContext, 'platform'>,
  groupIds: readonly string[],
): Promise<Result<Plain<BatchGetGroupOffsetsResponse>>> {
  const { clock } = broker.platform;
  const deadline = clock.monotonicMs() + BATCH.durationMs;
  const groups: Plain<OffsetsOfGroup>[] = [];
  let count = 0;
  for (const groupId of groupIds) {
    const found = await groupPositions(broker, groupId);
    const offsets = found.ok ? found.value.map((each) => ({ ...each, metadata: '' })) : [];
    groups.push({ ...outcomeToWire(found), offsets });
    count += offsets.length;
    if (count >= BATCH.offsetsMax || clock.monotonicMs() >= deadline) break;
  }
  return success({ groups });
}

/** Returns a group's position in every partition that counts in its lag, as if it also subscribed to `moreTopics`. */
export async function groupPositions(
  broker: Broker,
  groupId: string,
  moreTopics: Iterable<string> = [],
): Promise<Result<readonly Plain<GroupOffset>[]>> {
  const found = await offsetsOf(broker, { groupId, limit: Infinity, includeUncommitted: true }, moreTopics);
  return found.ok ? success(found.value.offsets) : found;
}

async function offsetsOf(
  broker: Broker,
  request: Plain<ListGroupOffsetsRequest>,
  moreTopics: Iterable<string> = [],
): Promise<Result<Plain<ListGroupOffsetsResponse>>> {
  const { groupId, after, limit, includeUncommitted = false } = request;
  function withUncommitted(offsets: readonly Plain<GroupOffset>[], started: readonly string[] = []) {
    if (!includeUncommitted) return offsets;
    const subscribed = broker.groups.subscribedTopics(groupId);
    const subscribedTopics = [...(subscribed.ok ? subscribed.value : []), ...started, ...moreTopics];
    const uncommitted = uncommittedPartitions(
      { committed: offsets.map(({ topicPartition }) => topicPartition), subscribedTopics },
      (topic) => broker.image().topicByName(topic)?.partitionCount,
    );
    return [...offsets, ...uncommitted.map((topicPartition) => ({ topicPartition, ...UNCOMMITTED }))];
  }
  const pageOf = (offsets: readonly Plain<GroupOffset>[]) =>
    offsets
      .filter(({ topicPartition }) => after === undefined || compareTopicPartitions(topicPartition, after) > 0)
      .sort((left, right) => compareTopicPartitions(left.topicPartition, right.topicPartition))
      .slice(0, limit);

  const share = await broker.groups.describeShareGroup(groupId);
  if (share.error === 'NONE') {
    const listed = await listShareOffsets(broker, share, request);
    if (!listed.ok) return listed;
    // Partitions that only lie beyond the listed ones also seem uncommitted, but they are not on the page.
    const started = [...share.states.initialized.values()].map(({ name }) => name);
    return success({ offsets: pageOf(withUncommitted(listed.value, started)), topicCounts: [] });
  }
  const { error, topics } = await broker.groups.fetchOffsets({ groupId });
  if (error !== 'NONE') return groupFailure(error, groupId);
  const committed = topics.flatMap(({ topic, partitions }) =>
    partitions
      .filter((each) => each.error === 'NONE' && each.offset >= 0)
      .map(({ partition, offset, leaderEpoch, metadata }) => ({
        topicPartition: { topic, partition },
        offset,
        leaderEpoch,
        metadata,
      })),
  );
  const all = withUncommitted(committed);
  const counts = new Map<string, number>();
  for (const { topicPartition } of all) counts.set(topicPartition.topic, (counts.get(topicPartition.topic) ?? 0) + 1);
  return success({ offsets: pageOf(all), topicCounts: [...counts].map(([topic, count]) => ({ topic, count })) });
}

/**
 * Commits offsets without being a group member, as Kafka's admin client does. The group must be empty. Like FindCoordinator,
 * it creates `__consumer_offsets` if necessary.
 */
export async function commitGroupOffsets(
  broker: Broker,
  request: Plain<CommitGroupOffsetsRequest>,
): Promise<Result<object>> {
  const { groups } = broker;
  const { groupId, topic, offsets } = request;
  const located = await groups.locate(groupId);
  if (!located.ok) return located;
  if (await isShareGroup(groups, groupId)) return alterShareOffsets(broker, request);
  const partitions = offsets.map((each) => ({ ...each, metadata: '' }));
  const error = await groups.commitWithoutMember(groupId, [{ topic, partitions }]);
  return error === 'NONE' ? success({}) : groupFailure(error, groupId);
}

/** Deletes a group's committed offsets for a topic to which no member is subscribed. */
export async function deleteGroupOffsets(
  broker: Broker,
  request: Plain<DeleteGroupOffsetsRequest>,
): Promise<Result<object>> {
  const { groups } = broker;
  const { groupId, topic, partitions } = request;
  if (await isShareGroup(groups, groupId)) return deleteShareOffsets(broker, request);
  const deleted = await groups.deleteOffsets({ groupId, topics: [{ topic, partitions }] });
  const error = deleted.error === 'NONE' ? firstError(deleted.topics) : deleted.error;
  return error === undefined ? success({}) : groupFailure(error, groupId);
}

async function isShareGroup(groups: GroupCoordinators, groupId: string): Promise<boolean> {
  return (await groups.describeShareGroup(groupId)).error === 'NONE';
}

function firstError(topics: CommitOffsetsResponse['topics']): ErrorName | undefined {
  return topics.flatMap(({ partitions }) => partitions).find(({ error }) => error !== 'NONE')?.error;
}
