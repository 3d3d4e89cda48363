import type { ErrorName } from '@milena/model';
import type { FetchOffsetsRequest } from '../offset-requests';
import type { GroupMembership } from '../offsets/validate-offset-commit';
import type { TopicsView } from '../topics-view';
import { NEW_POSITION, type ConsumerGroup } from './consumer-group';

/** The members of a consumer group (KIP-848), for the validation of offset commits. */
export function consumerMembership(group: ConsumerGroup, topics: TopicsView): GroupMembership {
  return {
    isEmpty: group.members.isEmpty(),
    member(memberId) {
      const member = group.members.get(memberId);
      if (member === undefined) return undefined;
      const { epoch, assigned, revoking } = group.positions.get(memberId) ?? NEW_POSITION;
      return {
        memberEpoch: epoch,
        usesClassicProtocol: member.classic !== undefined,
        assignmentEpoch(topic, partition) {
          const id = topics.byName(topic)?.id ?? '';
          return assigned.get(id)?.get(partition) ?? revoking.get(id)?.get(partition);
        },
      };
    },
  };
}

/** Why somebody is not told what a group has committed: UNKNOWN_MEMBER_ID, STALE_MEMBER_EPOCH or ILLEGAL_GENERATION. */
export function fetchProblem(
  group: ConsumerGroup | undefined,
  asking: FetchOffsetsRequest['member'],
): ErrorName | undefined {
  if (group === undefined || asking === undefined) return undefined;
  const member = group.members.get(asking.memberId);
  if (member === undefined) return 'UNKNOWN_MEMBER_ID';
  if (group.positions.get(asking.memberId)?.epoch === asking.memberEpoch) return undefined;
  return member.classic === undefined ? 'STALE_MEMBER_EPOCH' : 'ILLEGAL_GENERATION';
}
