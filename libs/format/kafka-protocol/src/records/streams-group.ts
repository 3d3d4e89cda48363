import { endpoint, keyValue, taskIds, topology } from '../apis/groups/streams-fields';
import { array, int32, int32List, int64Clamped, int8, string, struct } from '../field';
import { groupKey, memberKey } from './group-keys';
import { defineRecordSchema } from './record-schema';

const flexible = { min: 0, max: 0, flexibleFrom: 0 };
const heldTasks = { ...taskIds, assignmentEpochs: int32List('0+', { tag: 0, nullable: '0+', default: null }) };

/** Key of a Streams group's metadata record. */
export const streamsGroupMetadataKey = groupKey(17);
/**
 * A Streams group's epoch, a hash of its required topics, the last topology epoch whose topics were validated, and the
 * configs used for the last assignment. Kafka's tags 2 and 3 concern topology descriptions stored by a plugin
 * (KIP-1331).
 */
export const streamsGroupMetadataValue = defineRecordSchema(
  {
    epoch: int32('0+'),
    metadataHash: int64Clamped('0+'),
    validatedTopologyEpoch: int32('0+', { tag: 0, default: -1 }),
    lastAssignmentConfigs: array('0+', keyValue, { tag: 1, nullable: '0+', default: null }),
  },
  flexible,
);

/** Key of a Streams group member's metadata record. */
export const streamsGroupMemberKey = memberKey(19);
/** A Streams group member's client details, process id, endpoint and tags. */
export const streamsGroupMemberValue = defineRecordSchema(
  {
    instanceId: string('0+', { nullable: '0+' }),
    rackId: string('0+', { nullable: '0+' }),
    clientId: string('0+'),
    clientHost: string('0+'),
    rebalanceTimeoutMs: int32('0+', { default: -1 }),
    topologyEpoch: int32('0+'),
    processId: string('0+'),
    userEndpoint: struct('0+', endpoint, { nullable: '0+', default: null }),
    clientTags: array('0+', keyValue),
  },
  flexible,
);

/** Key of the record that stores a Streams group's target assignment epoch. */
export const streamsGroupTargetMetadataKey = groupKey(20);
/** The epoch of a Streams group's target assignment, and when it was computed. */
export const streamsGroupTargetMetadataValue = defineRecordSchema(
  { assignmentEpoch: int32('0+'), assignmentTimestamp: int64Clamped('0+', { tag: 0, default: 0 }) },
  flexible,
);

/** Key of a Streams group member's target assignment record. */
export const streamsGroupTargetMemberKey = memberKey(21);
/** The tasks in the target assignment of a Streams group member. */
export const streamsGroupTargetMemberValue = defineRecordSchema(
  { activeTasks: array('0+', taskIds), standbyTasks: array('0+', taskIds), warmupTasks: array('0+', taskIds) },
  flexible,
);

/** Key of a Streams group member's current assignment record. */
export const streamsGroupCurrentMemberKey = memberKey(22);
/**
 * A Streams group member's assigned tasks and those pending revocation. Active tasks carry the epoch in which they were
 * assigned.
 */
export const streamsGroupCurrentMemberValue = defineRecordSchema(
  {
    memberEpoch: int32('0+'),
    previousMemberEpoch: int32('0+'),
    state: int8('0+'),
    activeTasks: array('0+', heldTasks),
    standbyTasks: array('0+', heldTasks),
    warmupTasks: array('0+', heldTasks),
    activeTasksPendingRevocation: array('0+', heldTasks),
    standbyTasksPendingRevocation: array('0+', heldTasks),
    warmupTasksPendingRevocation: array('0+', heldTasks),
  },
  flexible,
);

/** Key of a Streams group's topology record. */
export const streamsGroupTopologyKey = groupKey(23);
/** A Streams group's topology: its source, repartition and changelog topics. */
export const streamsGroupTopologyValue = defineRecordSchema(topology, flexible);
