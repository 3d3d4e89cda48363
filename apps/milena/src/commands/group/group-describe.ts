import { dataText, printObject, printRows, type Column } from '@milena/cli-runtime';
import {
  fetchGroupOffsets,
  LOG_ENDS,
  partitionEnds,
  withCluster,
  type ClusterClient,
  type ClusterOptions,
} from '@milena/cli-runtime/kafka';
import { metadata } from '@milena/kafka-protocol';
import {
  compareTopicPartitions,
  missedRecords,
  parseTopicPartition,
  partitionLag,
  topicPartitionName,
  totalLag,
  uncommittedPartitions,
  type GroupPosition,
} from '@milena/model';
import { describeGroupOfType, groupType, shareOffsets, type GroupMember } from './group-types';

interface GroupOffset {
  readonly topic: string;
  readonly partition: number;
  /** Committed offset, or null if there is none. A decimal string above 2^53, which a JSON number would round. */
  readonly committed: number | string | null;
  /** Log end offset, or null if the partition's leader is unavailable. */
  readonly end: number | null;
  readonly lag: number | null;
  /** Offsets that were deleted before the group reached them, or null if unknown. */
  readonly missed: number | null;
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
  /** Total lag, or null if the group has no partitions or the lag of one of them is unknown. */
  readonly lag: number | null;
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

const MISSED_COLUMN: Column<GroupOffset> = { heading: 'MISSED', cell: ({ missed }) => missed ?? '-' };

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
    const columns = offsets.some(({ missed }) => missed) ? [...OFFSET_COLUMNS, MISSED_COLUMN] : OFFSET_COLUMNS;
    if (offsets.length > 0) await printRows('table', offsets, columns);
  }
}

async function describeGroup(cluster: ClusterClient, groupId: string): Promise<DescribedGroup> {
  const type = await groupType(cluster, groupId);
  const { members, subscribedTopics, ...group } = await describeGroupOfType(cluster, groupId, type ?? 'classic');
  const committed = await (type === 'share' ? startOffsets(cluster, groupId) : committedOffsets(cluster, groupId));
  const offsets = await groupOffsets(cluster, committed, { members, subscribedTopics });
  const lags = offsets.map(({ lag }) => lag ?? undefined);
  return { groupId, ...group, lag: totalLag(lags) ?? null, members, offsets };
}

interface Committed extends GroupPosition {
  readonly metadata: string;
}

async function groupOffsets(
  cluster: ClusterClient,
  committed: ReadonlyMap<string, Committed>,
  {
    members,
    subscribedTopics,
  }: { readonly members: readonly GroupMember[]; readonly subscribedTopics: readonly string[] },
): Promise<readonly GroupOffset[]> {
  const assigned = new Map(
    members.flatMap(({ memberId, assignment }) =>
      assignment.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => [keyOf(topic, partition), memberId] as const),
      ),
    ),
  );
  const known = [...new Set([...committed.keys(), ...assigned.keys()])].flatMap(
    (name) => parseTopicPartition(name) ?? [],
  );
  const topics = [...new Set([...known.map(({ topic }) => topic), ...subscribedTopics])];
  const counts = await partitionCounts(cluster, topics);
  const others = uncommittedPartitions({ committed: known, subscribedTopics }, (topic) => counts.get(topic));
  const keys = [...known, ...others].sort(compareTopicPartitions);
  const starts = await partitionEnds(cluster, topics, LOG_ENDS.start);
  const ends = await partitionEnds(cluster, topics);
  return keys.map(({ topic, partition }) => {
    const position = committed.get(keyOf(topic, partition));
    const end = ends.get(topic)?.get(partition);
    const start = starts.get(topic)?.get(partition);
    const log = start === undefined || end === undefined ? undefined : { logStartOffset: start, highWatermark: end };
    return {
      topic,
      partition,
      committed: typeof position?.offset === 'bigint' ? String(position.offset) : (position?.offset ?? null),
      end: end ?? null,
      lag: partitionLag(position ?? {}, log) ?? null,
      missed: missedRecords(position ?? {}, log) ?? null,
      metadata: position?.metadata ?? '',
      memberId: assigned.get(keyOf(topic, partition)) ?? null,
    };
  });
}

async function partitionCounts(cluster: ClusterClient, names: readonly string[]) {
  const body = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false };
  const topics = names.length === 0 ? [] : (await cluster.any.request(metadata, body)).topics;
  return new Map(topics.map(({ name, partitions }) => [name, partitions.length]));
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
      { offset, metadata: '', shareLag: lag },
    ]),
  );
}

const keyOf = (topic: string, partition: number) => topicPartitionName({ topic, partition });
