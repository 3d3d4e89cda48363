import type { PartitionState } from '@milena/metadata';
import { meetsMinIsr, NO_NODE } from '@milena/model';
import { neededForMachines } from './needed-for-machines';
import type { PartitionRules } from './partition-rules';
import { completedReassignment, without, type PartitionAssignment } from './reassignment';

/**
 * The replicas that a new `assignment` would drop at once, although the committed records depend on them; empty if the
 * assignment is safe. A replica with all committed records may be dropped only if the remaining ISR has
 * min.insync.replicas members, and at least two: a single one may have just lost its unsynced records in a power failure.
 */
export function neededReplicas(
  state: PartitionState,
  assignment: PartitionAssignment,
  rules: PartitionRules,
): readonly number[] {
  const dropped = without(state.replicas, (completedReassignment(assignment, state.isr) ?? assignment).replicas);
  const remaining = { ...state, replicas: without(state.replicas, dropped), isr: without(state.isr, dropped) };
  if (meetsMinIsr(remaining, Math.max(2, rules.minInsyncReplicas), rules.machineOf)) return [];
  // An unregistered broker may never return, and a leader has all of its committed records.
  const counts = (id: number): boolean => state.leader === NO_NODE || rules.isRegistered(id);
  const complete = [...state.isr, ...[...state.elr, ...state.lastKnownElr].filter(counts)];
  const forMachines = neededForMachines(state, dropped, rules);
  return dropped.filter((id) => complete.includes(id) || forMachines.includes(id));
}
