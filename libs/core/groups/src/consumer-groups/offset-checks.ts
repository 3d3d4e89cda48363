import { INITIAL_ASSIGNMENT, type ConsumerGroup } from '@milena/group-metadata';
import type { GroupMembership } from '../offsets/validate-offset-commit';
import type { TopicsView } from '../topics-view';

/** The members of a consumer group (KIP-848), for the validation of OffsetCommit and OffsetFetch. Only `assignmentEpoch` needs `topics`. */
export function consumerMembership(group: ConsumerGroup, topics?: TopicsView): GroupMembership {
  return {
    isEmpty: group.members.isEmpty(),
    member(memberId) {
      const member = group.members.get(memberId);
      if (member === undefined) return undefined;
      const { epoch, assigned, revoking } = group.positions.get(memberId) ?? INITIAL_ASSIGNMENT;
      return {
        memberEpoch: epoch,
        usesClassicProtocol: member.classic !== undefined,
        assignmentEpoch(topic, partition) {
          const id = topics?.byName(topic)?.id ?? '';
          return assigned.get(id)?.get(partition) ?? revoking.get(id)?.get(partition);
        },
      };
    },
  };
}
