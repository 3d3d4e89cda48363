import { groupWriteError, type ErrorName } from '@milena/model';
import type { GroupContext } from '../group-context';
import type { SyncGroupRequest, SyncGroupResponse } from '../membership-requests';
import type { Respond } from '../outbox';
import { assignmentOf, propagateAssignments, resetAssignmentsWithError } from './assignment';
import type { ClassicGroup } from './classic-group';
import type { GroupMember } from './group-member';
import { memberError } from './member-checks';
import { completeSyncRequest, failedSync, reportMember } from './membership';
import { persistGroup } from './persist-group';
import { rebalance } from './rebalance';

const NO_ASSIGNMENT = Buffer.alloc(0);

/** Handles SyncGroup: returns the member's assignment once the leader has sent it and it is persisted. */
export function syncGroup(
  context: GroupContext,
  group: ClassicGroup,
  request: SyncGroupRequest,
  respond: Respond<SyncGroupResponse>,
): void {
  const reject = (error: ErrorName): void => context.outbox.addResponse(respond, failedSync(error));
  const error = syncError(group, request);
  const member = group.members.get(request.memberId);
  if (error !== undefined || member === undefined) return reject(error ?? 'UNKNOWN_MEMBER_ID');
  switch (group.state) {
    case 'PreparingRebalance':
      return reject('REBALANCE_IN_PROGRESS');
    case 'Stable':
      noteSync(context, group, member);
      return context.outbox.addResponse(respond, assignmentOf(group, member));
    case 'CompletingRebalance':
      noteSync(context, group, member);
      completeSyncRequest(context, member, failedSync('REBALANCE_IN_PROGRESS'));
      member.awaitingSync = respond;
      if (group.leaderId === member.memberId) assign(context, group, member, request);
      return;
    default:
      return reject('UNKNOWN_MEMBER_ID');
  }
}

function syncError(group: ClassicGroup, request: SyncGroupRequest): ErrorName | undefined {
  if (group.state === 'Dead') return 'COORDINATOR_NOT_AVAILABLE';
  const error = memberError(group, request);
  if (error !== undefined) return error;
  if (request.generationId !== group.generationId) return 'ILLEGAL_GENERATION';
  const { protocolType = group.protocolType, protocolName = group.protocolName } = request;
  const isConsistent = protocolType === group.protocolType && protocolName === group.protocolName;
  return isConsistent ? undefined : 'INCONSISTENT_GROUP_PROTOCOL';
}

function noteSync(context: GroupContext, group: ClassicGroup, member: GroupMember): void {
  group.pendingSync.delete(member.memberId);
  if (group.pendingSync.size === 0) context.deadlines.clear(group.deadlines.sync);
}

/** Persists the leader's assignment, then sends it to the members. */
function assign(context: GroupContext, group: ClassicGroup, leader: GroupMember, request: SyncGroupRequest): void {
  const { groupId, generationId } = group;
  if (group.assigningGeneration === generationId) return;
  group.assigningGeneration = generationId;
  reportMember(context, group, 'leader sent assignment', leader);
  const assignments = new Map(request.assignments.map(({ memberId, assignment }) => [memberId, assignment]));
  persistGroup(context, group, {
    operation: 'assignment',
    assignmentOf: ({ memberId }) => assignments.get(memberId) ?? NO_ASSIGNMENT,
    settled: (error) => {
      // A member may have joined or left during the write, which starts another rebalance.
      if (group.state !== 'CompletingRebalance' || group.generationId !== generationId) return;
      group.assigningGeneration = undefined;
      if (error === undefined) {
        propagateAssignments(context, group, assignments);
        group.transitionTo('Stable', context.now().wallMs);
        context.outbox.count('completed rebalance');
        context.outbox.report({ type: 'ended', groupId, outcome: 'stable' });
        context.logger.info('group is stable', { groupId, generationId });
      } else {
        context.outbox.report({ type: 'failed', groupId, error });
        resetAssignmentsWithError(context, group, groupWriteError(error));
        rebalance(context, group, `failed to persist assignment: ${error}`);
      }
    },
  });
}
