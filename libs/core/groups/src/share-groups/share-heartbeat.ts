import type { ConsumerHeartbeatRequest, Refusal } from '../consumer-groups/consumer-heartbeat';
import { LEAVES } from '../consumer-groups/consumer-heartbeat';

/** A member of a share group joins, is alive, or leaves (ShareGroupHeartbeat). What is undefined is as before. */
export type ShareHeartbeatRequest = Pick<
  ConsumerHeartbeatRequest,
  'groupId' | 'memberId' | 'memberEpoch' | 'rackId' | 'topicNames' | 'clientId' | 'clientHost'
>;

/** Why a heartbeat makes no sense, whatever the group is like: INVALID_REQUEST. */
export function shareHeartbeatProblem(request: ShareHeartbeatRequest): Refusal | undefined {
  const { groupId, memberId, memberEpoch, rackId, topicNames } = request;
  const invalid = (message: string): Refusal => ({ error: 'INVALID_REQUEST', message });
  if (groupId === '') return invalid('the group id is empty');
  if (memberId === '') return invalid('the member id is empty');
  if (rackId === '') return invalid('the rack id is empty');
  if (memberEpoch < LEAVES) return invalid(`there is no member epoch ${memberEpoch}`);
  const saysNothing = memberEpoch === 0 && (topicNames === undefined || topicNames.length === 0);
  return saysNothing ? invalid('who joins has to say what it reads') : undefined;
}
