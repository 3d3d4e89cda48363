import { MalformedInput } from '@milena/bytes';
import { dataText, printObject, printRows, type Column } from '@milena/cli-runtime';
import {
  fetchGroupOffsets,
  kafkaFailure,
  LOG_ENDS,
  partitionEnds,
  withCluster,
  type ClusterClient,
  type ClusterOptions,
} from '@milena/cli-runtime/kafka';
import { consumerAssignment, describeGroups, type ResponseOf } from '@milena/kafka-protocol';
import { consumerLag, type Int64 } from '@milena/model';
import { describeGroupOfType, groupType, shareOffsets, type GroupMember } from './group-types';

const CONSUMER = 'consumer';

interface GroupOffset {
  readonly topic: string;
  readonly partition: number;
  /** Committed offset, or null if there is none. A decimal string above 2^53, which a JSON number would round. */
  readonly committed: number | string | null;
  /** Log end offset, or null if the partition's leader is unavailable. */
  readonly end: number | null;
  readonly lag: number | null;
  readonly metadata: string;
  /** The member that the partition is assigned to, if any. */
  readonly memberId: string | null;
}

interface DescribedGroup {
  readonly groupId: string;
  readonly state: string;
  readonly protocolType: string;
  readonly protocol: string;
  readonly coordinator: number;
  /** Total lag of the partitions whose lag is known. */
  readonly lag: number;
  readonly members: readonly GroupMember[];
  readonly offsets: readonly GroupOffset[];
}

const MEMBER_COLUMNS: readonly Column<GroupMember>[] = [
  { heading: 'MEMBER', cell: ({ memberId }) => memberId },
  { heading: 'CLIENT', cell: ({ clientId, instanceId }) => instanceId ?? clientId },
  { heading: 'HOST', cell: ({ host }) => host },
  {
    heading: 'ASSIGNMENT',
    cell: ({ assignment }) =>
      assignment.map(({ topic, partitions }) => `${topic}(${partitions.join(',')})`).join(' ') || '-',
  },
];

const OFFSET_COLUMNS: readonly Column<GroupOffset>[] = [
  { heading: 'TOPIC', cell: ({ topic }) => topic },
  { heading: 'PARTITION', cell: ({ partition }) => partition },
  { heading: 'COMMITTED', cell: ({ committed }) => committed ?? '-' },
  { heading: 'END', cell: ({ end }) => end ?? '-' },
  { heading: 'LAG', cell: ({ lag }) => lag ?? '-' },
  { heading: 'MEMBER', cell: ({ memberId }) => memberId ?? '-' },
];

/** `milena group describe <group>...`: prints members, assignments, committed offsets and lag. */
export async function describeGroupsCommand(groupIds: readonly string[], options: ClusterOptions): Promise<void> {
  const groups = await withCluster(options, (cluster) =>
    Promise.all(groupIds.map((groupId) => describeGroup(cluster, groupId))),
  );
  if (options.output !== 'table') {
    process.stdout.write(await dataText(options.output, groups));
    return;
  }
  for (const [index, { members, offsets, ...summary }] of groups.entries()) {
    if (index > 0) process.stdout.write('\n');
    await printObject('table', summary);
    if (members.length > 0) process.stdout.write('\n');
    if (members.length > 0) await printRows('table', members, MEMBER_COLUMNS);
    if (offsets.length > 0) process.stdout.write('\n');
    if (offsets.length > 0) await printRows('table', offsets, OFFSET_COLUMNS);
  }
}

async function describeGroup(cluster: ClusterClient, groupId: string): Promise<DescribedGroup> {
  const type = await groupType(cluster, groupId);
  const { members, ...group } = await (type === 'classic'
    ? describeClassicGroup(cluster, groupId)
    : describeGroupOfType(cluster, groupId, type));
  const committed = await (type === 'share' ? startOffsets(cluster, groupId) : committedOffsets(cluster, groupId));
  const offsets = await groupOffsets(cluster, committed, members);
  return { groupId, ...group, lag: offsets.reduce((sum, { lag }) => sum + (lag ?? 0), 0), members, offsets };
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
  const members = group.members.map((member) => groupMember(member, group.protocolType));
  const { groupState: state, protocolType, protocolData: protocol, coordinatorId: coordinator } = group;
  return { state, protocolType, protocol, coordinator, members };
}

type ProtocolMember = ResponseOf<typeof describeGroups>['groups'][number]['members'][number];

function groupMember(member: ProtocolMember, protocolType: string): GroupMember {
  const { memberId, groupInstanceId: instanceId, clientId, clientHost: host } = member;
  const assignment = protocolType === CONSUMER ? assignedPartitions(member.memberAssignment) : [];
  return { memberId, instanceId, clientId, host, assignment };
}

/** Decodes a member assignment. It is opaque to the broker and may be malformed, in which case the result is empty. */
function assignedPartitions(bytes: Buffer): GroupMember['assignment'] {
  if (bytes.length === 0) return [];
  try {
    return consumerAssignment.decode(bytes).assignedPartitions;
  } catch (error) {
    if (error instanceof MalformedInput) return [];
    throw error;
  }
}

interface Committed {
  readonly offset: Int64;
  /** Set for a share group, which may have acknowledged records after its offset; null if unknown. */
  readonly shareLag?: number | null;
  readonly metadata: string;
}

async function groupOffsets(
  cluster: ClusterClient,
  committed: ReadonlyMap<string, Committed>,
  members: readonly GroupMember[],
): Promise<readonly GroupOffset[]> {
  const assigned = new Map(
    members.flatMap(({ memberId, assignment }) =>
      assignment.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => [keyOf(topic, partition), memberId] as const),
      ),
    ),
  );
  const keys = [...new Set([...committed.keys(), ...assigned.keys()])].map(ofKey).sort(byTopicAndPartition);
  const topics = [...new Set(keys.map(({ topic }) => topic))];
  const starts = await partitionEnds(cluster, topics, LOG_ENDS.start);
  const ends = await partitionEnds(cluster, topics);
  return keys.map(({ topic, partition }) => {
    const { offset = null, metadata = '', shareLag } = committed.get(keyOf(topic, partition)) ?? {};
    const end = ends.get(topic)?.get(partition) ?? null;
    const logStartOffset = starts.get(topic)?.get(partition);
    const isKnown = offset !== null && end !== null && logStartOffset !== undefined;
    const lag = isKnown ? consumerLag(Number(offset), { logStartOffset, highWatermark: end }) : null;
    const memberId = assigned.get(keyOf(topic, partition)) ?? null;
    return {
      topic,
      partition,
      committed: typeof offset === 'bigint' ? String(offset) : offset,
      end,
      lag: shareLag === undefined ? lag : shareLag,
      metadata,
      memberId,
    };
  });
}

async function committedOffsets(cluster: ClusterClient, groupId: string): Promise<ReadonlyMap<string, Committed>> {
  const topics = await fetchGroupOffsets(cluster, groupId, { requireStable: false });
  return new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions
        .filter(({ errorCode, committedOffset }) => errorCode === 0 && committedOffset >= 0)
        .map(({ partitionIndex, committedOffset, metadata }) => {
          return [keyOf(name, partitionIndex), { offset: committedOffset, metadata: metadata ?? '' }] as const;
        }),
    ),
  );
}

async function startOffsets(cluster: ClusterClient, groupId: string): Promise<ReadonlyMap<string, Committed>> {
  return new Map(
    (await shareOffsets(cluster, groupId)).map(({ topic, partition, startOffset: offset, lag }) => [
      keyOf(topic, partition),
      { offset, metadata: '', shareLag: lag < 0 ? null : lag },
    ]),
  );
}

const keyOf = (topic: string, partition: number) => `${partition}@${topic}`;

function ofKey(key: string): { readonly topic: string; readonly partition: number } {
  const split = key.indexOf('@');
  return { topic: key.slice(split + 1), partition: Number(key.slice(0, split)) };
}

function byTopicAndPartition(
  left: { readonly topic: string; readonly partition: number },
  right: { readonly topic: string; readonly partition: number },
): number {
  if (left.topic === right.topic) return left.partition - right.partition;
  return left.topic < right.topic ? -1 : 1;
}
