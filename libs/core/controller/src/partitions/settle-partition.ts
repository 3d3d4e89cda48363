import type { PartitionChangeRecord, PartitionState } from '@milena/metadata';
import { NO_NODE, type Uuid } from '@milena/model';
import { partitionChange } from './partition-change';
import type { PartitionRules } from './partition-rules';
import { completedReassignment } from './reassignment';

/** A partition whose leader and ISR may be out of date with the state of its brokers. */
export interface UnsettledPartition {
  readonly topicId: Uuid;
  readonly partitionId: number;
  readonly state: PartitionState;
}

/**
 * Reconciles a partition's leader and ISR with the state of its brokers. Idempotent; returns undefined if nothing needs
 * to change. Inactive replicas leave the ISR if it has other members, leadership moves off an inactive broker or one in
 * maintenance mode, and an offline partition gets a leader if a replica qualifies.
 *
 * A replica whose log directory is offline leaves the ISR and loses its eligibility. Its directory id is retained until
 * the broker reports a new directory or the replica is in sync again, so that a clean election can choose only the disk
 * that has the records.
 * @param lossyBroker a broker that shut down uncleanly; with ELR, its replica loses its eligibility (KIP-966)
 */
export function settlePartition(
  { topicId, partitionId, state }: UnsettledPartition,
  rules: PartitionRules,
  lossyBroker?: number,
): PartitionChangeRecord | undefined {
  const { isr, elr } = state;
  const lost = lostReplicas(state, rules);
  const wasEligible = elr.some((id) => id === lossyBroker);
  const isSound = state.leader !== NO_NODE && lost.length === 0 && isr.every((id) => rules.isActive(id));
  // ZooKeeper stores the ISR and the assignment in two znodes, and a controller may have written only the first.
  const mayComplete = completedReassignment(state, isr) !== undefined;
  if (isSound && !wasEligible && !mayComplete && !rules.isInMaintenance(state.leader)) return undefined;
  const lossyReplicas = lossyBroker === undefined ? lost : [...lost, lossyBroker];
  const active = isr.filter((id) => rules.isActive(id) && !lost.includes(id));
  const targetIsr = active.length > 0 || rules.elrEnabled ? active : isr.filter((id) => !lost.includes(id));
  return partitionChange({ topicId, partitionId, before: state, target: { isr: targetIsr }, rules, lossyReplicas });
}

function lostReplicas({ replicas, directories }: PartitionState, rules: PartitionRules): readonly number[] {
  const isLost = (id: number, index: number): boolean => {
    const directory = directories[index];
    return directory !== undefined && rules.isRegistered(id) && !rules.hasDirectory(id, directory);
  };
  return replicas.some(isLost) ? replicas.filter(isLost) : [];
}
