import { array, bytes, int32, int32List, int64Clamped, int8, string, stringList, struct, uuid } from '../field';
import { groupKey, memberKey } from './group-keys';
import { defineRecordSchema } from './record-schema';

const topicPartitions = { topicId: uuid('0+'), partitions: int32List('0+') };
const heldPartitions = array('0+', {
  ...topicPartitions,
  assignmentEpochs: int32List('0+', { tag: 0, nullable: '0+', default: null }),
});
const flexible = { min: 0, max: 0, flexibleFrom: 0 };

/** Key of a consumer group's metadata record (Kafka's ConsumerGroupMetadataKey). */
export const consumerGroupMetadataKey = groupKey(3);
/**
 * A consumer group's epoch, and a hash that detects changes to its subscribed topics (KIP-1101). Kafka's hash has 64
 * bits.
 */
export const consumerGroupMetadataValue = defineRecordSchema(
  {
    epoch: int32('0+'),
    metadataHash: int64Clamped('0+', { tag: 0, default: 0 }),
  },
  flexible,
);

/** Key of a consumer group member's metadata record (Kafka's ConsumerGroupMemberMetadataKey). */
export const consumerGroupMemberKey = memberKey(5);
/**
 * A consumer group member's client details and subscription, and its supported protocols if it uses the classic
 * protocol.
 */
export const consumerGroupMemberValue = defineRecordSchema(
  {
    instanceId: string('0+', { nullable: '0+' }),
    rackId: string('0+', { nullable: '0+' }),
    clientId: string('0+'),
    clientHost: string('0+'),
    subscribedTopicNames: stringList('0+'),
    subscribedTopicRegex: string('0+', { nullable: '0+' }),
    rebalanceTimeoutMs: int32('0+', { default: -1 }),
    serverAssignor: string('0+', { nullable: '0+' }),
    classicMemberMetadata: struct(
      '0+',
      {
        sessionTimeoutMs: int32('0+'),
        supportedProtocols: array('0+', { name: string('0+'), metadata: bytes('0+') }),
      },
      { tag: 0, nullable: '0+' },
    ),
  },
  flexible,
);

/** Key of the record that stores a consumer group's target assignment epoch. */
export const consumerGroupTargetMetadataKey = groupKey(6);
/** The epoch of a consumer group's target assignment, and when it was computed (KIP-1263). */
export const consumerGroupTargetMetadataValue = defineRecordSchema(
  { assignmentEpoch: int32('0+'), assignmentTimestamp: int64Clamped('0+', { tag: 0, default: 0 }) },
  flexible,
);

/** Key of a consumer group member's target assignment record. */
export const consumerGroupTargetMemberKey = memberKey(7);
/** The target assignment of a consumer group member. */
export const consumerGroupTargetMemberValue = defineRecordSchema(
  { topicPartitions: array('0+', topicPartitions) },
  flexible,
);

/** Key of a consumer group member's current assignment record. */
export const consumerGroupCurrentMemberKey = memberKey(8);
/**
 * A consumer group member's assigned partitions and those pending revocation, with the epoch in which each was assigned
 * (KIP-1251).
 */
export const consumerGroupCurrentMemberValue = defineRecordSchema(
  {
    memberEpoch: int32('0+'),
    previousMemberEpoch: int32('0+'),
    state: int8('0+'),
    assignedPartitions: heldPartitions,
    partitionsPendingRevocation: heldPartitions,
  },
  flexible,
);

/** Key of the record that stores the topics matched by a consumer group's regex subscription. */
export const consumerGroupRegularExpressionKey = defineRecordSchema(
  { groupId: string('0+'), regularExpression: string('0+') },
  { min: 16, max: 16 },
);
/** The topics that a regex subscription matched at a given metadata version. */
export const consumerGroupRegularExpressionValue = defineRecordSchema(
  { topics: stringList('0+'), version: int64Clamped('0+'), timestamp: int64Clamped('0+') },
  flexible,
);
