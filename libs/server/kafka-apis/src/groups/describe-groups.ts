import type { GroupDescription } from '@milena/groups';
import { describeGroups, NO_AUTHORIZED_OPERATIONS, type ResponseInputOf } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { mapInSlices } from '../map-in-slices';

type GroupResponse = ResponseInputOf<typeof describeGroups>['groups'][number];

/** First version that returns GROUP_ID_NOT_FOUND for an unknown group (KIP-1043). */
const MISSING_GROUPS_SINCE = 6;

/**
 * DescribeGroups: the state and members of groups that this broker coordinates. Duplicate group ids are described once.
 */
export const describeGroupsApi: ApiHandler<typeof describeGroups> = {
  api: describeGroups,
  async handle({ groups, includeAuthorizedOperations }, context) {
    const { broker, access, apiVersion } = context;

    const operations = (groupId: string): number =>
      includeAuthorizedOperations ? access.operationBits('GROUP', groupId) : NO_AUTHORIZED_OPERATIONS;
    return {
      groups: await mapInSlices(context, new Set(groups), async (groupId) => ({
        ...groupResponse(await broker.groups.describeGroup(groupId), apiVersion),
        authorizedOperations: operations(groupId),
      })),
    };
  },
};

function groupResponse(group: GroupDescription, version: number): GroupResponse {
  const { error, groupId, state, protocolType, protocol, members } = group;
  const isMissing = error === 'NONE' && state === 'Dead' && version >= MISSING_GROUPS_SINCE;
  return {
    errorCode: errorCode(isMissing ? 'GROUP_ID_NOT_FOUND' : error),
    errorMessage: isMissing ? `group ${groupId} not found` : null,
    groupId,
    groupState: error === 'NONE' ? state : '',
    protocolType,
    protocolData: protocol,
    members: members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId ?? null,
      clientId: member.clientId,
      clientHost: member.clientHost,
      memberMetadata: member.metadata,
      memberAssignment: member.assignment,
    })),
  };
}
