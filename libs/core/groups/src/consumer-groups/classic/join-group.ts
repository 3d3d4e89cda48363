import { unlessMalformed } from '@milena/bytes';
import type { ConsumerGroup, ConsumerMember } from '@milena/group-metadata';
import { consumerSubscription } from '@milena/kafka-protocol';
import { failure, success, type Result } from '@milena/model';
import { CONSUMER_PROTOCOL_TYPE } from '../../classic-groups/subscribed-topics';
import type { JoinGroupRequest, JoinGroupResponse } from '../../membership-requests';
import { validateInstanceId, replaceMember } from '../admit-member';
import { changeMember } from '../change-member';
import { reconcileMember } from '../handle-heartbeat';
import type { GroupEdit } from '../group-edit';
import { maybeUpdateTargetAssignment } from '../target-assignment';
import { partitionsByName } from './upgrade';

type Subscription = ReturnType<typeof consumerSubscription.decode>;

/**
 * Handles JoinGroup from a classic client of a consumer group (KIP-848), which joins or rejoins to reconcile.
 * `memberId` is its existing or newly generated id. A member's generation id is its member epoch; there is no leader.
 */
export function joinConsumerGroup(
  edit: GroupEdit,
  request: JoinGroupRequest,
  memberId: string,
): Result<JoinGroupResponse> {
  const subscription = subscriptionOf(edit.group, memberId, request);
  if (subscription === undefined)
    return failure(
      'INCONSISTENT_GROUP_PROTOCOL',
      'The member supports no protocol that all other classic members support.',
    );
  const admitted = admit(edit, request, memberId);
  if (!admitted.ok) return admitted;
  changeMember(edit, memberId, memberOf(request, subscription));
  maybeUpdateTargetAssignment(edit);
  const owned = partitionsByName(subscription.ownedPartitions, edit.around.topics);
  const { epoch } = reconcileMember(edit, memberId, owned);
  return success({
    error: 'NONE',
    generationId: epoch,
    protocolType: CONSUMER_PROTOCOL_TYPE,
    ...(request.protocols[0] === undefined ? {} : { protocolName: request.protocols[0].name }),
    leader: '',
    skipAssignment: false,
    memberId,
    members: [],
  });
}

/** Whether the member is a consumer, and has a protocol in common with the other classic members. */
export function hasCommonProtocol(
  { members }: ConsumerGroup,
  memberId: string,
  { protocolType, protocols }: JoinGroupRequest,
): boolean {
  const others = members.filter(({ classic }, id) => classic !== undefined && id !== memberId);
  const isCommon = (name: string): boolean =>
    others.every(({ classic }) => classic?.protocols.some((protocol) => protocol.name === name) === true);
  return protocolType === CONSUMER_PROTOCOL_TYPE && protocols.some(({ name }) => isCommon(name));
}

/** Parses the member's subscription. Returns undefined if it is malformed, or the member has no common protocol. */
function subscriptionOf(group: ConsumerGroup, memberId: string, request: JoinGroupRequest): Subscription | undefined {
  const [first] = request.protocols;
  if (first === undefined || !hasCommonProtocol(group, memberId, request)) return undefined;
  return unlessMalformed(() => consumerSubscription.decode(first.metadata));
}

function admit(
  edit: GroupEdit,
  { memberId: claimed, groupInstanceId }: JoinGroupRequest,
  memberId: string,
): Result<void> {
  const { members, staticMembers } = edit.group;
  const holder = groupInstanceId === undefined ? undefined : staticMembers.get(groupInstanceId);
  if (groupInstanceId !== undefined && claimed !== '') return validateInstanceId(groupInstanceId, holder, claimed);
  if (holder !== undefined) {
    replaceMember(edit, holder, memberId);
    return success(undefined);
  }
  if (members.has(memberId) || members.size < edit.around.settings.membersMax) return success(undefined);
  return failure('GROUP_MAX_SIZE_REACHED', 'The consumer group has reached its maximum size.');
}

function memberOf(request: JoinGroupRequest, { topics, rackId }: Subscription): ConsumerMember {
  const { groupInstanceId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = request;
  return {
    ...(groupInstanceId === undefined ? {} : { instanceId: groupInstanceId }),
    ...(rackId === null ? {} : { rackId }),
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    topicNames: topics,
    topicPattern: '',
    classic: { sessionTimeoutMs, protocols },
  };
}
