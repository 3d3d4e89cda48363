import { unlessMalformed } from '@milena/bytes';
import { kafkaFailure, throwOnError, type ClusterClient, type KafkaClient } from '@milena/cli-runtime/kafka';
import {
  consumerAssignment,
  consumerGroupDescribe,
  consumerSubscription,
  describeGroups,
  describeShareGroupOffsets,
  listGroups,
  shareGroupDescribe,
  streamsGroupDescribe,
} from '@milena/kafka-protocol';

/** A member of a group of any type. */
export interface GroupMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly host: string;
  readonly assignment: readonly { readonly topic: string; readonly partitions: readonly number[] }[];
}

/** The classic group type and those of KIP-848, KIP-932 and KIP-1071. */
const GROUP_TYPES = ['classic', 'consumer', 'share', 'streams'] as const;

type GroupType = (typeof GROUP_TYPES)[number];

/** Returns the type of a group, `classic` on a broker without group types. Undefined if the group is not listed. */
export async function groupType(cluster: ClusterClient, groupId: string): Promise<GroupType | undefined> {
  const { groups } = await cluster.callCoordinator(groupId, (coordinator) =>
    coordinator.request(listGroups, { statesFilter: [], typesFilter: [] }),
  );
  const listed = groups.find((group) => group.groupId === groupId);
  return listed && (GROUP_TYPES.find((each) => each === listed.groupType.toLowerCase()) ?? 'classic');
}

/** Describes a group. The tasks of a streams member are not partitions, and are omitted. */
export async function describeGroupOfType(cluster: ClusterClient, groupId: string, type: GroupType) {
  if (type === 'classic') return describeClassicGroup(cluster, groupId);
  const body = { groupIds: [groupId], includeAuthorizedOperations: false };
  const describe = (coordinator: KafkaClient) => {
    if (type === 'consumer') return coordinator.request(consumerGroupDescribe, body);
    if (type === 'share') return coordinator.request(shareGroupDescribe, body);
    return coordinator.request(streamsGroupDescribe, { ...body, includeTopologyDescription: false });
  };
  const group = await cluster.callCoordinator(groupId, async (coordinator) => {
    const [described] = (await describe(coordinator)).groups;
    if (described !== undefined) return described;
    throw kafkaFailure(`group ${groupId}`, 'GROUP_ID_NOT_FOUND');
  });
  const members = group.members.map((member): GroupMember => {
    const { memberId, clientId, clientHost: host, assignment } = member;
    const topics = assignment !== null && 'topicPartitions' in assignment ? assignment.topicPartitions : [];
    return {
      memberId,
      clientId,
      host,
      instanceId: 'instanceId' in member ? member.instanceId : null,
      assignment: topics.map(({ topicName: topic, partitions }) => ({ topic, partitions })),
    };
  });
  const { groupState: state, assignorName, coordinatorId: coordinator } = group;
  const subtopologies = ('topology' in group ? group.topology?.subtopologies : undefined) ?? [];
  const subscribedTopics = [
    ...group.members.flatMap((member) => ('subscribedTopicNames' in member ? member.subscribedTopicNames : [])),
    ...subtopologies.flatMap((each) => [...each.sourceTopics, ...each.repartitionSourceTopics.map(({ name }) => name)]),
  ];
  return { state, protocolType: type, protocol: assignorName ?? '', coordinator, members, subscribedTopics };
}

async function describeClassicGroup(cluster: ClusterClient, groupId: string) {
  const group = await cluster.callCoordinator(groupId, async (coordinator) => {
    const body = { groups: [groupId], includeAuthorizedOperations: false };
    const [described] = (await coordinator.request(describeGroups, body)).groups;
    if (described !== undefined) return described;
    throw kafkaFailure(`group ${groupId}`, 'GROUP_ID_NOT_FOUND');
  });
  // Before KIP-1043, brokers report an unknown group as Dead instead of returning an error.
  if (group.groupState === 'Dead') throw kafkaFailure(`group ${groupId}`, 'GROUP_ID_NOT_FOUND');
  const { groupState: state, protocolType, protocolData: protocol, coordinatorId: coordinator } = group;
  const members = group.members.map((member): GroupMember => {
    const { memberId, groupInstanceId: instanceId, clientId, clientHost: host } = member;
    const decoded =
      protocolType === 'consumer'
        ? unlessMalformed(() => consumerAssignment.decode(member.memberAssignment))
        : undefined;
    return { memberId, instanceId, clientId, host, assignment: decoded?.assignedPartitions ?? [] };
  });
  const subscribedTopics = (protocolType === 'consumer' ? group.members : []).flatMap(
    ({ memberMetadata }) => unlessMalformed(() => consumerSubscription.decode(memberMetadata, 0))?.topics ?? [],
  );
  return { state, protocolType, protocol, coordinator, members, subscribedTopics };
}

/** Returns the start offset and the lag of a share group in each partition that it has read. -1 is an unknown lag. */
export async function shareOffsets(cluster: ClusterClient, groupId: string) {
  const { topics } = await cluster.callCoordinator(groupId, async (coordinator) => {
    const { groups } = await coordinator.request(describeShareGroupOffsets, { groups: [{ groupId, topics: null }] });
    return groups[0] ?? { errorCode: 0, topics: [] };
  });
  return topics.flatMap(({ topicName: topic, partitions }) =>
    partitions.flatMap(({ partitionIndex: partition, startOffset, lag, errorCode }) => {
      throwOnError(`group ${groupId}: ${topic}-${partition}`, errorCode);
      return startOffset < 0 ? [] : [{ topic, partition, startOffset, lag }];
    }),
  );
}
