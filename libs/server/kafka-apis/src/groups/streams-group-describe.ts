import { encodeTasks, type Tasks } from '@milena/group-metadata';
import type { DescribedStreamsMember, StreamsGroupDescription } from '@milena/groups';
import { NO_AUTHORIZED_OPERATIONS, streamsGroupDescribe, type ResponseInputOf } from '@milena/kafka-protocol';
import { errorCode, errorInfo, type ErrorName } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { isRebalanceProtocolEnabled } from './group-protocol';
import { listedOffsets } from './task-offsets';
import { mapInSlices } from '../map-in-slices';

type GroupResponse = ResponseInputOf<typeof streamsGroupDescribe>['groups'][number];

/** The statuses of a topology description. Kafka stores descriptions only with a plugin, and Milena never does. */
const NOT_REQUESTED = 0;
const NOT_STORED = 1;

/** StreamsGroupDescribe: the state, topology and members of streams groups. Duplicate group ids are described once. */
export const streamsGroupDescribeApi: ApiHandler<typeof streamsGroupDescribe> = {
  api: streamsGroupDescribe,
  async handle({ groupIds, includeAuthorizedOperations, includeTopologyDescription }, context) {
    const { broker, access } = context;
    const operations = (groupId: string): number =>
      includeAuthorizedOperations ? access.operationBits('GROUP', groupId) : NO_AUTHORIZED_OPERATIONS;
    const topologyDescriptionStatus = includeTopologyDescription ? NOT_STORED : NOT_REQUESTED;
    const isOn = isRebalanceProtocolEnabled('streams', broker);
    const groups = await mapInSlices(context, new Set(groupIds), async (groupId): Promise<GroupResponse> => {
      if (!isOn) return failed(groupId, 'UNSUPPORTED_VERSION');
      if (groupId === '') return failed(groupId, 'INVALID_GROUP_ID');
      const described = await broker.groups.describeStreamsGroup(groupId);
      if (described.error !== 'NONE') return failed(groupId, described.error);
      return { ...groupResponse(described), authorizedOperations: operations(groupId), topologyDescriptionStatus };
    });
    return { groups };
  },
};

function failed(groupId: string, error: ErrorName): GroupResponse {
  const nothing = { groupState: '', groupEpoch: 0, assignmentEpoch: 0, members: [] };
  return { errorCode: errorCode(error), errorMessage: errorInfo(error).text, groupId, ...nothing };
}

function groupResponse(group: StreamsGroupDescription): GroupResponse {
  const { groupId, state, epoch, assignmentEpoch, topology, members } = group;
  const subtopologies = [...topology.subtopologies].sort((left, right) =>
    left.subtopologyId < right.subtopologyId ? -1 : 1,
  );
  return {
    errorCode: 0,
    groupId,
    groupState: state,
    groupEpoch: epoch,
    assignmentEpoch,
    topology: { epoch: topology.epoch, subtopologies },
    members: members.map(memberResponse),
    assignorName: 'sticky',
  };
}

function memberResponse(member: DescribedStreamsMember): GroupResponse['members'][number] {
  return {
    memberId: member.memberId,
    memberEpoch: member.epoch,
    instanceId: member.instanceId ?? null,
    rackId: member.rackId ?? null,
    clientId: member.clientId,
    clientHost: member.clientHost,
    topologyEpoch: member.topologyEpoch,
    processId: member.processId,
    userEndpoint: member.userEndpoint ?? null,
    clientTags: member.clientTags,
    taskOffsets: listedOffsets(member.offsets),
    taskEndOffsets: listedOffsets(member.endOffsets),
    assignment: assignment(member.assigned),
    targetAssignment: assignment(member.target),
    isClassic: false,
  };
}

function assignment({ active, standby, warmup }: Tasks) {
  return { activeTasks: encodeTasks(active), standbyTasks: encodeTasks(standby), warmupTasks: encodeTasks(warmup) };
}
