import { defineApi } from '../../api';
import { array, bool, int16, int32, int32List, int64, int8, string, struct } from '../../field';
import { endpoint, keyValue, taskIds, taskOffset, topology } from './streams-fields';

const unchanged = { nullable: '0+', default: null } as const;
const topicPartitions = { topic: string('0+'), partitions: int32List('0+') };

/**
 * StreamsGroupHeartbeat (88): the single request with which a Kafka Streams member joins, stays in and leaves a group,
 * and receives its tasks (KIP-1071). Null and -1 mean "unchanged". v1 whether a topology description is required
 * (KIP-1331), a 64-bit acceptable recovery lag, and a status for missing client tags.
 */
export const streamsGroupHeartbeat = defineApi({
  key: 88,
  name: 'StreamsGroupHeartbeat',
  versions: { min: 0, max: 1 },
  flexibleSince: 0,
  request: {
    groupId: string('0+'),
    memberId: string('0+'),
    memberEpoch: int32('0+'),
    endpointInformationEpoch: int32('0+'),
    instanceId: string('0+', unchanged),
    rackId: string('0+', unchanged),
    rebalanceTimeoutMs: int32('0+', { default: -1 }),
    topology: struct('0+', topology, unchanged),
    activeTasks: array('0+', taskIds, unchanged),
    standbyTasks: array('0+', taskIds, unchanged),
    warmupTasks: array('0+', taskIds, unchanged),
    processId: string('0+', unchanged),
    userEndpoint: struct('0+', endpoint, unchanged),
    clientTags: array('0+', keyValue, unchanged),
    taskOffsets: array('0+', taskOffset, unchanged),
    taskEndOffsets: array('0+', taskOffset, unchanged),
    shutdownApplication: bool('0+', { default: false }),
  },
  response: {
    throttleTimeMs: int32('0+', { default: 0 }),
    errorCode: int16('0+'),
    errorMessage: string('0+', unchanged),
    memberId: string('0+', { default: '' }),
    memberEpoch: int32('0+', { default: 0 }),
    heartbeatIntervalMs: int32('0+', { default: 0 }),
    acceptableRecoveryLagLegacy: int32('0', { default: 0 }),
    taskOffsetIntervalMs: int32('0+', { default: 0 }),
    acceptableRecoveryLag: int64('1+', { default: -1 }),
    status: array('0+', { statusCode: int8('0+'), statusDetail: string('0+') }, { nullable: '0+' }),
    activeTasks: array('0+', taskIds, unchanged),
    standbyTasks: array('0+', taskIds, unchanged),
    warmupTasks: array('0+', taskIds, unchanged),
    topologyDescriptionRequired: bool('1+', { default: false }),
    endpointInformationEpoch: int32('0+', { default: 0 }),
    partitionsByUserEndpoint: array(
      '0+',
      {
        userEndpoint: struct('0+', endpoint),
        activePartitions: array('0+', topicPartitions),
        standbyPartitions: array('0+', topicPartitions),
      },
      unchanged,
    ),
  },
});
