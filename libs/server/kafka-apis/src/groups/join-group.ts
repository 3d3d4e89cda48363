import { joinGroup, type RequestOf } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { clientHost } from '../client-host';

/** First version in which a new member is assigned a member id before it joins (KIP-394). */
const KNOWN_MEMBER_ID_SINCE = 4;
/** First version in which a missing protocol name is null. */
const NULL_PROTOCOL_SINCE = 7;
/** First version in which the group leader can be instructed to skip the assignment (KIP-814). */
const SKIPS_ASSIGNMENT_SINCE = 9;

/** JoinGroup: responds when the next generation of the group has formed. */
export const joinGroupApi: ApiHandler<typeof joinGroup> = {
  api: joinGroup,
  async handle(request, { broker, apiVersion, clientId, connection, disconnectedMembers }) {
    const { groupId, groupInstanceId, reason } = request;
    disconnectedMembers.recordActivity(request, connection);
    const joined = await broker.groups.joinGroup({
      groupId,
      memberId: request.memberId,
      ...(groupInstanceId === null ? {} : { groupInstanceId }),
      clientId: clientId ?? '',
      clientHost: clientHost(connection.remoteAddress),
      protocolType: request.protocolType,
      // Copy the metadata: the group retains it, and the request buffer is reused.
      protocols: request.protocols.map(({ name, metadata }) => ({ name, metadata: Buffer.from(metadata) })),
      sessionTimeoutMs: request.sessionTimeoutMs,
      rebalanceTimeoutMs: rebalanceTimeoutMs(request, apiVersion),
      requiresKnownMemberId: apiVersion >= KNOWN_MEMBER_ID_SINCE,
      supportsSkippingAssignment: apiVersion >= SKIPS_ASSIGNMENT_SINCE,
      ...(reason === null ? {} : { reason }),
    });
    const { memberId } = joined;
    const leave = () => broker.groups.leaveGroup({ groupId, members: [{ memberId, reason: 'its connection closed' }] });
    if (groupInstanceId === null && memberId !== '')
      disconnectedMembers.joined({ groupId, memberId }, connection, leave);
    return {
      errorCode: errorCode(joined.error),
      generationId: joined.generationId,
      protocolType: joined.protocolType ?? null,
      protocolName: joined.protocolName ?? (apiVersion >= NULL_PROTOCOL_SINCE ? null : ''),
      leader: joined.leader,
      skipAssignment: joined.skipAssignment,
      memberId,
      members: joined.members.map((member) => ({ ...member, groupInstanceId: member.groupInstanceId ?? null })),
    };
  },
};

/** Version 0 has no rebalance timeout and uses the session timeout instead. */
function rebalanceTimeoutMs(request: RequestOf<typeof joinGroup>, version: number): number {
  return version === 0 ? request.sessionTimeoutMs : request.rebalanceTimeoutMs;
}
