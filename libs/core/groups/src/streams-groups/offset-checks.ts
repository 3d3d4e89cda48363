import { INITIAL_STREAMS_ASSIGNMENT, sourcesOf, type StreamsGroup } from '@milena/group-metadata';
import type { GroupMembership } from '../offsets/validate-offset-commit';

/** The members of a streams group, for the validation of OffsetCommit and OffsetFetch. A member owns the partitions of its active tasks. */
export function streamsMembership(group: StreamsGroup): GroupMembership {
  return {
    isEmpty: group.members.isEmpty(),
    member(memberId) {
      if (!group.members.has(memberId)) return undefined;
      const { epoch, assigned, revoking } = group.positions.get(memberId) ?? INITIAL_STREAMS_ASSIGNMENT;
      // Only a commit with an older epoch needs the topology.
      let subtopologyIds: ReadonlyMap<string, string> | undefined;
      return {
        memberEpoch: epoch,
        usesClassicProtocol: false,
        assignmentEpoch(topic, partition) {
          subtopologyIds ??= subtopologyIdsByTopic(group);
          const id = subtopologyIds.get(topic);
          if (id === undefined) return undefined;
          return assigned.active.get(id)?.get(partition) ?? revoking.active.get(id)?.get(partition);
        },
      };
    },
  };
}

function subtopologyIdsByTopic({ topology }: StreamsGroup): ReadonlyMap<string, string> {
  return new Map(
    topology?.subtopologies.flatMap((each) => [...sourcesOf(each)].map((name) => [name, each.subtopologyId] as const)),
  );
}

/** Returns the input topics of a streams group, whose offsets are retained. Empty if the group has no members. */
export function streamsInputTopics({ members, topology }: StreamsGroup): ReadonlySet<string> {
  return new Set(members.isEmpty() ? [] : topology?.subtopologies.flatMap((each) => [...sourcesOf(each)]));
}
