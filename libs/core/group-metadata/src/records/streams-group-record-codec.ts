import {
  streamsGroupCurrentMemberKey,
  streamsGroupMemberKey,
  streamsGroupMemberValue,
  streamsGroupMetadataKey,
  streamsGroupMetadataValue,
  streamsGroupTargetMemberKey,
  streamsGroupTargetMetadataKey,
  streamsGroupTargetMetadataValue,
  streamsGroupTopologyKey,
  streamsGroupTopologyValue,
} from '@milena/kafka-protocol';
import { unreachable, type KeyedBytes } from '@milena/model';
import type { StreamsEpoch, StreamsMember } from '../streams-groups/streams-group';
import type { StreamsGroupRecord } from './streams-group-record';
import { decodeStreamsAssignment, decodeTarget, encodeStreamsAssignment, encodeTarget } from './task-values';

/** The only version of the record values. */
const VALUE = 0;

/** Serializes a streams group record in Kafka's format (key versions 17 and 19 to 23). */
export function encodeStreamsGroupRecord(record: StreamsGroupRecord): KeyedBytes {
  const { groupId } = record;
  const valueOf = <T>(value: T | undefined, encode: (value: T) => Buffer): Buffer | null =>
    value === undefined ? null : encode(value);
  switch (record.type) {
    case 'StreamsGroupMetadata':
      return { key: streamsGroupMetadataKey.encode(17, { groupId }), value: valueOf(record.value, encodeEpoch) };
    case 'StreamsGroupMember': {
      const key = streamsGroupMemberKey.encode(19, { groupId, memberId: record.memberId });
      return { key, value: valueOf(record.value, encodeMember) };
    }
    case 'StreamsGroupTargetMetadata': {
      const value = valueOf(record.value, ({ assignmentEpoch, assignedAtMs }) =>
        streamsGroupTargetMetadataValue.encode(VALUE, { assignmentEpoch, assignmentTimestamp: assignedAtMs }),
      );
      return { key: streamsGroupTargetMetadataKey.encode(20, { groupId }), value };
    }
    case 'StreamsGroupTargetMember': {
      const key = streamsGroupTargetMemberKey.encode(21, { groupId, memberId: record.memberId });
      return { key, value: valueOf(record.value, encodeTarget) };
    }
    case 'StreamsGroupCurrentMember': {
      const key = streamsGroupCurrentMemberKey.encode(22, { groupId, memberId: record.memberId });
      return { key, value: valueOf(record.value, encodeStreamsAssignment) };
    }
    case 'StreamsGroupTopology': {
      const value = valueOf(record.value, (topology) => streamsGroupTopologyValue.encode(VALUE, topology));
      return { key: streamsGroupTopologyKey.encode(23, { groupId }), value };
    }
    default:
      return unreachable(record);
  }
}

/**
 * Deserializes a streams group record. Returns undefined for other key versions; throws MalformedInput on invalid
 * bytes.
 */
export function decodeStreamsGroupRecord(
  keyVersion: number,
  key: Buffer,
  value: Buffer | null,
): StreamsGroupRecord | undefined {
  const valueOf = <T>(decode: (value: Buffer) => T): T | undefined => (value === null ? undefined : decode(value));
  switch (keyVersion) {
    case 17:
      return { type: 'StreamsGroupMetadata', ...streamsGroupMetadataKey.decode(key), value: valueOf(decodeEpoch) };
    case 19:
      return { type: 'StreamsGroupMember', ...streamsGroupMemberKey.decode(key), value: valueOf(decodeMember) };
    case 20: {
      const decoded = valueOf(streamsGroupTargetMetadataValue.decode);
      const metadata = decoded && {
        assignmentEpoch: decoded.assignmentEpoch,
        assignedAtMs: decoded.assignmentTimestamp,
      };
      return { type: 'StreamsGroupTargetMetadata', ...streamsGroupTargetMetadataKey.decode(key), value: metadata };
    }
    case 21: {
      const names = streamsGroupTargetMemberKey.decode(key);
      return { type: 'StreamsGroupTargetMember', ...names, value: valueOf(decodeTarget) };
    }
    case 22: {
      const names = streamsGroupCurrentMemberKey.decode(key);
      return { type: 'StreamsGroupCurrentMember', ...names, value: valueOf(decodeStreamsAssignment) };
    }
    case 23: {
      const names = streamsGroupTopologyKey.decode(key);
      return { type: 'StreamsGroupTopology', ...names, value: valueOf(streamsGroupTopologyValue.decode) };
    }
    default:
      return undefined;
  }
}

function encodeEpoch({ epoch, topicsHash, validatedTopologyEpoch, assignmentConfigs }: StreamsEpoch): Buffer {
  return streamsGroupMetadataValue.encode(VALUE, {
    epoch,
    metadataHash: topicsHash,
    validatedTopologyEpoch,
    lastAssignmentConfigs: assignmentConfigs,
  });
}

function decodeEpoch(bytes: Buffer): StreamsEpoch {
  const { epoch, metadataHash, validatedTopologyEpoch, lastAssignmentConfigs } =
    streamsGroupMetadataValue.decode(bytes);
  return { epoch, topicsHash: metadataHash, validatedTopologyEpoch, assignmentConfigs: lastAssignmentConfigs ?? [] };
}

function encodeMember({ instanceId, rackId, userEndpoint, ...others }: StreamsMember): Buffer {
  const named = { instanceId: instanceId ?? null, rackId: rackId ?? null, userEndpoint: userEndpoint ?? null };
  return streamsGroupMemberValue.encode(VALUE, { ...others, ...named });
}

function decodeMember(bytes: Buffer): StreamsMember {
  const { instanceId, rackId, userEndpoint, ...others } = streamsGroupMemberValue.decode(bytes);
  return {
    ...others,
    ...(instanceId === null ? {} : { instanceId }),
    ...(rackId === null ? {} : { rackId }),
    ...(userEndpoint === null ? {} : { userEndpoint }),
  };
}
