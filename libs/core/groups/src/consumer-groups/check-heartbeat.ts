import { patternProblem } from '@milena/patterns';
import type { AssignorName } from '../group-settings';
import { JOINS, LEAVES, STEPS_OUT, type ConsumerHeartbeatRequest, type Refusal } from './consumer-heartbeat';

/** Why a heartbeat makes no sense, whatever the group is like: INVALID_REQUEST, UNSUPPORTED_ASSIGNOR, INVALID_REGULAR_EXPRESSION. */
export function heartbeatProblem(
  request: ConsumerHeartbeatRequest,
  assignors: readonly AssignorName[],
): Refusal | undefined {
  const { memberEpoch, serverAssignor, topicPattern = '' } = request;
  const message = memberEpoch === JOINS ? joinProblem(request) : stayProblem(request);
  if (message !== undefined) return { error: 'INVALID_REQUEST', message };
  if (serverAssignor !== undefined && !assignors.some((name) => name === serverAssignor)) {
    const offered = `there are ${assignors.join(', ')}`;
    return { error: 'UNSUPPORTED_ASSIGNOR', message: `there is no assignor ${serverAssignor}; ${offered}` };
  }
  const problem = topicPattern === '' ? undefined : patternProblem(topicPattern);
  return problem === undefined ? undefined : { error: 'INVALID_REGULAR_EXPRESSION', message: problem };
}

function emptyName({ groupId, instanceId, rackId }: ConsumerHeartbeatRequest): string | undefined {
  if (groupId === '') return 'the group id is empty';
  if (instanceId === '') return 'the instance id is empty';
  return rackId === '' ? 'the rack id is empty' : undefined;
}

function joinProblem(request: ConsumerHeartbeatRequest): string | undefined {
  const { rebalanceTimeoutMs, topicNames, topicPattern, owned } = request;
  const empty = emptyName(request);
  if (empty !== undefined) return empty;
  if (rebalanceTimeoutMs === undefined) return 'who joins has to say its rebalance timeout';
  if (owned === undefined || owned.size > 0) return 'who joins must have no partitions, and say so';
  return topicNames === undefined && topicPattern === undefined ? 'who joins has to say what it reads' : undefined;
}

function stayProblem(request: ConsumerHeartbeatRequest): string | undefined {
  const { memberEpoch, memberId, instanceId } = request;
  const empty = emptyName(request);
  if (empty !== undefined) return empty;
  if (memberEpoch < STEPS_OUT) return `there is no member epoch ${memberEpoch}`;
  if (memberId === '') return 'the member id is empty';
  const isDynamic = instanceId === undefined && memberEpoch === STEPS_OUT;
  return isDynamic ? 'only a static member can go away for a while' : undefined;
}

/** Whether a member says that it goes. */
export function isLeaving({ memberEpoch }: ConsumerHeartbeatRequest): boolean {
  return memberEpoch === LEAVES || memberEpoch === STEPS_OUT;
}
