import type { ProducerId, TransactionEnd } from '@milena/model';
import { Map, Set } from 'immutable';
import { NEW_GROUP, type ConsumerGroup } from '../consumer-groups/consumer-group';
import { isConsumerGroupDeleted, replayConsumerGroup } from '../consumer-groups/replay-consumer-group';
import type { ConsumerGroupRecord } from '../records/consumer-group-record';
import type { CommittedOffset, CoordinatorRecord, PersistedGroup } from '../records/coordinator-record';
import { isStreamsGroupRecord, type StreamsGroupRecord } from '../records/streams-group-record';
import { isShareGroupDeleted, replayShareGroup } from '../share-groups/replay-share-group';
import { NEW_SHARE_GROUP, type ShareGroup } from '../share-groups/share-group';
import { isStreamsGroupDeleted, replayStreamsGroup } from '../streams-groups/replay-streams-group';
import { NEW_STREAMS_GROUP, type StreamsGroup } from '../streams-groups/streams-group';
import {
  abortPending,
  commitPending,
  hasPending,
  NOTHING_PENDING,
  withoutOlder,
  withPending,
  type PendingOffsets,
} from './pending-offsets';

/** Committed offsets of one topic by partition. */
export type TopicOffsets = Map<number, CommittedOffset>;

/** The persisted state of one group. */
export interface GroupImage {
  /** Set for a classic group, unless it has only offsets. */
  readonly metadata: PersistedGroup | undefined;
  /** Set for a consumer group (KIP-848). */
  readonly consumer: ConsumerGroup | undefined;
  /** Set for a share group. */
  readonly share: ShareGroup | undefined;
  /** Set for a streams group (KIP-1071). */
  readonly streams: StreamsGroup | undefined;
  /** Committed offsets by topic. Topics without offsets are omitted. */
  readonly offsets: Map<string, TopicOffsets>;
  /** Offsets committed in transactions that are still open. */
  readonly pending: PendingOffsets;
}

type Offsets = GroupImage['offsets'];

const EMPTY_GROUP_IMAGE: GroupImage = {
  metadata: undefined,
  consumer: undefined,
  share: undefined,
  streams: undefined,
  offsets: Map(),
  pending: NOTHING_PENDING,
};

/** The mutable state that a replay updates. */
interface Replayed {
  readonly groups: Map<string, GroupImage>;
  /** Groups with pending offsets, by producer. */
  readonly open: Map<ProducerId, Set<string>>;
}

/**
 * The groups of one `__consumer_offsets` partition, built by replaying its records in order. Immutable, so a caller can
 * roll back by keeping a reference to an earlier image.
 */
export class GroupsImage {
  static readonly empty = new GroupsImage(Map(), Map());

  private constructor(
    private readonly groups: Map<string, GroupImage>,
    private readonly open: Replayed['open'],
  ) {}

  get size(): number {
    return this.groups.size;
  }

  /** Returns a group, or undefined if it has no persisted state. */
  group(groupId: string): GroupImage | undefined {
    return this.groups.get(groupId);
  }

  /** Iterates over all groups with their ids. The order is deterministic for the same replayed records. */
  entries(): Iterable<[string, GroupImage]> {
    return this.groups.entries();
  }

  offset(groupId: string, topic: string, partition: number): CommittedOffset | undefined {
    return this.groups.get(groupId)?.offsets.get(topic)?.get(partition);
  }

  /** Whether an open transaction has committed an offset for the partition. */
  isPending(groupId: string, topic: string, partition: number): boolean {
    const pending = this.groups.get(groupId)?.pending ?? NOTHING_PENDING;
    return hasPending(pending, topic, partition);
  }

  /** Returns the image with the records applied. */
  replay(records: Iterable<CoordinatorRecord>): GroupsImage {
    let { open } = this;
    const groups = this.groups.withMutations((changedGroups) => {
      open = this.open.withMutations((changedOpen) => {
        replayRecords({ groups: changedGroups, open: changedOpen }, records);
      });
    });
    return groups === this.groups && open === this.open ? this : new GroupsImage(groups, open);
  }
}

/** Consecutive non-transactional commits of one group and topic, as one OffsetCommit request writes them. */
interface CommitRun {
  readonly groupId: string;
  readonly topic: string;
  readonly commits: { readonly partition: number; readonly value: CommittedOffset }[];
}

/** Replays records. Each run of commits copies its group and the topic's offsets once, not once per partition. */
function replayRecords(changed: Replayed, records: Iterable<CoordinatorRecord>): void {
  let run: CommitRun | undefined;
  for (const record of records) {
    if (record.type !== 'OffsetCommit' || record.value === undefined || record.transaction !== undefined) {
      if (run !== undefined) replayCommits(changed.groups, run);
      run = undefined;
      replayRecord(changed, record);
      continue;
    }
    const { groupId, topic, partition, value } = record;
    if (run?.groupId !== groupId || run.topic !== topic) {
      if (run !== undefined) replayCommits(changed.groups, run);
      run = { groupId, topic, commits: [] };
    }
    run.commits.push({ partition, value });
  }
  if (run !== undefined) replayCommits(changed.groups, run);
}

function replayCommits(groups: Replayed['groups'], { groupId, topic, commits }: CommitRun): void {
  const group = groups.get(groupId) ?? EMPTY_GROUP_IMAGE;
  const offsets = (group.offsets.get(topic) ?? (Map() as TopicOffsets)).withMutations((changed) => {
    for (const { partition, value } of commits) changed.set(partition, value);
  });
  const pending = commits.reduce((left, { partition }) => withoutOlder(left, topic, partition), group.pending);
  groups.set(groupId, { ...group, offsets: group.offsets.set(topic, offsets), pending });
}

function replayRecord(changed: Replayed, record: CoordinatorRecord): void {
  const { groups } = changed;
  switch (record.type) {
    case 'OffsetCommit':
      return replayOffset(changed, record);
    case 'GroupMetadata':
      putOrDeleteGroup(groups, record.groupId, {
        ...(groups.get(record.groupId) ?? EMPTY_GROUP_IMAGE),
        metadata: record.value,
      });
      return;
    case 'TransactionEnd':
      return replayEnd(changed, record);
    case 'ShareGroup': {
      const group = groups.get(record.groupId) ?? EMPTY_GROUP_IMAGE;
      const share = replayShareGroup(group.share ?? NEW_SHARE_GROUP, record.change);
      putOrDeleteGroup(groups, record.groupId, { ...group, share: isShareGroupDeleted(share) ? undefined : share });
      return;
    }
    case 'Unknown':
      return;
    default:
      return isStreamsGroupRecord(record) ? replayStreams(groups, record) : replayConsumer(groups, record);
  }
}

function replayConsumer(groups: Replayed['groups'], record: ConsumerGroupRecord): void {
  const group = groups.get(record.groupId) ?? EMPTY_GROUP_IMAGE;
  const consumer = replayConsumerGroup(group.consumer ?? NEW_GROUP, record);
  putOrDeleteGroup(groups, record.groupId, {
    ...group,
    consumer: isConsumerGroupDeleted(consumer) ? undefined : consumer,
  });
}

function replayStreams(groups: Replayed['groups'], record: StreamsGroupRecord): void {
  const group = groups.get(record.groupId) ?? EMPTY_GROUP_IMAGE;
  const streams = replayStreamsGroup(group.streams ?? NEW_STREAMS_GROUP, record);
  putOrDeleteGroup(groups, record.groupId, { ...group, streams: isStreamsGroupDeleted(streams) ? undefined : streams });
}

function replayOffset(
  { groups, open }: Replayed,
  { groupId, topic, partition, value, transaction }: Extract<CoordinatorRecord, { readonly type: 'OffsetCommit' }>,
): void {
  const group = groups.get(groupId) ?? EMPTY_GROUP_IMAGE;
  if (transaction !== undefined && value !== undefined) {
    const { producerId } = transaction;
    putOrDeleteGroup(groups, groupId, {
      ...group,
      pending: withPending(group.pending, { producerId, topic, partition, value }),
    });
    open.set(producerId, (open.get(producerId) ?? Set<string>()).add(groupId));
    return;
  }
  const offsets = withOffset(group.offsets, topic, partition, value);
  putOrDeleteGroup(groups, groupId, { ...group, offsets, pending: withoutOlder(group.pending, topic, partition) });
}

function replayEnd({ groups, open }: Replayed, { producerId, outcome }: TransactionEnd): void {
  for (const groupId of open.get(producerId) ?? []) {
    const group = groups.get(groupId);
    if (group === undefined) continue;
    const { committed, pending } = commitPending(group.pending, producerId);
    if (outcome === 'abort') {
      putOrDeleteGroup(groups, groupId, { ...group, pending: abortPending(group.pending, producerId) });
      continue;
    }
    let { offsets } = group;
    for (const { topic, partition, value } of committed) offsets = withOffset(offsets, topic, partition, value);
    putOrDeleteGroup(groups, groupId, { ...group, offsets, pending });
  }
  open.delete(producerId);
}

function withOffset(offsets: Offsets, topic: string, partition: number, value: CommittedOffset | undefined): Offsets {
  const before = offsets.get(topic) ?? (Map() as TopicOffsets);
  const after = value === undefined ? before.delete(partition) : before.set(partition, value);
  return after.isEmpty() ? offsets.delete(topic) : offsets.set(topic, after);
}

function putOrDeleteGroup(groups: Map<string, GroupImage>, groupId: string, group: GroupImage): void {
  const { metadata, consumer, share, streams, offsets, pending } = group;
  const isGone = [metadata, consumer, share, streams].every((part) => part === undefined);
  if (isGone && offsets.isEmpty() && pending.isEmpty()) groups.delete(groupId);
  else groups.set(groupId, group);
}
