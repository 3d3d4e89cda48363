import { groupWriteError, type ErrorName } from '@milena/model';
import type { GroupContext } from '../group-context';
import type { JoinGroupResponse } from '../membership-requests';
import type { Respond } from '../outbox';
import type { ClassicGroup } from './classic-group';
import type { GroupMember } from './group-member';
import {
  completeJoinRequest,
  completeSyncRequest,
  failedJoin,
  failedSync,
  keepAlive,
  reportMember,
} from './membership';
import { persistGroup } from './persist-group';
import { completeJoinIfAllJoined, joinedResponse, rebalance } from './rebalance';

/** A static member that rejoins without a member id, typically after a restart. */
export interface StaticRejoin {
  readonly former: GroupMember;
  /** The member's new incarnation. */
  readonly member: GroupMember;
  readonly respond: Respond<JoinGroupResponse>;
  readonly supportsSkippingAssignment: boolean;
}

/**
 * Replaces a static member with its new incarnation (KIP-345), which inherits the assignment; the old one is fenced. A
 * stable group does not rebalance unless its selected protocol changes.
 */
export function replaceStaticMember(context: GroupContext, group: ClassicGroup, back: StaticRejoin): void {
  const { former, member, respond } = back;
  const formerLeader = group.leaderId ?? '';
  exchange(context, group, former, member);
  member.awaitingJoin = respond;
  switch (group.state) {
    case 'Stable':
      if (group.selectProtocol() === group.protocolName)
        rejoinWithoutRebalance(context, group, { ...back, formerLeader });
      else rebalance(context, group, `static member ${member.memberId} rejoined with different protocols`, member);
      return;
    case 'CompletingRebalance':
      // The leader may already have the old member id, and would assign nothing to the new one.
      return rebalance(context, group, `static member ${member.memberId} rejoined`, member);
    default:
      reportMember(context, group, 'member joined', member);
      return completeJoinIfAllJoined(context, group);
  }
}

function exchange(context: GroupContext, group: ClassicGroup, former: GroupMember, member: GroupMember): void {
  completeJoinRequest(context, former, failedJoin(former.memberId, 'FENCED_INSTANCE_ID'));
  completeSyncRequest(context, former, failedSync('FENCED_INSTANCE_ID'));
  context.deadlines.clear(former.session);
  member.assignment = former.assignment;
  group.replace(former, member);
  keepAlive(context, member);
}

function rejoinWithoutRebalance(
  context: GroupContext,
  group: ClassicGroup,
  { former, member, formerLeader, supportsSkippingAssignment }: StaticRejoin & { readonly formerLeader: string },
): void {
  const response = (): JoinGroupResponse => {
    const joined = joinedResponse(group, member);
    if (supportsSkippingAssignment) return { ...joined, skipAssignment: group.leaderId === member.memberId };
    // Report the old leader id, so that a client without KIP-814 does not compute an assignment (KIP-345).
    return { ...joined, leader: formerLeader, members: [] };
  };
  const settled = (error: ErrorName | undefined): void => {
    if (group.members.get(member.memberId) !== member) return;
    if (error === undefined) {
      if (group.state !== 'Stable') return;
      completeJoinRequest(context, member, response());
      keepAlive(context, member);
      return;
    }
    completeJoinRequest(context, member, failedJoin('', groupWriteError(error)));
    if (group.state === 'Stable') exchange(context, group, member, former);
  };
  persistGroup(context, group, { operation: 'static member', assignmentOf: ({ assignment }) => assignment, settled });
}
