import { defineApi } from '../../api';
import { array, bool, int16, int32, int8, string, stringList, struct } from '../../field';
import { NO_AUTHORIZED_OPERATIONS } from '../topics/metadata';
import { endpoint, internalTopic, keyValue, taskIds, taskOffset, topologyDescription } from './streams-fields';

const nothing = { nullable: '0+', default: null } as const;
const assignment = {
  activeTasks: array('0+', taskIds),
  standbyTasks: array('0+', taskIds),
  warmupTasks: array('0+', taskIds),
};

const topology = {
  epoch: int32('0+'),
  subtopologies: array(
    '0+',
    {
      subtopologyId: string('0+'),
      sourceTopics: stringList('0+'),
      repartitionSinkTopics: stringList('0+'),
      stateChangelogTopics: array('0+', internalTopic),
      repartitionSourceTopics: array('0+', internalTopic),
    },
    nothing,
  ),
};

/**
 * StreamsGroupDescribe (89): the state, topology and members of Kafka Streams groups (KIP-1071). v1 topology
 * description (KIP-1331) and assignor name (KIP-1357).
 */
export const streamsGroupDescribe = defineApi({
  key: 89,
  name: 'StreamsGroupDescribe',
  versions: { min: 0, max: 1 },
  flexibleSince: 0,
  request: {
    groupIds: stringList('0+'),
    includeAuthorizedOperations: bool('0+'),
    includeTopologyDescription: bool('1+'),
  },
  response: {
    throttleTimeMs: int32('0+', { default: 0 }),
    groups: array('0+', {
      errorCode: int16('0+'),
      errorMessage: string('0+', nothing),
      groupId: string('0+'),
      groupState: string('0+'),
      groupEpoch: int32('0+'),
      assignmentEpoch: int32('0+'),
      topology: struct('0+', topology, nothing),
      members: array('0+', {
        memberId: string('0+'),
        memberEpoch: int32('0+'),
        instanceId: string('0+', nothing),
        rackId: string('0+', nothing),
        clientId: string('0+'),
        clientHost: string('0+'),
        topologyEpoch: int32('0+'),
        processId: string('0+'),
        userEndpoint: struct('0+', endpoint, nothing),
        clientTags: array('0+', keyValue),
        taskOffsets: array('0+', taskOffset),
        taskEndOffsets: array('0+', taskOffset),
        assignment: struct('0+', assignment),
        targetAssignment: struct('0+', assignment),
        isClassic: bool('0+'),
      }),
      authorizedOperations: int32('0+', { default: NO_AUTHORIZED_OPERATIONS }),
      topologyDescription: struct('1+', topologyDescription, { nullable: '1+', default: null }),
      topologyDescriptionStatus: int8('1+', { default: 0 }),
      assignorName: string('1+', { nullable: '1+', default: null }),
    }),
  },
});
