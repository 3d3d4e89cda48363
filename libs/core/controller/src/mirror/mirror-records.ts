import {
  INITIAL_MIRROR_PARTITION,
  type MetadataImage,
  type MetadataRecord,
  type MirrorCutover,
  type MirrorLink,
  type MirrorPartition,
  type MirrorStop,
  type MirrorTopic,
  type MirrorTruncation,
} from '@milena/metadata';
import { minOffset, NO_OFFSET, type Uuid } from '@milena/model';
import { CHANGES_PER_PART } from '../partitions/decision-part';

/** A partition of a mirror topic. */
export interface PartitionKey {
  readonly topicId: Uuid;
  readonly partitionId: number;
}

type TopicChange = Pick<MirrorTopic, 'state' | 'changedAtMs'> &
  Partial<Pick<MirrorTopic, 'failure' | 'promotion' | 'firstWritableEpoch'>>;

const EARLIER_TRUNCATIONS_MAX = 16;

const UNKNOWN_CUTOVER: MirrorCutover = {
  mirrorEndOffset: NO_OFFSET,
  sourceEndOffset: NO_OFFSET,
  mirrorStableOffset: NO_OFFSET,
};

/** The record that makes a new topic a mirror. A topic of a promoting link joins the promotion. */
export function newMirrorRecord(
  { id: linkId, promotion }: MirrorLink,
  topic: Pick<MirrorTopic, 'topicId' | 'sourceTopicId' | 'changedAtMs'>,
): MetadataRecord {
  const state = promotion === undefined ? 'mirroring' : 'promoting';
  const initial = { version: 1, createdAtMs: topic.changedAtMs, failure: '', firstWritableEpoch: undefined };
  return { type: 'MirrorTopicRecord', ...topic, linkId, state, promotion, ...initial };
}

/** The record that gives a mirror topic its next state and version. */
export function topicRecord(topic: MirrorTopic, change: TopicChange): MetadataRecord {
  const cleared = { failure: '', promotion: undefined };
  return { type: 'MirrorTopicRecord', ...topic, ...cleared, ...change, version: topic.version + 1 };
}

/** The mirror state of a partition, also if the image has none. */
export function partitionState(image: MetadataImage, { topicId, partitionId }: PartitionKey): MirrorPartition {
  return image.mirrorPartition(topicId, partitionId) ?? INITIAL_MIRROR_PARTITION;
}

/** The record that changes some fields of a partition's mirror state. */
export function partitionRecord(
  image: MetadataImage,
  key: PartitionKey,
  change: Partial<MirrorPartition>,
): MetadataRecord {
  return { type: 'MirrorPartitionRecord', ...key, ...partitionState(image, key), ...change };
}

/**
 * The records that order the leader to truncate a partition where its source was truncated, and count the loss. The
 * order holds in a new leader epoch, so that followers truncate too.
 */
export function truncationRecords(
  image: MetadataImage,
  key: PartitionKey,
  { offset, endOffset }: MirrorStop,
  wallMs: number,
): readonly MetadataRecord[] {
  const leaderEpoch = (image.partition(key.topicId, key.partitionId)?.leaderEpoch ?? 0) + 1;
  const { truncatedOffsetCount, missedEndOffset } = partitionState(image, key);
  return [
    { type: 'PartitionChangeRecord', ...key, leaderEpoch },
    partitionRecord(image, key, {
      stop: undefined,
      ...replaceTruncation(image, key, { leaderEpoch, offset }),
      // The source may reuse the truncated offsets, which can then be missed again.
      missedEndOffset: minOffset(missedEndOffset, offset),
      ...(endOffset > offset && {
        truncatedOffsetCount: safeSum(truncatedOffsetCount, endOffset - offset),
        lastLossAtMs: wallMs,
      }),
    }),
  ];
}

/**
 * Replaces the order to truncate, and retains the former one for the coordinators of groups, which may be down. Beyond
 * the limit, the two oldest become one that moves back every group offset at least as far as they did.
 */
function replaceTruncation(
  image: MetadataImage,
  key: PartitionKey,
  truncation: MirrorTruncation | undefined,
): Partial<MirrorPartition> {
  const { truncation: former, earlierTruncations = [] } = partitionState(image, key);
  if (former === undefined) return { truncation };
  const all = [...earlierTruncations, former];
  const [oldest, next, ...rest] = all;
  if (all.length <= EARLIER_TRUNCATIONS_MAX || oldest === undefined || next === undefined)
    return { truncation, earlierTruncations: all };
  return { truncation, earlierTruncations: [{ ...next, offset: minOffset(oldest.offset, next.offset) }, ...rest] };
}

/** Adds counts of offsets. The source chooses its offsets, and no node could read a record with a larger sum. */
export function safeSum(left: number, right: number): number {
  return Math.min(left + right, Number.MAX_SAFE_INTEGER);
}

/**
 * The records that make a topic writable, which must be in one batch. All partitions get the same leader epoch, above
 * that of every mirrored batch, because a leader appends no batch whose epoch is above its own.
 */
export function writableRecords(
  image: MetadataImage,
  topic: MirrorTopic,
  change: TopicChange,
  cutovers: readonly MirrorCutover[],
): readonly MetadataRecord[] {
  const { topicId } = topic;
  const partitions = [...(image.topicById(topicId)?.partitions() ?? [])];
  const leaderEpoch = 1 + partitions.reduce((highest, each) => Math.max(highest, each.leaderEpoch), 0);
  return [
    topicRecord(topic, { ...change, firstWritableEpoch: leaderEpoch }),
    ...partitions.flatMap((_, partitionId): readonly MetadataRecord[] => {
      const cutover = cutovers[partitionId] ?? UNKNOWN_CUTOVER;
      return [
        { type: 'PartitionChangeRecord', topicId, partitionId, leaderEpoch },
        partitionRecord(
          image,
          { topicId, partitionId },
          { stop: undefined, ...replaceTruncation(image, { topicId, partitionId }, undefined), cutover },
        ),
      ];
    }),
  ];
}

/** The records of as many topics as fit into one batch. The records of a topic are never divided. */
export function batchOfTopics(
  topics: readonly MirrorTopic[],
  recordsOf: (topic: MirrorTopic) => readonly MetadataRecord[],
): { readonly records: readonly MetadataRecord[]; readonly isComplete: boolean } {
  const records: MetadataRecord[] = [];
  for (const topic of topics) {
    if (records.length >= CHANGES_PER_PART) return { records, isComplete: false };
    for (const record of recordsOf(topic)) records.push(record);
  }
  return { records, isComplete: true };
}
