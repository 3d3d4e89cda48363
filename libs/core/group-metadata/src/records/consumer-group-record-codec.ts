import {
  consumerGroupCurrentMemberKey,
  consumerGroupMemberKey,
  consumerGroupMetadataKey,
  consumerGroupMetadataValue,
  consumerGroupRegularExpressionKey,
  consumerGroupRegularExpressionValue,
  consumerGroupTargetMemberKey,
  consumerGroupTargetMemberValue,
  consumerGroupTargetMetadataKey,
  consumerGroupTargetMetadataValue,
} from '@milena/kafka-protocol';
import { unreachable, type KeyedBytes } from '@milena/model';
import type { ConsumerGroupRecord } from './consumer-group-record';
import {
  decodeMember,
  decodePartitions,
  decodeCurrentAssignment,
  encodeMember,
  encodePartitions,
  encodeCurrentAssignment,
} from './member-values';

/** The only version of the record values. */
const VALUE = 0;

/** Serializes a consumer group record (KIP-848) in Kafka's format (key versions 3, 5 to 8, and 16). */
export function encodeConsumerGroupRecord(record: ConsumerGroupRecord): KeyedBytes {
  const { groupId } = record;
  const valueOf = <T>(value: T | undefined, encode: (value: T) => Buffer): Buffer | null =>
    value === undefined ? null : encode(value);
  switch (record.type) {
    case 'ConsumerGroupMetadata': {
      const value = valueOf(record.value, ({ epoch, topicsHash }) =>
        consumerGroupMetadataValue.encode(VALUE, { epoch, metadataHash: topicsHash }),
      );
      return { key: consumerGroupMetadataKey.encode(3, { groupId }), value };
    }
    case 'ConsumerGroupMember': {
      const key = consumerGroupMemberKey.encode(5, { groupId, memberId: record.memberId });
      return { key, value: valueOf(record.value, encodeMember) };
    }
    case 'ConsumerGroupTargetMetadata': {
      const value = valueOf(record.value, ({ assignmentEpoch, assignedAtMs }) =>
        consumerGroupTargetMetadataValue.encode(VALUE, { assignmentEpoch, assignmentTimestamp: assignedAtMs }),
      );
      return { key: consumerGroupTargetMetadataKey.encode(6, { groupId }), value };
    }
    case 'ConsumerGroupTargetMember': {
      const value = valueOf(record.value, (target) =>
        consumerGroupTargetMemberValue.encode(VALUE, { topicPartitions: encodePartitions(target) }),
      );
      return { key: consumerGroupTargetMemberKey.encode(7, { groupId, memberId: record.memberId }), value };
    }
    case 'ConsumerGroupCurrentMember': {
      const key = consumerGroupCurrentMemberKey.encode(8, { groupId, memberId: record.memberId });
      return { key, value: valueOf(record.value, encodeCurrentAssignment) };
    }
    case 'ConsumerGroupPattern': {
      const key = consumerGroupRegularExpressionKey.encode(16, { groupId, regularExpression: record.pattern });
      const value = valueOf(record.value, (resolved) => consumerGroupRegularExpressionValue.encode(VALUE, resolved));
      return { key, value };
    }
    default:
      return unreachable(record);
  }
}

/**
 * Deserializes a consumer group record. Returns undefined for other key versions; throws MalformedInput on invalid
 * bytes.
 */
export function decodeConsumerGroupRecord(
  keyVersion: number,
  key: Buffer,
  value: Buffer | null,
): ConsumerGroupRecord | undefined {
  const valueOf = <T>(decode: (value: Buffer) => T): T | undefined => (value === null ? undefined : decode(value));
  switch (keyVersion) {
    case 3: {
      const decoded = valueOf(consumerGroupMetadataValue.decode);
      const metadata = decoded && { epoch: decoded.epoch, topicsHash: decoded.metadataHash };
      return { type: 'ConsumerGroupMetadata', ...consumerGroupMetadataKey.decode(key), value: metadata };
    }
    case 5:
      return { type: 'ConsumerGroupMember', ...consumerGroupMemberKey.decode(key), value: valueOf(decodeMember) };
    case 6: {
      const decoded = valueOf(consumerGroupTargetMetadataValue.decode);
      const { assignmentEpoch = 0, assignmentTimestamp: assignedAtMs = 0 } = decoded ?? {};
      const metadata = decoded && { assignmentEpoch, assignedAtMs };
      return { type: 'ConsumerGroupTargetMetadata', ...consumerGroupTargetMetadataKey.decode(key), value: metadata };
    }
    case 7: {
      const decoded = valueOf(consumerGroupTargetMemberValue.decode);
      const target = decoded && decodePartitions(decoded.topicPartitions);
      return { type: 'ConsumerGroupTargetMember', ...consumerGroupTargetMemberKey.decode(key), value: target };
    }
    case 8: {
      const names = consumerGroupCurrentMemberKey.decode(key);
      return { type: 'ConsumerGroupCurrentMember', ...names, value: valueOf(decodeCurrentAssignment) };
    }
    case 16: {
      const { groupId, regularExpression: pattern } = consumerGroupRegularExpressionKey.decode(key);
      return {
        type: 'ConsumerGroupPattern',
        groupId,
        pattern,
        value: valueOf(consumerGroupRegularExpressionValue.decode),
      };
    }
    default:
      return undefined;
  }
}
