import { PartitionsEdit } from '@milena/group-metadata';
import { readersByTopic, type AssignedMember, type Assignment, type AssignorInput } from './assignor';

/**
 * Shares each topic by itself, evenly among its readers. Members keep what they have as far as that allows, lowest partitions first, and get
 * what is free in ranges: of topics with equally many partitions and the same readers each member has the same partitions, so that it
 * can join them. Racks are not looked at.
 */
export function rangeAssignment(input: AssignorInput): Assignment {
  const shares = new Map(input.members.map(({ memberId }) => [memberId, new PartitionsEdit<true>()]));
  for (const [topicId, readers] of readersByTopic(input)) {
    const shared = shareTopic(
      input.partitionCount(topicId),
      readers.map((reader) => keptOf(reader, topicId, input.partitionCount(topicId))),
    );
    for (const [index, { memberId }] of readers.entries()) {
      for (const partition of shared[index] ?? []) shares.get(memberId)?.set(topicId, partition, true);
    }
  }
  return new Map([...shares].map(([memberId, share]) => [memberId, setsOf(share)]));
}

function keptOf({ before }: AssignedMember, topicId: string, partitionCount: number): number[] {
  return [...(before.get(topicId) ?? [])]
    .filter((partition) => partition < partitionCount)
    .sort((left, right) => left - right);
}

/** Partitions of one topic per reader. The larger shares stay with those who have more already, in their order. */
function shareTopic(partitionCount: number, before: readonly (readonly number[])[]): readonly (readonly number[])[] {
  const least = Math.floor(partitionCount / before.length);
  let extra = partitionCount % before.length;
  const quotas = before.map((kept) => {
    if (kept.length <= least || extra === 0) return least;
    extra -= 1;
    return least + 1;
  });
  const taken = new Set<number>();
  const shares = before.map((kept, index) => {
    if (quotas[index] === least && extra > 0) {
      quotas[index] = least + 1;
      extra -= 1;
    }
    const share = kept.filter((partition) => !taken.has(partition)).slice(0, quotas[index]);
    for (const partition of share) taken.add(partition);
    return share;
  });
  const free = Array.from({ length: partitionCount }, (_, partition) => partition).filter((each) => !taken.has(each));
  return shares.map((share, index) => [...share, ...free.splice(0, (quotas[index] ?? 0) - share.length)]);
}

function setsOf(share: PartitionsEdit<true>): ReadonlyMap<string, ReadonlySet<number>> {
  return new Map([...share.finish()].map(([topicId, partitions]) => [topicId, new Set(partitions.keys())]));
}
