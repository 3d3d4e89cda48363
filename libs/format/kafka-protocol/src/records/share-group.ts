import { array, int32, int32List, int64Clamped, int8, string, stringList, uuid } from '../field';
import { defineRecordSchema } from './record-schema';

const partitionsOfTopics = array('0+', { topicId: uuid('0+'), partitions: int32List('0+') });
const namedPartitions = array('0+', { topicId: uuid('0+'), topicName: string('0+'), partitions: int32List('0+') });
const flexible = { min: 0, max: 0, flexibleFrom: 0 };

/** Defines the key of a share group record (KIP-932) in `__consumer_offsets`. The key's version is the record type. */
const groupKey = (type: number) => defineRecordSchema({ groupId: string('0+') }, { min: type, max: type });
const memberKey = (type: number) =>
  defineRecordSchema({ groupId: string('0+'), memberId: string('0+') }, { min: type, max: type });

/** Key of a share group member's metadata record. */
export const shareGroupMemberKey = memberKey(10);
/** A share group member's client details and subscription. */
export const shareGroupMemberValue = defineRecordSchema(
  {
    rackId: string('0+', { nullable: '0+' }),
    clientId: string('0+'),
    clientHost: string('0+'),
    subscribedTopicNames: stringList('0+'),
  },
  flexible,
);

/** Key of a share group's metadata record. */
export const shareGroupMetadataKey = groupKey(11);
/** A share group's epoch, and a hash of its subscribed topics. Kafka's hash has 64 bits. */
export const shareGroupMetadataValue = defineRecordSchema(
  { epoch: int32('0+'), metadataHash: int64Clamped('0+') },
  flexible,
);

/** Key of the record that stores a share group's target assignment epoch. */
export const shareGroupTargetMetadataKey = groupKey(12);
/** The epoch of a share group's target assignment, and when it was computed (KIP-1263). */
export const shareGroupTargetMetadataValue = defineRecordSchema(
  { assignmentEpoch: int32('0+'), assignmentTimestamp: int64Clamped('0+', { tag: 0, default: 0 }) },
  flexible,
);

/** Key of a share group member's target assignment record. */
export const shareGroupTargetMemberKey = memberKey(13);
/** The target assignment of a share group member. */
export const shareGroupTargetMemberValue = defineRecordSchema({ topicPartitions: partitionsOfTopics }, flexible);

/** Key of a share group member's current assignment record. */
export const shareGroupCurrentMemberKey = memberKey(14);
/** The current assignment of a share group member. */
export const shareGroupCurrentMemberValue = defineRecordSchema(
  {
    memberEpoch: int32('0+'),
    previousMemberEpoch: int32('0+'),
    state: int8('0+'),
    assignedPartitions: partitionsOfTopics,
  },
  flexible,
);

/** Key of the record that lists the partitions for which a share group has state at the share coordinator. */
export const shareGroupStatePartitionsKey = groupKey(15);
/**
 * The partitions whose share-partition state is being initialized or is initialized, and the topics whose state is
 * being deleted.
 */
export const shareGroupStatePartitionsValue = defineRecordSchema(
  {
    initializingTopics: namedPartitions,
    initializedTopics: namedPartitions,
    deletingTopics: array('0+', { topicId: uuid('0+'), topicName: string('0+') }),
  },
  flexible,
);
