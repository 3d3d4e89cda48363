import type { ConsumerGroup } from '@milena/group-metadata';
import { failure, success, type ErrorName, type Result } from '@milena/model';
import { failedJoin, failedSync } from '../../classic-groups/membership';
import type { GroupContext } from '../../group-context';
import type {
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  LeavingMember,
  LeftMember,
  SyncGroupRequest,
  SyncGroupResponse,
} from '../../membership-requests';
import type { Respond } from '../../outbox';
import type { ConsumerGroups } from '../consumer-groups';
import type { GroupEdit } from '../group-edit';
import { classicMember, hasToRejoin, syncConsumerGroup } from './classic-member';
import { hasCommonProtocol, joinConsumerGroup } from './join-group';

/**
 * Handles classic protocol requests for consumer groups (KIP-848), which have both kinds of member during an online
 * upgrade.
 */
export class ClassicRequests {
  constructor(
    private readonly context: GroupContext,
    private readonly groups: ConsumerGroups,
  ) {}

  joinGroup(edit: GroupEdit, request: JoinGroupRequest, respond: Respond<JoinGroupResponse>): void {
    const { outbox, newMemberId } = this.context;
    const { groupId, groupInstanceId, clientId, requiresKnownMemberId, rebalanceTimeoutMs, sessionTimeoutMs } = request;
    const { canUpgrade, canDowngrade } = edit.around.settings;
    // Unlike a classic group, Kafka's consumer group does not return the member id of a rejected request.
    const reject = (error: ErrorName): void => outbox.addResponse(respond, failedJoin('', error));
    // group.consumer.migration.policy=disabled allows no group with members of both protocols.
    if (!canUpgrade && !canDowngrade) return reject('INCONSISTENT_GROUP_PROTOCOL');
    const memberId = request.memberId === '' ? newMemberId(groupInstanceId ?? clientId) : request.memberId;
    if (!hasCommonProtocol(edit.group, memberId, request)) return reject('INCONSISTENT_GROUP_PROTOCOL');
    if (request.memberId === '' && groupInstanceId === undefined && requiresKnownMemberId) {
      return outbox.addResponse(respond, failedJoin(memberId, 'MEMBER_ID_REQUIRED'));
    }
    const isReplacing = groupInstanceId !== undefined && edit.group.staticMembers.has(groupInstanceId);
    const joined = joinConsumerGroup(edit, request, memberId);
    if (!joined.ok) return reject(joined.error.code);
    // Static members that are rolled back to the classic protocol never leave, which would downgrade the group.
    if (isReplacing) this.groups.maybeDowngrade(edit);
    const { deadlines } = this.groups;
    deadlines.resetSessionTimeout(groupId, memberId, sessionTimeoutMs);
    deadlines.scheduleRebalanceTimeout(groupId, memberId, { timeoutMs: rebalanceTimeoutMs, isNewStep: true });
    this.groups.respondWhenCommitted(edit, respond, {
      operation: 'classic member joins',
      response: joined.value,
      errorResponse: (error) => failedJoin('', error),
    });
  }

  syncGroup(edit: GroupEdit, request: SyncGroupRequest, respond: Respond<SyncGroupResponse>): void {
    const { groupId, memberId } = request;
    const synced = syncConsumerGroup(edit, request);
    if (!synced.ok) return this.context.outbox.addResponse(respond, failedSync(synced.error.code));
    const classic = edit.group.members.get(memberId)?.classic;
    if (classic !== undefined) this.groups.deadlines.resetSessionTimeout(groupId, memberId, classic.sessionTimeoutMs);
    this.groups.deadlines.cancelRebalanceTimeout(groupId, memberId);
    this.groups.respondWhenCommitted(edit, respond, {
      operation: 'classic member syncs',
      response: synced.value,
      errorResponse: failedSync,
    });
  }

  heartbeat(edit: GroupEdit, request: HeartbeatRequest, respond: Respond<HeartbeatResponse>): void {
    const { groupId, memberId } = request;
    const found = classicMember(edit.group, request);
    if (!found.ok) return this.context.outbox.addResponse(respond, { error: found.error.code });
    const { classic, rebalanceTimeoutMs } = found.value.member;
    this.groups.deadlines.resetSessionTimeout(groupId, memberId, classic.sessionTimeoutMs);
    const mustRejoin = hasToRejoin(edit, memberId);
    if (mustRejoin) {
      this.groups.deadlines.scheduleRebalanceTimeout(groupId, memberId, {
        timeoutMs: rebalanceTimeoutMs,
        isNewStep: false,
      });
    }
    this.groups.respondWhenCommitted(edit, respond, {
      operation: 'classic heartbeat',
      response: { error: mustRejoin ? 'REBALANCE_IN_PROGRESS' : 'NONE' },
      errorResponse: (error) => ({ error }),
    });
  }

  /** Handles LeaveGroup for members of either protocol, since admin clients use it to remove both kinds. */
  leaveGroup(edit: GroupEdit, { members }: LeaveGroupRequest, respond: Respond<LeaveGroupResponse>): void {
    const gone = new Set<string>();
    const left = members.map((leaving): LeftMember => {
      const { groupInstanceId } = leaving;
      const instance = groupInstanceId === undefined ? {} : { groupInstanceId };
      const found = leavingId(edit.group, leaving);
      if (!found.ok) return { memberId: leaving.memberId, ...instance, error: found.error.code };
      const memberId = found.value;
      const error = gone.has(memberId) ? 'UNKNOWN_MEMBER_ID' : 'NONE';
      gone.add(memberId);
      return { memberId: leaving.memberId, ...instance, error };
    });
    if (gone.size > 0) this.groups.remove(edit, [...gone]);
    this.groups.respondWhenCommitted<LeaveGroupResponse>(edit, respond, {
      operation: 'members leave',
      response: { error: 'NONE', members: left },
      errorResponse: (error) => ({ error, members: [] }),
    });
  }
}

function leavingId(
  { members, staticMembers }: ConsumerGroup,
  { memberId, groupInstanceId }: LeavingMember,
): Result<string> {
  const holder = groupInstanceId === undefined ? memberId : staticMembers.get(groupInstanceId);
  if (holder === undefined || !members.has(holder))
    return failure('UNKNOWN_MEMBER_ID', 'The member is not a member of the group.');
  const isMeant = memberId === '' || memberId === holder;
  return isMeant ? success(holder) : failure('FENCED_INSTANCE_ID', 'The instance id belongs to another member.');
}
