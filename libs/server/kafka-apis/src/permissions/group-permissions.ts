import * as api from '@milena/kafka-protocol';
import { errorCode, ZERO_UUID } from '@milena/model';
import type { NodeRequestContext } from '../api-handler';
import {
  group,
  mayDescribeTopic,
  to,
  topic,
  topicOf,
  type AnyPermission,
  type Check,
  type TopicItem,
} from './permission';
import { mapInSlices } from '../map-in-slices';

const DENIED = { errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED') };
const SEVERAL_KEYS_SINCE = 4;
const SEVERAL_GROUPS_SINCE = 8;

const mayDescribeAll: Check<readonly TopicItem[] | null | undefined> = (topics, context) =>
  topics?.map((each) => topic('DESCRIBE')(each, context)).find(Boolean);

const coordinated =
  (keyType: number): Check<string> =>
  (key, { access }) => {
    const type = (['GROUP', 'TRANSACTIONAL_ID'] as const)[keyType];
    return type === undefined ? access.denial('CLUSTER_ACTION', 'CLUSTER') : access.denial('DESCRIBE', type, key);
  };

/**
 * Hides the offsets of topics that the caller may not describe. Such a topic gets TOPIC_AUTHORIZATION_FAILED if the
 * request `named` it, and is omitted otherwise.
 */
async function visibleOffsets<
  Topic extends Exclude<TopicItem, string> & { readonly partitions: readonly { readonly partitionIndex: number }[] },
>(
  topics: readonly Topic[] = [],
  named: readonly TopicItem[] | null | undefined,
  context: NodeRequestContext,
): Promise<readonly Topic[]> {
  const names = new Set(named?.map((each) => topicOf(each, context)));
  const nothing = {
    ...DENIED,
    committedOffset: -1,
    startOffset: -1,
    leaderEpoch: -1,
    metadata: '',
    errorMessage: null,
  };
  const seen = await mapInSlices(context, topics, (each): readonly Topic[] => {
    if (topicOf(each, context) === undefined || mayDescribeTopic(each, context)) return [each];
    const partitions = each.partitions.map(({ partitionIndex }) => ({ partitionIndex, ...nothing }));
    return names.has(topicOf(each, context))
      ? [{ ...each, partitions, ...('topicName' in each && { topicId: ZERO_UUID }) }]
      : [];
  });
  return seen.flat();
}

const namedBy = (groups: readonly { readonly groupId: string; readonly topics: readonly TopicItem[] | null }[]) =>
  new Map(groups.map(({ groupId, topics }) => [groupId, topics]));

type Subtopology = Readonly<
  Record<
    'sourceTopics' | 'repartitionSinkTopics' | 'stateChangelogTopics' | 'repartitionSourceTopics',
    readonly TopicItem[]
  >
>;

const topicsOfTopology = (topology: { readonly subtopologies?: readonly Subtopology[] | null } | null | undefined) =>
  topology?.subtopologies?.flatMap((each) =>
    [each.sourceTopics, each.repartitionSinkTopics, each.stateChangelogTopics, each.repartitionSourceTopics].flat(),
  );

type Assignment = { readonly topicPartitions: readonly TopicItem[] } | null | undefined;

/**
 * Denies a group that is assigned a topic which the caller may not describe, and omits such topics from subscriptions.
 */
function visibleGroups<
  Group extends { readonly members: readonly object[]; readonly topology?: Parameters<typeof topicsOfTopology>[0] },
>({ groups }: { readonly groups: readonly Group[] }, context: NodeRequestContext) {
  const assigned = ({ assignment, targetAssignment }: { assignment?: Assignment; targetAssignment?: Assignment }) =>
    [assignment, targetAssignment].flatMap((each) => each?.topicPartitions ?? []);
  const isHidden = ({ members, topology }: Group) =>
    mayDescribeAll([...members.flatMap(assigned), ...(topicsOfTopology(topology) ?? [])], context);
  const visible = (member: { readonly subscribedTopicNames?: readonly string[] }) =>
    member.subscribedTopicNames === undefined
      ? member
      : {
          ...member,
          subscribedTopicNames: member.subscribedTopicNames.filter((name) => mayDescribeTopic(name, context)),
        };
  return {
    groups: groups.map((each) =>
      isHidden(each)
        ? { ...each, ...DENIED, members: [], topology: null }
        : { ...each, members: each.members.map(visible) },
    ),
  };
}

/** The ACL rules of the group and offset APIs, for all group types. */
export const GROUP_PERMISSIONS: readonly AnyPermission[] = [
  to(api.findCoordinator)
    .needs(({ key, keyType }, context) =>
      context.apiVersion < SEVERAL_KEYS_SINCE ? coordinated(keyType)(key, context) : undefined,
    )
    .each('coordinatorKeys', (key, context, { keyType }) => coordinated(keyType)(key, context)),
  to(api.joinGroup).needs(group('READ')),
  to(api.syncGroup).needs(group('READ')),
  to(api.heartbeat).needs(group('READ')),
  to(api.leaveGroup).needs(group('READ')),
  to(api.consumerGroupHeartbeat)
    .needs(group('READ'))
    .needs(({ subscribedTopicNames }, context) => mayDescribeAll(subscribedTopicNames, context)),
  to(api.shareGroupHeartbeat)
    .needs(group('READ'))
    .needs(({ subscribedTopicNames }, context) => mayDescribeAll(subscribedTopicNames, context)),
  to(api.streamsGroupHeartbeat)
    .needs(group('READ'))
    .needs(({ topology }, context) => mayDescribeAll(topicsOfTopology(topology), context)),
  to(api.streamsGroupTopologyDescriptionUpdate).needs(group('READ')),
  to(api.describeGroups).each('groups', group('DESCRIBE')),
  to(api.consumerGroupDescribe).each('groupIds', group('DESCRIBE')).filtersResponse(visibleGroups),
  to(api.shareGroupDescribe).each('groupIds', group('DESCRIBE')).filtersResponse(visibleGroups),
  to(api.streamsGroupDescribe).each('groupIds', group('DESCRIBE')).filtersResponse(visibleGroups),
  to(api.listGroups).filtersResponse(({ groups }, { access }) => ({
    groups: groups.filter(
      ({ groupId }) => access.may('DESCRIBE', 'CLUSTER') || access.may('DESCRIBE', 'GROUP', groupId),
    ),
  })),
  to(api.deleteGroups).changes().each('groupsNames', group('DELETE')),
  to(api.offsetCommit).needs(group('READ')).each('topics', topic('READ')),
  to(api.offsetDelete).changes().needs(group('DELETE')).each('topics', topic('READ')),
  to(api.offsetFetch)
    .needs((request, context) =>
      context.apiVersion < SEVERAL_GROUPS_SINCE ? group('DESCRIBE')(request, context) : undefined,
    )
    .each('groups', group('DESCRIBE'))
    .filtersResponse(async ({ topics, groups = [] }, context, request) => {
      const named = namedBy(request.groups);
      return {
        topics: await visibleOffsets(topics, request.topics, context),
        groups: await mapInSlices(context, groups, async (each) => ({
          ...each,
          topics: await visibleOffsets(each.topics, named.get(each.groupId), context),
        })),
      };
    }),
  to(api.describeShareGroupOffsets)
    .each('groups', group('DESCRIBE'))
    .filtersResponse(async ({ groups }, context, request) => {
      const named = namedBy(request.groups);
      return {
        groups: await mapInSlices(context, groups, async (each) => ({
          ...each,
          topics: await visibleOffsets(each.topics, named.get(each.groupId), context),
        })),
      };
    }),
  to(api.alterShareGroupOffsets).changes().needs(group('READ')).each('topics', topic('READ')),
  to(api.deleteShareGroupOffsets).changes().needs(group('DELETE')).each('topics', topic('READ')),
  to(api.shareAcknowledge).needs(group('READ')).each('topics', topic('READ')),
  // The handler also checks READ, because a share session contains topics that the request does not list.
  to(api.shareFetch).needs(group('READ')).each('topics', topic('READ')),
];
