import type { ConsumerHeartbeatRequest, HeartbeatError } from '../consumer-groups/consumer-heartbeat';
import { LEAVE_GROUP_MEMBER_EPOCH } from '../consumer-groups/consumer-heartbeat';

/**
 * A ShareGroupHeartbeat request, with which a member joins, stays in or leaves a group. Undefined fields are unchanged.
 */
export type ShareHeartbeatRequest = Pick<
  ConsumerHeartbeatRequest,
  'groupId' | 'memberId' | 'memberEpoch' | 'rackId' | 'topicNames' | 'clientId' | 'clientHost'
>;

/** Validates a ShareGroupHeartbeat request independently of group state. The only error is INVALID_REQUEST. */
export function shareHeartbeatProblem(request: ShareHeartbeatRequest): HeartbeatError | undefined {
  const { groupId, memberId, memberEpoch, rackId, topicNames } = request;
  const invalid = (message: string): HeartbeatError => ({ error: 'INVALID_REQUEST', message });
  if (groupId === '') return invalid('GroupId must not be empty.');
  if (memberId === '') return invalid('MemberId must not be empty.');
  if (rackId === '') return invalid('RackId must not be empty.');
  if (memberEpoch < LEAVE_GROUP_MEMBER_EPOCH) return invalid(`MemberEpoch ${memberEpoch} is invalid.`);
  const lacksSubscription = memberEpoch === 0 && (topicNames === undefined || topicNames.length === 0);
  return lacksSubscription ? invalid('SubscribedTopicNames must be provided when joining.') : undefined;
}
