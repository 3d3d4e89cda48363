import { patternProblem } from '@milena/patterns';
import type { AssignorName } from '../group-settings';
import {
  JOIN_GROUP_MEMBER_EPOCH,
  LEAVE_GROUP_MEMBER_EPOCH,
  LEAVE_GROUP_STATIC_MEMBER_EPOCH,
  type ConsumerHeartbeatRequest,
  type HeartbeatError,
} from './consumer-heartbeat';

/**
 * Validates a ConsumerGroupHeartbeat request independently of group state. Errors: INVALID_REQUEST,
 * UNSUPPORTED_ASSIGNOR, INVALID_REGULAR_EXPRESSION.
 */
export function heartbeatProblem(
  request: ConsumerHeartbeatRequest,
  assignors: readonly AssignorName[],
): HeartbeatError | undefined {
  const { memberEpoch, serverAssignor, topicPattern = '' } = request;
  const message = memberEpoch === JOIN_GROUP_MEMBER_EPOCH ? joinProblem(request) : stayProblem(request);
  if (message !== undefined) return { error: 'INVALID_REQUEST', message };
  if (serverAssignor !== undefined && !assignors.some((name) => name === serverAssignor)) {
    const offered = `Supported assignors: ${assignors.join(', ')}.`;
    return { error: 'UNSUPPORTED_ASSIGNOR', message: `ServerAssignor ${serverAssignor} is not supported. ${offered}` };
  }
  const problem = topicPattern === '' ? undefined : patternProblem(topicPattern);
  return problem === undefined ? undefined : { error: 'INVALID_REGULAR_EXPRESSION', message: problem };
}

function emptyName({ groupId, instanceId, rackId }: ConsumerHeartbeatRequest): string | undefined {
  if (groupId === '') return 'GroupId must not be empty.';
  if (instanceId === '') return 'InstanceId must not be empty.';
  return rackId === '' ? 'RackId must not be empty.' : undefined;
}

function joinProblem(request: ConsumerHeartbeatRequest): string | undefined {
  const { rebalanceTimeoutMs, topicNames, topicPattern, owned } = request;
  const empty = emptyName(request);
  if (empty !== undefined) return empty;
  if (rebalanceTimeoutMs === undefined) return 'RebalanceTimeoutMs must be provided when joining.';
  if (owned === undefined || owned.size > 0) return 'TopicPartitions must be an empty list when joining.';
  return topicNames === undefined && topicPattern === undefined
    ? 'SubscribedTopicNames or SubscribedTopicRegex must be provided when joining.'
    : undefined;
}

function stayProblem(request: ConsumerHeartbeatRequest): string | undefined {
  const { memberEpoch, memberId, instanceId } = request;
  const empty = emptyName(request);
  if (empty !== undefined) return empty;
  if (memberEpoch < LEAVE_GROUP_STATIC_MEMBER_EPOCH) return `MemberEpoch ${memberEpoch} is invalid.`;
  if (memberId === '') return 'MemberId must not be empty.';
  const isDynamic = instanceId === undefined && memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH;
  return isDynamic ? 'InstanceId must be provided to leave temporarily (member epoch -2).' : undefined;
}

/** Whether a heartbeat leaves the group, permanently or temporarily. */
export function isLeaving({ memberEpoch }: ConsumerHeartbeatRequest): boolean {
  return memberEpoch === LEAVE_GROUP_MEMBER_EPOCH || memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH;
}
