import {
  NEW_POSITION,
  NO_PARTITIONS,
  PartitionsEdit,
  stateOf,
  type ConsumerGroupState,
  type ConsumerMember,
  type GroupsImage,
  type Partitions,
} from '@milena/group-metadata';
import type { ErrorName } from '@milena/model';
import type { AssignorName } from '../group-settings';
import { assignorOf } from './share-partitions';

/** A member of a group of the KIP-848 protocol as administrators see it. */
export interface DescribedConsumer extends ConsumerMember {
  readonly memberId: string;
  readonly epoch: number;
  /** What it has, and what it still has to let go. */
  readonly assigned: Partitions;
  readonly target: Partitions;
}

/** A group of the KIP-848 protocol as administrators see it (ConsumerGroupDescribe). */
export interface ConsumerGroupDescription {
  /** GROUP_ID_NOT_FOUND for a classic group too; nothing else is to be relied upon then. */
  readonly error: ErrorName;
  readonly groupId: string;
  readonly state: ConsumerGroupState;
  readonly epoch: number;
  readonly assignmentEpoch: number;
  readonly assignor: string;
  readonly members: readonly DescribedConsumer[];
}

/** What is told of a group that is not there, or cannot be looked at. */
export function missingConsumerGroup(groupId: string, error: ErrorName): ConsumerGroupDescription {
  return { error, groupId, state: 'Empty', epoch: 0, assignmentEpoch: 0, assignor: '', members: [] };
}

/** A group as an image has it. */
export function describeConsumerGroup(
  image: GroupsImage,
  groupId: string,
  assignors: readonly AssignorName[],
): ConsumerGroupDescription {
  const group = image.group(groupId)?.consumer;
  if (group === undefined) return missingConsumerGroup(groupId, 'GROUP_ID_NOT_FOUND');
  return {
    error: 'NONE',
    groupId,
    state: stateOf(group),
    epoch: group.epoch,
    assignmentEpoch: group.assignmentEpoch,
    assignor: assignorOf(group, assignors),
    members: [...group.members].map(([memberId, member]) => {
      const { epoch, assigned, revoking } = group.positions.get(memberId) ?? NEW_POSITION;
      const held = new PartitionsEdit<number>();
      for (const part of [assigned, revoking]) {
        for (const [topicId, partitions] of part) {
          for (const [partition, since] of partitions) held.set(topicId, partition, since);
        }
      }
      const target = group.targets.get(memberId) ?? NO_PARTITIONS;
      return { ...member, memberId, epoch, assigned: partitionsOf(held.finish()), target };
    }),
  };
}

function partitionsOf(held: ReadonlyMap<string, ReadonlyMap<number, number>>): Partitions {
  return new Map([...held].map(([topicId, partitions]) => [topicId, new Set(partitions.keys())]));
}
