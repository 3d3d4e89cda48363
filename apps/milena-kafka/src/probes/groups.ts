import { describeGroup as describeAtCoordinator, groupPositions } from '@milena/broker-server';
import { unlessMalformed } from '@milena/bytes';
import { consumerAssignment } from '@milena/kafka-protocol';
import { partitionLag, topicPartitionName, totalLag, type GroupPosition, type TopicPartition } from '@milena/model';
import type { Group, GroupCondition } from '../api/kafka';
import type { Cluster } from '../cluster/cluster';
import { coordinatorOf, hasOffsetsTopic, offsetAt } from './offsets';
import { committedBatches } from './read-messages';

/** A fetch does not show that the application has received a record, because clients fetch ahead. Only a commit does. */
const COMMIT_HINT =
  '\nThe lag counts committed offsets. By default, librdkafka clients such as @confluentinc/kafka-javascript commit only ' +
  "every 5 s: set 'auto.commit.interval.ms': 100 on the consumer to wait less.";

const UNCOMMITTED_HINT =
  '\nWithout a committed offset, all records count, also those that a consumer skips by starting at the latest offset.';
/** Maximum number of partitions that a message names. */
const NAMED_MAX = 20;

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

/** Returns the state, the members and the type of a group. */
export async function describeGroup(cluster: Cluster, groupId: string): Promise<Omit<Group, 'lag'> & { type: string }> {
  const missing = { state: 'Dead', members: [], type: 'classic' };
  if (!hasOffsetsTopic(cluster)) return missing;
  const described = await describeAtCoordinator(coordinatorOf(cluster, groupId), groupId);
  if (!described.ok && described.error.code === 'GROUP_ID_NOT_FOUND') return missing;
  if (!described.ok) throw new Error(described.error.message);
  const { state, type, protocolType } = described.value;
  const hasPartitions = type !== 'classic' || protocolType === 'consumer';
  const members = described.value.members.map(({ memberId, clientId, assignment }) => {
    const decoded = hasPartitions
      ? unlessMalformed(() => consumerAssignment.decode(Buffer.from(assignment)))
      : undefined;
    const assigned = decoded?.assignedPartitions ?? [];
    return {
      memberId,
      clientId,
      partitions: Object.fromEntries(assigned.map(({ topic, partitions }) => [topic, partitions])),
    };
  });
  return { state, members, type };
}

interface PartitionLag {
  readonly at: TopicPartition;
  readonly lag: number | undefined;
  readonly isUncommitted: boolean;
}

/** Returns a group's lag in each of its partitions, including those that members which have left subscribed to. */
async function lagsOf(cluster: Cluster, groupId: string): Promise<readonly PartitionLag[]> {
  const found = await groupPositions(coordinatorOf(cluster, groupId), groupId, cluster.subscriptions.topicsOf(groupId));
  if (!found.ok) throw new Error(found.error.message);
  const lags: PartitionLag[] = [];
  for (const { topicPartition: at, isUncommitted = false, ...position } of found.value) {
    if (cluster.image().topicByName(at.topic) === undefined) continue;
    lags.push({ at, isUncommitted, lag: await unreadRecords(cluster, at, position) });
  }
  return lags;
}

/** Counts the records among the offsets of the lag: a transaction marker takes an offset that many consumers never commit. */
async function unreadRecords(cluster: Cluster, at: TopicPartition, position: GroupPosition) {
  const logStartOffset = await offsetAt(cluster, at, 'start');
  const highWatermark = await offsetAt(cluster, at, 'end');
  const lag = partitionLag(position, { logStartOffset, highWatermark });
  if (lag === undefined || lag === 0 || position.shareLag !== undefined) return lag;
  const from = highWatermark - lag;
  let records = 0;
  for await (const { header } of committedBatches(cluster, at, from))
    records += Math.min(header.recordCount, header.nextOffset - from);
  return records;
}

function lagLines(lags: readonly PartitionLag[]): string {
  const behind = lags.filter(({ lag }) => lag !== 0);
  const lines = behind.slice(0, NAMED_MAX).map(({ at, lag = 'unknown', isUncommitted }) => {
    return `\n  ${topicPartitionName(at)}: lag ${lag}${isUncommitted ? ', no committed offset' : ''}`;
  });
  return lines.join('') + (behind.some(({ isUncommitted }) => isUncommitted) ? UNCOMMITTED_HINT : '');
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
    const lags = state === 'Dead' ? [] : await lagsOf(cluster, groupId);
    const lag = lags.length === 0 ? 0 : totalLag(lags.map((each) => each.lag));
    const group = { state, members, lag: lag ?? Infinity };
    if (lag !== undefined && isMet(condition, group, lags.length > 0)) return group;
    if (state === 'Dead') return `group ${groupId} does not exist`;
    const isOnlyLagging = members.length > 0 && isMet(condition, { ...group, lag: 0 }, true);
    const who = members.map(({ clientId, partitions }) => `\n  ${clientId} ${JSON.stringify(partitions)}`).join('');
    return `group ${groupId} does not match ${JSON.stringify(condition)}: it is ${state} with ${lag === undefined ? 'an unknown lag' : `a lag of ${lag}`} and ${members.length} members${who}${lagLines(lags)}${isOnlyLagging ? COMMIT_HINT : ''}`;
  }
  return cluster.activity.until<Group>(
    () => cluster.exclusively(look).catch((error: Error) => error.message),
    timeoutMs,
  );
}
