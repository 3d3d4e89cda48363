import { MalformedInput } from '@milena/bytes';
import type { ConsumerGroup, ConsumerMember } from '@milena/group-metadata';
import { consumerSubscription } from '@milena/kafka-protocol';
import { failure, success, type Result } from '@milena/model';
import { CONSUMER_PROTOCOL_TYPE } from '../../classic-groups/subscribed-topics';
import type { JoinGroupRequest, JoinGroupResponse } from '../../membership-requests';
import { instanceProblem, replaceMember } from '../admit-member';
import { changeMember } from '../change-member';
import { advance } from '../follow-group';
import type { GroupEdit } from '../group-edit';
import { sharePartitionsIfDue } from '../share-partitions';
import { partitionsByName } from './upgrade';

type Subscription = ReturnType<typeof consumerSubscription.decode>;

/**
 * A client of the classic protocol joins a group of the KIP-848 protocol, or comes to learn what it has to let go. `memberId` is its own or a
 * new one. Each member is in the generation that is its epoch; there is no leader.
 */
export function joinConsumerGroup(
  edit: GroupEdit,
  request: JoinGroupRequest,
  memberId: string,
): Result<JoinGroupResponse> {
  const subscription = subscriptionOf(edit.group, memberId, request);
  if (subscription === undefined)
    return failure('INCONSISTENT_GROUP_PROTOCOL', 'the members have no protocol in common');
  const admitted = admit(edit, request, memberId);
  if (!admitted.ok) return admitted;
  changeMember(edit, memberId, memberOf(request, subscription));
  sharePartitionsIfDue(edit);
  const owned = partitionsByName(subscription.ownedPartitions, edit.around.topics);
  const { epoch } = advance(edit, memberId, owned);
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

/** What the member reads; undefined when it is no consumer, or offers nothing that the other classic members know. */
export function subscriptionOf(
  { members }: ConsumerGroup,
  memberId: string,
  request: JoinGroupRequest,
): Subscription | undefined {
  const { protocolType, protocols } = request;
  const [first] = protocols;
  if (protocolType !== CONSUMER_PROTOCOL_TYPE || first === undefined) return undefined;
  const others = members.filter(({ classic }, id) => classic !== undefined && id !== memberId);
  const isCommon = (name: string): boolean =>
    others.every(({ classic }) => classic?.protocols.some((protocol) => protocol.name === name) === true);
  if (!protocols.some(({ name }) => isCommon(name))) return undefined;
  try {
    return consumerSubscription.decode(first.metadata);
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}

function admit(
  edit: GroupEdit,
  { memberId: claimed, groupInstanceId }: JoinGroupRequest,
  memberId: string,
): Result<void> {
  const { members, staticMembers } = edit.group;
  const holder = groupInstanceId === undefined ? undefined : staticMembers.get(groupInstanceId);
  if (groupInstanceId !== undefined && claimed !== '') return instanceProblem(groupInstanceId, holder, claimed);
  if (holder !== undefined) {
    replaceMember(edit, holder, memberId);
    return success(undefined);
  }
  if (members.has(memberId) || members.size < edit.around.settings.membersMax) return success(undefined);
  return failure('GROUP_MAX_SIZE_REACHED', 'the group is full');
}

function memberOf(request: JoinGroupRequest, { topics, rackId }: Subscription): ConsumerMember {
  const { groupInstanceId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = request;
  return {
    ...(groupInstanceId === undefined ? {} : { instanceId: groupInstanceId }),
    ...(rackId === null ? {} : { rackId }),
    ...{ clientId, clientHost, rebalanceTimeoutMs },
    topicNames: topics,
    topicPattern: '',
    classic: { sessionTimeoutMs, protocols },
  };
}
