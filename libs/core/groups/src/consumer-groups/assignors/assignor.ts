import type { Partitions } from '@milena/group-metadata';
import type { Uuid } from '@milena/model';

/** A member's input to an assignor. */
export interface AssignedMember {
  readonly memberId: string;
  /** The subscribed topics. All of them exist. */
  readonly topicIds: ReadonlySet<Uuid>;
  /** The member's previous target assignment. */
  readonly before: Partitions;
}

/** The input of a server-side assignor. */
export interface AssignorInput {
  /** The members, in an order that is stable across assignments. */
  readonly members: readonly AssignedMember[];
  partitionCount(topicId: Uuid): number;
}

/** Target assignment by member id. Each partition of each subscribed topic goes to exactly one of its subscribers. */
export type Assignment = ReadonlyMap<string, Partitions>;

/** Returns the subscribers of each topic, in member order. */
export function subscribersByTopic({ members }: AssignorInput): ReadonlyMap<Uuid, readonly AssignedMember[]> {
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
