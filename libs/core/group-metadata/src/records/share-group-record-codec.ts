import {
  shareGroupCurrentMemberKey,
  shareGroupCurrentMemberValue,
  shareGroupMemberKey,
  shareGroupMemberValue,
  shareGroupMetadataKey,
  shareGroupMetadataValue,
  shareGroupStatePartitionsKey,
  shareGroupStatePartitionsValue,
  shareGroupTargetMemberKey,
  shareGroupTargetMemberValue,
  shareGroupTargetMetadataKey,
  shareGroupTargetMetadataValue,
} from '@milena/kafka-protocol';
import { unreachable, type KeyedBytes, type Uuid } from '@milena/model';
import type {
  NamedPartitions,
  ShareMember,
  ShareCurrentAssignment,
  StatePartitions,
} from '../share-groups/share-group';
import { decodePartitions, encodePartitions } from './member-values';
import type { ShareGroupChange, ShareGroupRecord } from './share-group-record';

/** The only version of the record values. */
const VALUE = 0;

/** Serializes a share group record in Kafka's format (key versions 10 to 15). */
export function encodeShareGroupRecord({ groupId, change }: ShareGroupRecord): KeyedBytes {
  const valueOf = <T>(value: T | undefined, encode: (value: T) => Buffer): Buffer | null =>
    value === undefined ? null : encode(value);
  switch (change.kind) {
    case 'member': {
      const key = shareGroupMemberKey.encode(10, { groupId, memberId: change.memberId });
      return { key, value: valueOf(change.value, encodeMember) };
    }
    case 'epoch': {
      const value = valueOf(change.value, ({ epoch, topicsHash }) =>
        shareGroupMetadataValue.encode(VALUE, { epoch, metadataHash: topicsHash }),
      );
      return { key: shareGroupMetadataKey.encode(11, { groupId }), value };
    }
    case 'assignment epoch': {
      const value = valueOf(change.value, ({ assignmentEpoch, assignedAtMs }) =>
        shareGroupTargetMetadataValue.encode(VALUE, { assignmentEpoch, assignmentTimestamp: assignedAtMs }),
      );
      return { key: shareGroupTargetMetadataKey.encode(12, { groupId }), value };
    }
    case 'target': {
      const key = shareGroupTargetMemberKey.encode(13, { groupId, memberId: change.memberId });
      const value = valueOf(change.value, (target) =>
        shareGroupTargetMemberValue.encode(VALUE, { topicPartitions: encodePartitions(target) }),
      );
      return { key, value };
    }
    case 'position': {
      const key = shareGroupCurrentMemberKey.encode(14, { groupId, memberId: change.memberId });
      return { key, value: valueOf(change.value, encodeShareAssignment) };
    }
    case 'state':
      return { key: shareGroupStatePartitionsKey.encode(15, { groupId }), value: valueOf(change.value, encodeState) };
    default:
      return unreachable(change);
  }
}

/**
 * Deserializes a share group record. Returns undefined for other key versions; throws MalformedInput on invalid bytes.
 */
export function decodeShareGroupRecord(
  keyVersion: number,
  key: Buffer,
  value: Buffer | null,
): ShareGroupRecord | undefined {
  const valueOf = <T>(decode: (value: Buffer) => T): T | undefined => (value === null ? undefined : decode(value));
  const ofGroup = (groupId: string, change: ShareGroupChange): ShareGroupRecord => ({
    type: 'ShareGroup',
    groupId,
    change,
  });
  switch (keyVersion) {
    case 10: {
      const { groupId, memberId } = shareGroupMemberKey.decode(key);
      return ofGroup(groupId, { kind: 'member', memberId, value: valueOf(decodeMember) });
    }
    case 11: {
      const decoded = valueOf(shareGroupMetadataValue.decode);
      const epoch = decoded && { epoch: decoded.epoch, topicsHash: decoded.metadataHash };
      return ofGroup(shareGroupMetadataKey.decode(key).groupId, { kind: 'epoch', value: epoch });
    }
    case 12: {
      const decoded = valueOf(shareGroupTargetMetadataValue.decode);
      const epoch = decoded && {
        assignmentEpoch: decoded.assignmentEpoch,
        assignedAtMs: decoded.assignmentTimestamp,
      };
      return ofGroup(shareGroupTargetMetadataKey.decode(key).groupId, { kind: 'assignment epoch', value: epoch });
    }
    case 13: {
      const { groupId, memberId } = shareGroupTargetMemberKey.decode(key);
      const decoded = valueOf(shareGroupTargetMemberValue.decode);
      return ofGroup(groupId, {
        kind: 'target',
        memberId,
        value: decoded && decodePartitions(decoded.topicPartitions),
      });
    }
    case 14: {
      const { groupId, memberId } = shareGroupCurrentMemberKey.decode(key);
      return ofGroup(groupId, { kind: 'position', memberId, value: valueOf(decodeShareAssignment) });
    }
    case 15:
      return ofGroup(shareGroupStatePartitionsKey.decode(key).groupId, { kind: 'state', value: valueOf(decodeState) });
    default:
      return undefined;
  }
}

function encodeMember({ rackId, topicNames, ...client }: ShareMember): Buffer {
  return shareGroupMemberValue.encode(VALUE, { ...client, rackId: rackId ?? null, subscribedTopicNames: topicNames });
}

function decodeMember(bytes: Buffer): ShareMember {
  const { rackId, subscribedTopicNames: topicNames, ...client } = shareGroupMemberValue.decode(bytes);
  return { ...client, topicNames, ...(rackId === null ? {} : { rackId }) };
}

function encodeShareAssignment({ epoch, previousEpoch, assigned }: ShareCurrentAssignment): Buffer {
  return shareGroupCurrentMemberValue.encode(VALUE, {
    memberEpoch: epoch,
    previousMemberEpoch: previousEpoch,
    // Share group members reconcile immediately, so they are always stable.
    state: 0,
    assignedPartitions: encodePartitions(assigned),
  });
}

function decodeShareAssignment(bytes: Buffer): ShareCurrentAssignment {
  const { memberEpoch, previousMemberEpoch, assignedPartitions } = shareGroupCurrentMemberValue.decode(bytes);
  return { epoch: memberEpoch, previousEpoch: previousMemberEpoch, assigned: decodePartitions(assignedPartitions) };
}

function encodeState({ initializing, initialized }: StatePartitions): Buffer {
  const listed = (partitions: NamedPartitions) =>
    [...partitions].map(([topicId, { name, partitions: ofTopic }]) => ({
      topicId,
      topicName: name,
      partitions: [...ofTopic].sort((left, right) => left - right),
    }));
  const lists = { initializingTopics: listed(initializing), initializedTopics: listed(initialized) };
  return shareGroupStatePartitionsValue.encode(VALUE, { ...lists, deletingTopics: [] });
}

function decodeState(bytes: Buffer): StatePartitions {
  const { initializingTopics, initializedTopics } = shareGroupStatePartitionsValue.decode(bytes);
  const named = (topics: typeof initializedTopics): NamedPartitions =>
    new Map<Uuid, { name: string; partitions: ReadonlySet<number> }>(
      topics.map(({ topicId, topicName: name, partitions }) => [topicId, { name, partitions: new Set(partitions) }]),
    );
  return { initializing: named(initializingTopics), initialized: named(initializedTopics) };
}
