import { ByteReader } from '@milena/bytes';
import { groupMetadataKey, groupMetadataValue, offsetCommitKey, offsetCommitValue } from '@milena/kafka-protocol';
import { invariant, type LogEntry } from '@milena/model';
import { decodeConsumerGroupRecord, encodeConsumerGroupRecord } from './consumer-group-record-codec';
import type { CommittedOffset, CoordinatorRecord, PersistedGroup } from './coordinator-record';
import { decodeShareGroupRecord, encodeShareGroupRecord } from './share-group-record-codec';
import { isStreamsGroupRecord } from './streams-group-record';
import { decodeStreamsGroupRecord, encodeStreamsGroupRecord } from './streams-group-record-codec';

/** The record versions written: those that Kafka writes and all tools can read. */
const OFFSET_KEY_VERSION = 1;
const OFFSET_VALUE_VERSION = 3;
/** The only offset value version with an expiry timestamp. It has no leader epoch. */
const EXPIRING_OFFSET_VALUE_VERSION = 1;
/** The first offset value version with tagged fields. */
const TAGGED_OFFSET_VALUE_VERSION = 4;
const GROUP_KEY_VERSION = 2;
const GROUP_VALUE_VERSION = 3;

/** Serializes a `__consumer_offsets` record in Kafka's format. */
export function encodeCoordinatorRecord(record: CoordinatorRecord): LogEntry {
  switch (record.type) {
    case 'OffsetCommit': {
      const { groupId: group, topic, partition, value, transaction } = record;
      const key = offsetCommitKey.encode(OFFSET_KEY_VERSION, { group, topic, partition });
      const bytes = { key, value: value === undefined ? null : encodeOffset(value) };
      return transaction === undefined ? bytes : { ...bytes, transaction };
    }
    case 'TransactionEnd':
      return record;
    case 'GroupMetadata': {
      const key = groupMetadataKey.encode(GROUP_KEY_VERSION, { group: record.groupId });
      return { key, value: record.value === undefined ? null : encodeGroup(record.value) };
    }
    case 'ShareGroup':
      return encodeShareGroupRecord(record);
    case 'Unknown':
      invariant(false, 'only records of a known type are written');
      break;
    default:
      return isStreamsGroupRecord(record) ? encodeStreamsGroupRecord(record) : encodeConsumerGroupRecord(record);
  }
}

/**
 * Deserializes a `__consumer_offsets` record. Throws MalformedInput if a key or value of a known type is invalid. The
 * result does not reference the input buffers.
 */
export function decodeCoordinatorRecord(entry: LogEntry): CoordinatorRecord {
  if ('type' in entry) return entry;
  const { key, value, transaction } = entry;
  const keyVersion = new ByteReader(key).int16();
  if (keyVersion >= offsetCommitKey.versionMin && keyVersion <= offsetCommitKey.versionMax) {
    const { group: groupId, topic, partition } = offsetCommitKey.decode(key);
    const committed = value === null ? undefined : decodeOffset(value);
    const record = { type: 'OffsetCommit', groupId, topic, partition, value: committed } as const;
    return transaction === undefined ? record : { ...record, transaction };
  }
  if (keyVersion === GROUP_KEY_VERSION) {
    const { group: groupId } = groupMetadataKey.decode(key);
    return { type: 'GroupMetadata', groupId, value: value === null ? undefined : decodeGroup(value) };
  }
  return (
    decodeConsumerGroupRecord(keyVersion, key, value) ??
    decodeShareGroupRecord(keyVersion, key, value) ??
    decodeStreamsGroupRecord(keyVersion, key, value) ?? { type: 'Unknown', keyVersion }
  );
}

function encodeOffset({ expireTimestamp, ...value }: CommittedOffset): Buffer {
  if (value.truncationEpoch !== undefined)
    return offsetCommitValue.encode(TAGGED_OFFSET_VALUE_VERSION, {
      ...value,
      taggedExpireTimestamp: expireTimestamp ?? -1,
    });
  return expireTimestamp === undefined
    ? offsetCommitValue.encode(OFFSET_VALUE_VERSION, value)
    : offsetCommitValue.encode(EXPIRING_OFFSET_VALUE_VERSION, { ...value, expireTimestamp });
}

function decodeOffset(bytes: Buffer): CommittedOffset {
  const decoded = offsetCommitValue.decode(bytes);
  const { offset, leaderEpoch, metadata, commitTimestamp, truncationEpoch } = decoded;
  const expireTimestamp = Math.max(decoded.expireTimestamp, decoded.taggedExpireTimestamp);
  return {
    offset,
    leaderEpoch,
    metadata,
    commitTimestamp,
    ...(expireTimestamp >= 0 && { expireTimestamp }),
    ...(truncationEpoch >= 0 && { truncationEpoch }),
  };
}

function encodeGroup({ protocolType, generation, protocol, leader, stateTimestamp, members }: PersistedGroup): Buffer {
  return groupMetadataValue.encode(GROUP_VALUE_VERSION, {
    protocolType,
    generation,
    protocol: protocol ?? null,
    leader: leader ?? null,
    currentStateTimestamp: stateTimestamp,
    members: members.map(({ groupInstanceId, rebalanceTimeoutMs, sessionTimeoutMs, ...member }) => ({
      ...member,
      groupInstanceId: groupInstanceId ?? null,
      rebalanceTimeout: rebalanceTimeoutMs,
      sessionTimeout: sessionTimeoutMs,
    })),
  });
}

function decodeGroup(bytes: Buffer): PersistedGroup {
  const { protocolType, generation, protocol, leader, currentStateTimestamp, members } =
    groupMetadataValue.decode(bytes);
  return {
    protocolType,
    generation,
    ...(protocol === null ? {} : { protocol }),
    ...(leader === null ? {} : { leader }),
    stateTimestamp: currentStateTimestamp,
    members: members.map((member) => ({
      memberId: member.memberId,
      ...(member.groupInstanceId === null ? {} : { groupInstanceId: member.groupInstanceId }),
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeout < 0 ? member.sessionTimeout : member.rebalanceTimeout,
      sessionTimeoutMs: member.sessionTimeout,
      // Copy: a view would retain the entire log read buffer for the lifetime of the group.
      subscription: Buffer.from(member.subscription),
      assignment: Buffer.from(member.assignment),
    })),
  };
}
