import {
  eachPartition,
  includesPartition,
  INITIAL_ASSIGNMENT,
  NO_PARTITIONS,
  ownerKey,
  PartitionsBuilder,
  type ConsumerGroup,
  type OwnedPartitions,
  type CurrentAssignment,
  type Partitions,
} from '@milena/group-metadata';
import type { Uuid } from '@milena/model';

/** The member to reconcile, with its subscription and owned partitions. */
export interface Reconciliation {
  readonly memberId: string;
  /** The topics it now subscribes to. It keeps and receives no others, regardless of the target assignment. */
  readonly topicIds: ReadonlySet<Uuid>;
  /**
   * The partitions it reports as owned. Undefined if not reported, in which case it is assumed to have revoked none.
   */
  readonly owned: Partitions | undefined;
}

/**
 * Computes a member's next step towards its target assignment (KIP-848). The member first revokes partitions in its old
 * epoch. Once it confirms that, it moves to the assignment epoch and receives the partitions that no other member owns.
 * Returns the current assignment unchanged if there is nothing to do.
 */
export function reconcile(group: ConsumerGroup, reconciliation: Reconciliation): CurrentAssignment {
  const { memberId, topicIds, owned } = reconciliation;
  const position = group.positions.get(memberId) ?? INITIAL_ASSIGNMENT;
  const { state, epoch } = position;
  const isBehind = state !== 'stable' || epoch !== group.assignmentEpoch;
  const readsOthers = [...position.assigned.keys()].some((topicId) => !topicIds.has(topicId));
  if (!isBehind && !readsOthers) return position;
  if (state === 'unrevoked' && !readsOthers && ownsAny(owned, position.revoking)) return position;
  return nextAssignment(group, position, reconciliation);
}

function nextAssignment(
  group: ConsumerGroup,
  position: CurrentAssignment,
  { memberId, topicIds, owned }: Reconciliation,
): CurrentAssignment {
  const target = group.targets.get(memberId) ?? NO_PARTITIONS;
  const isWanted = (topicId: Uuid, partition: number): boolean =>
    topicIds.has(topicId) && includesPartition(target, topicId, partition);
  const retained = new PartitionsBuilder<number>();
  const revoking = new PartitionsBuilder<number>();
  for (const [topicId, ofTopic] of position.assigned) {
    for (const [partition, since] of ofTopic) {
      (isWanted(topicId, partition) ? retained : revoking).set(topicId, partition, since);
    }
  }
  // Carry over earlier revocations that the member has not completed.
  for (const [topicId, ofTopic] of position.revoking) {
    for (const [partition, since] of ofTopic) {
      const isHeld = owned === undefined || includesPartition(owned, topicId, partition);
      if (isHeld) revoking.set(topicId, partition, since);
    }
  }
  if (!revoking.isEmpty && ownsAny(owned, revoking.finish())) {
    return {
      ...inEpoch(position, position.epoch),
      state: 'unrevoked',
      assigned: retained.finish(),
      revoking: revoking.finish(),
    };
  }
  const epoch = group.assignmentEpoch;
  let awaitsOthers = false;
  for (const [topicId, partition] of eachPartition(target)) {
    if (!topicIds.has(topicId) || includesPartition(position.assigned, topicId, partition)) continue;
    const owner = group.owners.get(ownerKey(topicId, partition)) ?? memberId;
    if (owner === memberId) retained.set(topicId, partition, epoch);
    else awaitsOthers = true;
  }
  return {
    ...inEpoch(position, epoch),
    state: awaitsOthers ? 'unreleased' : 'stable',
    assigned: retained.finish(),
    revoking: NO_PARTITIONS,
  };
}

/** Whether a member still owns any of the partitions. True if it did not report what it owns. */
function ownsAny(owned: Partitions | undefined, partitions: OwnedPartitions): boolean {
  if (owned === undefined) return true;
  for (const [topicId, partition] of eachPartition(partitions)) {
    if (includesPartition(owned, topicId, partition)) return true;
  }
  return false;
}

/** A member's current and previous epochs. */
type Epochs = Pick<CurrentAssignment, 'epoch' | 'previousEpoch'>;

/**
 * Moves a member to `epoch`. The previous epoch, which a member sends after a lost response, changes only if the epoch
 * does.
 */
export function inEpoch(position: Epochs, epoch: number): Epochs {
  return { epoch, previousEpoch: epoch === position.epoch ? position.previousEpoch : position.epoch };
}
