import {
  INITIAL_ASSIGNMENT,
  NO_PARTITIONS,
  PartitionsBuilder,
  stateOf,
  type ConsumerGroupState,
  type ConsumerMember,
  type GroupsImage,
  type Partitions,
} from '@milena/group-metadata';
import type { ErrorName } from '@milena/model';
import type { AssignorName } from '../group-settings';
import { assignorOf } from './target-assignment';

/** A consumer group member as ConsumerGroupDescribe reports it. */
export interface DescribedConsumer extends ConsumerMember {
  readonly memberId: string;
  readonly epoch: number;
  /** The current assignment, including partitions pending revocation. */
  readonly assigned: Partitions;
  readonly target: Partitions;
}

/** A consumer group (KIP-848) as ConsumerGroupDescribe reports it. */
export interface ConsumerGroupDescription {
  /** GROUP_ID_NOT_FOUND for a classic group too. On error, the other fields are placeholders. */
  readonly error: ErrorName;
  readonly groupId: string;
  readonly state: ConsumerGroupState;
  readonly epoch: number;
  readonly assignmentEpoch: number;
  readonly assignor: string;
  readonly members: readonly DescribedConsumer[];
}

/** Builds the ConsumerGroupDescribe result for a group that is missing or unavailable. */
export function missingConsumerGroup(groupId: string, error: ErrorName): ConsumerGroupDescription {
  return { error, groupId, state: 'Empty', epoch: 0, assignmentEpoch: 0, assignor: '', members: [] };
}

/** Describes a consumer group from the given image. */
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
      const { epoch, assigned, revoking } = group.positions.get(memberId) ?? INITIAL_ASSIGNMENT;
      const held = new PartitionsBuilder<number>();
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
