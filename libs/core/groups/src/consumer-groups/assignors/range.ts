import { PartitionsBuilder } from '@milena/group-metadata';
import { subscribersByTopic, type AssignedMember, type Assignment, type AssignorInput } from './assignor';

/**
 * The range assignor: spreads each topic evenly over its subscribers. Members keep their partitions where possible,
 * lowest first, and get free ones in ranges. Topics with the same partition count and subscribers are thus
 * copartitioned, as joins require. Not rack-aware.
 */
export function rangeAssignment(input: AssignorInput): Assignment {
  const shares = new Map(input.members.map(({ memberId }) => [memberId, new PartitionsBuilder<true>()]));
  for (const [topicId, readers] of subscribersByTopic(input)) {
    const shared = assignTopic(
      input.partitionCount(topicId),
      readers.map((reader) => previousPartitionsOf(reader, topicId, input.partitionCount(topicId))),
    );
    for (const [index, { memberId }] of readers.entries()) {
      for (const partition of shared[index] ?? []) shares.get(memberId)?.set(topicId, partition, true);
    }
  }
  return new Map([...shares].map(([memberId, share]) => [memberId, setsOf(share)]));
}

function previousPartitionsOf({ before }: AssignedMember, topicId: string, partitionCount: number): number[] {
  return [...(before.get(topicId) ?? [])]
    .filter((partition) => partition < partitionCount)
    .sort((left, right) => left - right);
}

/**
 * Assigns one topic's partitions to its subscribers. Extra partitions go first, in order, to those that already have
 * more.
 */
function assignTopic(partitionCount: number, before: readonly (readonly number[])[]): readonly (readonly number[])[] {
  const least = Math.floor(partitionCount / before.length);
  let extra = partitionCount % before.length;
  const quotas = before.map((retained) => {
    if (retained.length <= least || extra === 0) return least;
    extra -= 1;
    return least + 1;
  });
  const taken = new Set<number>();
  const shares = before.map((retained, index) => {
    if (quotas[index] === least && extra > 0) {
      quotas[index] = least + 1;
      extra -= 1;
    }
    const share = retained.filter((partition) => !taken.has(partition)).slice(0, quotas[index]);
    for (const partition of share) taken.add(partition);
    return share;
  });
  const free = Array.from({ length: partitionCount }, (_, partition) => partition).filter((each) => !taken.has(each));
  return shares.map((share, index) => [...share, ...free.splice(0, (quotas[index] ?? 0) - share.length)]);
}

function setsOf(share: PartitionsBuilder<true>): ReadonlyMap<string, ReadonlySet<number>> {
  return new Map([...share.finish()].map(([topicId, partitions]) => [topicId, new Set(partitions.keys())]));
}
