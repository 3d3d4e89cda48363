import {
  eachPartition,
  includesPartition,
  NEW_POSITION,
  NO_PARTITIONS,
  ownerKey,
  PartitionsEdit,
  type ConsumerGroup,
  type HeldPartitions,
  type MemberPosition,
  type Partitions,
} from '@milena/group-metadata';
import type { Uuid } from '@milena/model';

/** Who is to be brought nearer to its target. */
export interface Reconciliation {
  readonly memberId: string;
  /** Topics it reads now: it keeps and gets no others, whatever the target says. */
  readonly topicIds: ReadonlySet<Uuid>;
  /** What it says it has; undefined when it does not say, and then still has everything. */
  readonly owned: Partitions | undefined;
}

/**
 * The next step of a member towards its target assignment (KIP-848). First it lets go, in its old epoch; only when it says that
 * it has, it goes on to the epoch of the assignment and gets what nobody else has any more. Returns its present position when
 * there is nothing to do.
 */
export function reconcile(group: ConsumerGroup, reconciliation: Reconciliation): MemberPosition {
  const { memberId, topicIds, owned } = reconciliation;
  const position = group.positions.get(memberId) ?? NEW_POSITION;
  const { state, epoch } = position;
  const isBehind = state !== 'stable' || epoch !== group.assignmentEpoch;
  const readsOthers = [...position.assigned.keys()].some((topicId) => !topicIds.has(topicId));
  if (!isBehind && !readsOthers) return position;
  if (state === 'unrevoked' && !readsOthers && stillHas(owned, position.revoking)) return position;
  return nextPosition(group, position, reconciliation);
}

function nextPosition(
  group: ConsumerGroup,
  position: MemberPosition,
  { memberId, topicIds, owned }: Reconciliation,
): MemberPosition {
  const target = group.targets.get(memberId) ?? NO_PARTITIONS;
  const isWanted = (topicId: Uuid, partition: number): boolean =>
    topicIds.has(topicId) && includesPartition(target, topicId, partition);
  const kept = new PartitionsEdit<number>();
  const revoking = new PartitionsEdit<number>();
  for (const [topicId, ofTopic] of position.assigned) {
    for (const [partition, since] of ofTopic) {
      (isWanted(topicId, partition) ? kept : revoking).set(topicId, partition, since);
    }
  }
  // What it was told to let go before, and has not yet.
  for (const [topicId, ofTopic] of position.revoking) {
    for (const [partition, since] of ofTopic) {
      const isHeld = owned === undefined || includesPartition(owned, topicId, partition);
      if (isHeld) revoking.set(topicId, partition, since);
    }
  }
  if (!revoking.isEmpty && stillHas(owned, revoking.finish())) {
    return {
      ...inEpoch(position, position.epoch),
      state: 'unrevoked',
      assigned: kept.finish(),
      revoking: revoking.finish(),
    };
  }
  const epoch = group.assignmentEpoch;
  let awaitsOthers = false;
  for (const [topicId, partition] of eachPartition(target)) {
    if (!topicIds.has(topicId) || includesPartition(position.assigned, topicId, partition)) continue;
    const owner = group.owners.get(ownerKey(topicId, partition)) ?? memberId;
    if (owner === memberId) kept.set(topicId, partition, epoch);
    else awaitsOthers = true;
  }
  return {
    ...inEpoch(position, epoch),
    state: awaitsOthers ? 'unreleased' : 'stable',
    assigned: kept.finish(),
    revoking: NO_PARTITIONS,
  };
}

/** Whether a member has any of these partitions; one that does not say has all of them. */
function stillHas(owned: Partitions | undefined, partitions: HeldPartitions): boolean {
  if (owned === undefined) return true;
  for (const [topicId, partition] of eachPartition(partitions)) {
    if (includesPartition(owned, topicId, partition)) return true;
  }
  return false;
}

/** The epoch a member is in, and the one before. */
type Epochs = Pick<MemberPosition, 'epoch' | 'previousEpoch'>;

/** A member that did not hear of its epoch comes with the one before; that is forgotten only when there is a newer one. */
export function inEpoch(position: Epochs, epoch: number): Epochs {
  return { epoch, previousEpoch: epoch === position.epoch ? position.previousEpoch : position.epoch };
}
