import { unlessMalformed } from '@milena/bytes';
import { consumerAssignment } from '@milena/kafka-protocol';
import { topicPartitionName, type TopicPartition } from '@milena/model';
import type { Group, GroupCondition, GroupMember } from '../api/kafka';
import type { Cluster } from '../cluster/cluster';
import { committedBy, coordinatorOf, hasOffsetsTopic, offsetAt } from './offsets';
import { partitionsOf } from './partitions';
import { committedBatches } from './read-messages';

/** A fetch does not show that the application has received a record, because clients fetch ahead. Only a commit does. */
const COMMIT_HINT =
  '\nThe lag counts committed offsets. By default, librdkafka clients such as @confluentinc/kafka-javascript commit only ' +
  "every 5 s: set 'auto.commit.interval.ms': 100 on the consumer to wait less.";

/**
 * Waits until the metadata has settled and every running broker has loaded the groups that it coordinates. With
 * `developmentDefaults`, first creates `__consumer_offsets`, which Kafka leaves to a client's first FindCoordinator.
 */
export async function untilCoordinated(cluster: Cluster): Promise<void> {
  await cluster.activity.until(async () => {
    if (cluster.options.developmentDefaults === false) return true;
    // The lookup creates __consumer_offsets. Once it exists, ignore errors: an injected fault may leave a partition
    // leaderless.
    const located = await cluster.servers[0]?.context.groups.locate('');
    return located?.ok !== false || hasOffsetsTopic(cluster) || located.error.message;
  });
  await cluster.untilSettled();
  for (const { context } of cluster.servers) {
    const list = () => context.groups.listGroups({ states: [], types: [] });
    await cluster.activity.until(
      async () => (await list()).error === 'NONE' || `broker ${context.nodeId} is still loading groups`,
    );
  }
}

/** Returns the state and members of a group, and whether it uses the classic protocol. */
export async function describeGroup(
  cluster: Cluster,
  groupId: string,
): Promise<Omit<Group, 'lag'> & { isClassic: boolean }> {
  if (!hasOffsetsTopic(cluster)) return { state: 'Dead', members: [], isClassic: true };
  const coordinator = coordinatorOf(cluster, groupId);
  const modern = await coordinator.describeConsumerGroup(groupId);
  if (modern.error === 'NONE') {
    const members = modern.members.map(({ memberId, clientId, assigned }) => {
      const named = [...assigned].map(
        ([id, partitions]) => [cluster.image().topicById(id)?.name ?? id, [...partitions]] as const,
      );
      return { memberId, clientId, partitions: Object.fromEntries(named) };
    });
    return { state: modern.state, members, isClassic: false };
  }
  const { state, protocolType, ...classic } = await coordinator.describeGroup(groupId);
  const members = classic.members.map(({ memberId, clientId, assignment }) => {
    const decoded =
      protocolType === 'consumer' ? unlessMalformed(() => consumerAssignment.decode(assignment)) : undefined;
    const assigned = decoded?.assignedPartitions ?? [];
    return {
      memberId,
      clientId,
      partitions: Object.fromEntries(assigned.map(({ topic, partitions }) => [topic, partitions])),
    };
  });
  return { state, members, isClassic: true };
}

type Position = TopicPartition & { readonly offset: number };

/**
 * Returns a group's position in each partition. The members of an empty group may be restarting, so it counts as
 * assigned all partitions of the topics that it has committed to.
 */
async function positionsOf(
  cluster: Cluster,
  groupId: string,
  members: readonly GroupMember[],
): Promise<readonly Position[]> {
  const committed = await committedBy(cluster, groupId);
  const assigned = members
    .flatMap(({ partitions }) => Object.entries(partitions))
    .flatMap(([topic, partitions]) => partitions.map((partition) => ({ topic, partition })));
  const read = [...new Set(committed.map(({ topic }) => topic))].flatMap((topic) => partitionsOf(cluster, topic));
  const unread = (members.length > 0 ? assigned : read).map((at) => ({ ...at, offset: 0 }));
  return [...new Map([...unread, ...committed].map((at) => [topicPartitionName(at), at])).values()];
}

/** Computes the lag in records, not offsets: a transaction marker takes an offset that many consumers never commit. */
async function lagOf(cluster: Cluster, positions: readonly Position[]): Promise<number> {
  let lag = 0;
  for (const at of positions) {
    if (cluster.image().topicByName(at.topic) === undefined) continue;
    const from = Math.max(at.offset, await offsetAt(cluster, at, 'start'));
    for await (const { header } of committedBatches(cluster, at, from))
      lag += Math.min(header.recordCount, header.nextOffset - from);
  }
  return lag;
}

function isMet({ members, lag }: GroupCondition, group: Group, hasPositions: boolean): boolean {
  const hasMembers =
    members === undefined
      ? (lag !== undefined && hasPositions) || group.members.length > 0
      : group.members.length === members;
  const isSettled =
    ['Stable', 'Empty'].includes(group.state) || (group.state === 'Dead' && members === 0 && lag === undefined);
  return isSettled && hasMembers && group.lag <= (lag ?? Infinity);
}

/** Waits until a group meets the condition, and resolves to its description. */
export function waitForGroup(
  cluster: Cluster,
  groupId: string,
  condition: GroupCondition,
  timeoutMs: number,
): Promise<Group> {
  async function look(): Promise<Group | string> {
    const { state, members } = await describeGroup(cluster, groupId);
    const positions = await positionsOf(cluster, groupId, members);
    const group = { state, members, lag: await lagOf(cluster, positions) };
    if (isMet(condition, group, positions.length > 0)) return group;
    if (state === 'Dead') return `group ${groupId} does not exist`;
    const isOnlyLagging = members.length > 0 && isMet(condition, { ...group, lag: 0 }, true);
    const who = members.map(({ clientId, partitions }) => `\n  ${clientId} ${JSON.stringify(partitions)}`).join('');
    return `group ${groupId} does not match ${JSON.stringify(condition)}: it is ${state} with a lag of ${group.lag} and ${members.length} members${who}${isOnlyLagging ? COMMIT_HINT : ''}`;
  }
  return cluster.activity.until<Group>(
    () => cluster.exclusively(look).catch((error: Error) => error.message),
    timeoutMs,
  );
}
