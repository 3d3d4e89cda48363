import type { Partitions } from '@milena/group-metadata';
import type { Uuid } from '@milena/model';

/** A member as assignors see it. */
export interface AssignedMember {
  readonly memberId: string;
  /** Topics it reads; all of them exist. */
  readonly topicIds: ReadonlySet<Uuid>;
  /** What it was to have until now. */
  readonly before: Partitions;
}

/** What partitions are shared by. */
export interface AssignorInput {
  /** In an order that stays the same from one assignment to the next. */
  readonly members: readonly AssignedMember[];
  partitionCount(topicId: Uuid): number;
}

/** What each member is to have. Every partition of every topic that somebody reads goes to exactly one of its readers. */
export type Assignment = ReadonlyMap<string, Partitions>;

/** Members that read each topic, in the order of the members. */
export function readersByTopic({ members }: AssignorInput): ReadonlyMap<Uuid, readonly AssignedMember[]> {
  const readers = new Map<Uuid, AssignedMember[]>();
  for (const member of members) {
    for (const topicId of member.topicIds) {
      const known = readers.get(topicId);
      if (known === undefined) readers.set(topicId, [member]);
      else known.push(member);
    }
  }
  return readers;
}
