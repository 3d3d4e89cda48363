import { Map } from 'immutable';
import { invariant, type Uuid } from '@milena/model';
import {
  MirrorLinkRecordSchema,
  MirrorPartitionRecordSchema,
  MirrorTopicRecordSchema,
  RemoveMirrorLinkRecordSchema,
} from '@milena/proto/metadata/mirror_records';
import { recordMessage } from '../codec/record-message';
import { longFromWire, offsetFromWire, wireNames } from '../codec/wire-values';
import type { MirrorLink } from '../mirror/mirror-link';
import { isReadOnlyMirror, type MirrorPartition, type MirrorTopic } from '../mirror/mirror-topic';
import {
  mirrorCheckpointOnWire,
  mirrorCutoverOnWire,
  mirrorLinkSettingsOnWire,
  mirrorPromotionOnWire,
  mirrorStopOnWire,
  mirrorTruncationOnWire,
} from '../mirror/mirror-wire-values';
import type { TopicsDelta } from '../topics-delta';
import type { MirroredClientParts } from './mirrored-client-record-types';
import type { PartTable, RecordTypes } from './record-type';
import { sortedBy } from './sorted-by';

/** Creates or replaces a link. It holds the link's secrets. */
export interface MirrorLinkRecord extends MirrorLink {
  readonly type: 'MirrorLinkRecord';
}

/** Deletes a link. Its topics, which are all writable, retain their mirror state. Its ACLs and quotas become local. */
export interface RemoveMirrorLinkRecord {
  readonly type: 'RemoveMirrorLinkRecord';
  readonly linkId: Uuid;
}

/** Makes a topic a mirror, in the batch that creates it, or replaces its mirror state. */
export interface MirrorTopicRecord extends MirrorTopic {
  readonly type: 'MirrorTopicRecord';
}

/** Replaces the mirror state of a partition. */
export interface MirrorPartitionRecord extends MirrorPartition {
  readonly type: 'MirrorPartitionRecord';
  readonly topicId: Uuid;
  readonly partitionId: number;
}

export type AnyMirrorRecord = MirrorLinkRecord | RemoveMirrorLinkRecord | MirrorTopicRecord | MirrorPartitionRecord;

export interface MirrorParts {
  mirrorLinks: Map<Uuid, MirrorLink>;
  mirrorTopics: Map<Uuid, MirrorTopic>;
  /** By topic id and partition index. */
  mirrorPartitions: Map<Uuid, Map<number, MirrorPartition>>;
}

export interface MirrorDraft extends MirrorParts, MirroredClientParts {
  readonly topics: TopicsDelta;
  readonly changedMirrorTopics: Set<Uuid>;
}

/** Bounds the record of a link, at twice the topics that a link is tested with. */
const RETIRED_TOPICS_MAX = 20_000;

const SHARED_STATES = { paused: 1, promoting: 2, promoted: 3, 'failed-over': 4 };
const linkStateOnWire = wireNames('state of a link', { active: 0, ...SHARED_STATES });
const topicStateOnWire = wireNames('state of a mirror topic', { mirroring: 0, ...SHARED_STATES, failed: 5 });

export const MIRROR_RECORD_TYPES: RecordTypes<AnyMirrorRecord, MirrorDraft> = {
  MirrorLinkRecord: {
    id: 112,
    message: recordMessage(
      MirrorLinkRecordSchema,
      ({
        name,
        id,
        version,
        sourceClusterId,
        state,
        settings,
        promotion,
        retiredSourceTopicIds = [],
      }: MirrorLinkRecord) => ({
        name,
        id,
        version: BigInt(version),
        sourceClusterId,
        state: linkStateOnWire.toWire(state),
        settings: mirrorLinkSettingsOnWire.toWire(settings),
        ...(promotion && { promotion: mirrorPromotionOnWire.toWire(promotion) }),
        retiredSourceTopicIds: [...retiredSourceTopicIds],
      }),
      ({ name, id, version, sourceClusterId, state, settings, promotion, retiredSourceTopicIds }) => ({
        type: 'MirrorLinkRecord',
        name,
        id,
        version: longFromWire(version),
        sourceClusterId,
        state: linkStateOnWire.fromWire(state),
        settings: mirrorLinkSettingsOnWire.fromWire(settings),
        ...(promotion && { promotion: mirrorPromotionOnWire.fromWire(promotion) }),
        ...(retiredSourceTopicIds.length > 0 && { retiredSourceTopicIds }),
      }),
    ),
    replay: (draft, { type: _type, ...link }) => {
      draft.mirrorLinks = draft.mirrorLinks.set(link.id, link);
    },
  },
  RemoveMirrorLinkRecord: {
    id: 113,
    message: recordMessage(
      RemoveMirrorLinkRecordSchema,
      ({ linkId }: RemoveMirrorLinkRecord) => ({ linkId }),
      ({ linkId }) => ({ type: 'RemoveMirrorLinkRecord', linkId }),
    ),
    replay: (draft, { linkId }) => {
      draft.mirrorLinks = draft.mirrorLinks.delete(linkId);
      draft.mirroredAcls = draft.mirroredAcls.filter((mark) => mark.linkId !== linkId);
      draft.mirroredQuotas = draft.mirroredQuotas.filter((mark) => mark.linkId !== linkId);
    },
  },
  MirrorTopicRecord: {
    id: 114,
    message: recordMessage(
      MirrorTopicRecordSchema,
      ({ promotion, firstWritableEpoch, ...record }: MirrorTopicRecord) => ({
        topicId: record.topicId,
        linkId: record.linkId,
        sourceTopicId: record.sourceTopicId,
        version: BigInt(record.version),
        state: topicStateOnWire.toWire(record.state),
        createdAtMs: BigInt(record.createdAtMs),
        changedAtMs: BigInt(record.changedAtMs),
        failure: record.failure,
        ...(promotion && { promotion: mirrorPromotionOnWire.toWire(promotion) }),
        ...(firstWritableEpoch !== undefined && { firstWritableEpoch }),
      }),
      ({ promotion, ...message }) => ({
        type: 'MirrorTopicRecord',
        topicId: message.topicId,
        linkId: message.linkId,
        sourceTopicId: message.sourceTopicId,
        version: longFromWire(message.version),
        state: topicStateOnWire.fromWire(message.state),
        createdAtMs: longFromWire(message.createdAtMs),
        changedAtMs: longFromWire(message.changedAtMs),
        failure: message.failure,
        promotion: promotion && mirrorPromotionOnWire.fromWire(promotion),
        firstWritableEpoch: message.firstWritableEpoch,
      }),
    ),
    replay: (draft, { type: _type, ...topic }) => {
      const { topicId } = topic;
      invariant(draft.topics.hasPartition(topicId, 0), 'a mirror state must belong to an existing topic', { topicId });
      draft.mirrorTopics = draft.mirrorTopics.set(topicId, topic);
      draft.changedMirrorTopics.add(topicId);
    },
  },
  MirrorPartitionRecord: {
    id: 115,
    message: recordMessage(
      MirrorPartitionRecordSchema,
      ({ stop, truncation, earlierTruncations = [], cutover, checkpoint, ...record }: MirrorPartitionRecord) => ({
        topicId: record.topicId,
        partitionId: record.partitionId,
        ...(stop && { stop: mirrorStopOnWire.toWire(stop) }),
        ...(truncation && { truncation: mirrorTruncationOnWire.toWire(truncation) }),
        earlierTruncations: earlierTruncations.map(mirrorTruncationOnWire.toWire),
        missedOffsetCount: BigInt(record.missedOffsetCount),
        missedEndOffset: BigInt(record.missedEndOffset),
        truncatedOffsetCount: BigInt(record.truncatedOffsetCount),
        lastLossAtMs: BigInt(record.lastLossAtMs),
        ...(cutover && { cutover: mirrorCutoverOnWire.toWire(cutover) }),
        ...(checkpoint && { checkpoint: mirrorCheckpointOnWire.toWire(checkpoint) }),
      }),
      ({ stop, truncation, earlierTruncations, cutover, checkpoint, ...message }) => ({
        type: 'MirrorPartitionRecord',
        topicId: message.topicId,
        partitionId: message.partitionId,
        stop: stop && mirrorStopOnWire.fromWire(stop),
        truncation: truncation && mirrorTruncationOnWire.fromWire(truncation),
        ...(earlierTruncations.length > 0 && {
          earlierTruncations: earlierTruncations.map(mirrorTruncationOnWire.fromWire),
        }),
        missedOffsetCount: longFromWire(message.missedOffsetCount),
        missedEndOffset: offsetFromWire(message.missedEndOffset),
        truncatedOffsetCount: longFromWire(message.truncatedOffsetCount),
        lastLossAtMs: longFromWire(message.lastLossAtMs),
        cutover: cutover && mirrorCutoverOnWire.fromWire(cutover),
        ...(checkpoint && { checkpoint: mirrorCheckpointOnWire.fromWire(checkpoint) }),
      }),
    ),
    replay: (draft, { type: _type, topicId, partitionId, ...state }) => {
      const exists = draft.mirrorTopics.has(topicId) && draft.topics.hasPartition(topicId, partitionId);
      invariant(exists, 'a mirror state must belong to a partition of a mirror topic', { topicId, partitionId });
      const ofTopic = draft.mirrorPartitions.get(topicId) ?? Map<number, MirrorPartition>();
      draft.mirrorPartitions = draft.mirrorPartitions.set(topicId, ofTopic.set(partitionId, state));
      draft.changedMirrorTopics.add(topicId);
    },
  },
};

export const MIRROR_PARTS: PartTable<MirrorParts, AnyMirrorRecord> = {
  mirrorLinks: {
    empty: Map(),
    *snapshot(links) {
      for (const link of sortedBy(links.values(), ({ id }) => id)) yield { type: 'MirrorLinkRecord', ...link };
    },
  },
  mirrorTopics: {
    empty: Map(),
    *snapshot(topics) {
      for (const topic of sortedBy(topics.values(), ({ topicId }) => topicId))
        yield { type: 'MirrorTopicRecord', ...topic };
    },
  },
  mirrorPartitions: {
    empty: Map(),
    *snapshot(partitions) {
      for (const [topicId, ofTopic] of sortedBy(partitions, ([id]) => id)) {
        for (const [partitionId, state] of sortedBy(ofTopic, ([index]) => index))
          yield { type: 'MirrorPartitionRecord', topicId, partitionId, ...state };
      }
    },
  },
};

/** Removes the mirror state of a deleted topic, if it has any. The link remembers one that had become writable. */
export function removeMirrorTopic(draft: MirrorDraft, topicId: Uuid): void {
  const topic = draft.mirrorTopics.get(topicId);
  const link = topic && draft.mirrorLinks.get(topic.linkId);
  if (topic !== undefined && link !== undefined && !isReadOnlyMirror(topic)) {
    const retiredSourceTopicIds = link.retiredSourceTopicIds?.slice(1 - RETIRED_TOPICS_MAX) ?? [];
    retiredSourceTopicIds.push(topic.sourceTopicId);
    draft.mirrorLinks = draft.mirrorLinks.set(link.id, { ...link, retiredSourceTopicIds });
  }
  draft.mirrorTopics = draft.mirrorTopics.delete(topicId);
  draft.mirrorPartitions = draft.mirrorPartitions.delete(topicId);
  draft.changedMirrorTopics.delete(topicId);
}
