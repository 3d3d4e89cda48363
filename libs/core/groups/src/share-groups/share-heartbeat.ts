import type { ConsumerHeartbeatRequest, Refusal } from '../consumer-groups/consumer-heartbeat';
import { LEAVES } from '../consumer-groups/consumer-heartbeat';

/**
 * A ShareGroupHeartbeat request, with which a member joins, stays in or leaves a group. Undefined fields are unchanged.
 */
export type ShareHeartbeatRequest = Pick<
  ConsumerHeartbeatRequest,
  'groupId' | 'memberId' | 'memberEpoch' | 'rackId' | 'topicNames' | 'clientId' | 'clientHost'
>;

/** Validates a ShareGroupHeartbeat request independently of group state. The only error is INVALID_REQUEST. */
export function shareHeartbeatProblem(request: ShareHeartbeatRequest): Refusal | undefined {
  const { groupId, memberId, memberEpoch, rackId, topicNames } = request;
  const invalid = (message: string): Refusal => ({ error: 'INVALID_REQUEST', message });
  if (groupId === '') return invalid('GroupId must not be empty.');
  if (memberId === '') return invalid('MemberId must not be empty.');
  if (rackId === '') return invalid('RackId must not be empty.');
  if (memberEpoch < LEAVES) return invalid(`MemberEpoch ${memberEpoch} is invalid.`);
  const saysNothing = memberEpoch === 0 && (topicNames === undefined || topicNames.length === 0);
  return saysNothing ? invalid('SubscribedTopicNames must be provided when joining.') : undefined;
}
