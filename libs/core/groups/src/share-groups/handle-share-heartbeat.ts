import {
  hasSamePartitions,
  INITIAL_SHARE_ASSIGNMENT,
  NO_PARTITIONS,
  type ShareMember,
  type ShareCurrentAssignment,
} from '@milena/group-metadata';
import { failure, success, type Result } from '@milena/model';
import { JOIN_GROUP_MEMBER_EPOCH, type ConsumerHeartbeatResponse } from '../consumer-groups/consumer-heartbeat';
import { maybeUpdateShareTargetAssignment } from './share-target-assignment';
import type { ShareGroupEdit } from './share-group-edit';
import type { ShareHeartbeatRequest } from './share-heartbeat';

/**
 * Handles the heartbeat of a joining or existing share group member and returns its assignment. There is no revocation
 * phase, because members can share a partition. Errors: UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, GROUP_MAX_SIZE_REACHED.
 */
export function handleShareHeartbeat(
  edit: ShareGroupEdit,
  request: ShareHeartbeatRequest,
): Result<ConsumerHeartbeatResponse> {
  const { memberId, memberEpoch, topicNames } = request;
  const admitted = admit(edit, request);
  if (!admitted.ok) return admitted;
  updateShareMember(edit, request);
  edit.markInitializing();
  maybeUpdateShareTargetAssignment(edit);
  const before = edit.group.positions.get(memberId) ?? INITIAL_SHARE_ASSIGNMENT;
  const position = nextShareAssignment(edit, memberId, before);
  if (position !== before) edit.write({ kind: 'position', memberId, value: position });
  // A member that sends its previous epoch has missed the response with the current one.
  const hasMissed = memberEpoch !== before.epoch;
  const hasChanged =
    memberEpoch === JOIN_GROUP_MEMBER_EPOCH ||
    hasMissed ||
    topicNames !== undefined ||
    !hasSamePartitions(before.assigned, position.assigned);
  return success({
    error: 'NONE',
    memberId,
    memberEpoch: position.epoch,
    heartbeatIntervalMs: edit.around.settings.heartbeatIntervalMs,
    ...(hasChanged ? { assigned: position.assigned } : {}),
  });
}

function admit({ group, around }: ShareGroupEdit, request: ShareHeartbeatRequest): Result<void> {
  const { membersMax } = around.settings;
  const { memberId, memberEpoch } = request;
  const isMember = group.members.has(memberId);
  if (memberEpoch === JOIN_GROUP_MEMBER_EPOCH) {
    if (isMember || group.members.size < membersMax) return success(undefined);
    return failure('GROUP_MAX_SIZE_REACHED', `The share group has reached its maximum size of ${membersMax} members.`);
  }
  if (!isMember) return failure('UNKNOWN_MEMBER_ID', `Member ${memberId} is not a member of the group.`);
  const { epoch, previousEpoch } = group.positions.get(memberId) ?? INITIAL_SHARE_ASSIGNMENT;
  // The response with the new epoch may have been lost.
  if (memberEpoch === epoch || (memberEpoch === previousEpoch && memberEpoch < epoch)) return success(undefined);
  return failure(
    'FENCED_MEMBER_EPOCH',
    `Member ${memberId} has epoch ${epoch}, not ${memberEpoch}. It must rejoin the group.`,
  );
}

function updateShareMember(edit: ShareGroupEdit, request: ShareHeartbeatRequest): void {
  const { memberId, clientId, clientHost } = request;
  const before = edit.group.members.get(memberId);
  const rackId = request.rackId ?? before?.rackId;
  const topicNames = [...new Set(request.topicNames ?? before?.topicNames ?? [])].sort();
  const member: ShareMember = { clientId, clientHost, topicNames, ...(rackId === undefined ? {} : { rackId }) };
  const readsOthers = before?.topicNames.join() !== topicNames.join();
  const isSame = !readsOthers && before.rackId === rackId && before.clientId === clientId;
  if (!isSame || before.clientHost !== clientHost) edit.write({ kind: 'member', memberId, value: member });
  if (readsOthers || edit.topicsHash() !== edit.group.topicsHash) edit.bumpEpoch();
}

function nextShareAssignment(
  { group }: ShareGroupEdit,
  memberId: string,
  before: ShareCurrentAssignment,
): ShareCurrentAssignment {
  const epoch = group.assignmentEpoch;
  const assigned = group.targets.get(memberId) ?? NO_PARTITIONS;
  if (before.epoch === epoch && hasSamePartitions(before.assigned, assigned)) return before;
  return { epoch, previousEpoch: before.epoch === epoch ? before.previousEpoch : before.epoch, assigned };
}
