import type { PartitionState } from '@milena/metadata';

/**
 * A partition's replicas and its reassignment (KIP-455). None is in progress if the adding and removing lists are
 * empty.
 */
export type PartitionAssignment = Pick<PartitionState, 'replicas' | 'addingReplicas' | 'removingReplicas'>;

/** The replicas and ISR of a partition after its reassignment has completed. */
export interface EndedReassignment {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

/** Whether a reassignment of the partition is in progress. */
export function isReassigning({ addingReplicas, removingReplicas }: PartitionAssignment): boolean {
  return addingReplicas.length > 0 || removingReplicas.length > 0;
}

/** The replicas after the reassignment in progress completes; the current replicas if there is none. */
export function targetReplicas({ replicas, removingReplicas }: PartitionAssignment): readonly number[] {
  return without(replicas, removingReplicas);
}

/**
 * The assignment that starts a reassignment to `target`. It replaces a reassignment in progress, whose adding replicas
 * are treated as never assigned, so that a later cancellation restores the original replicas. The target replicas come
 * first, which makes the first of them the preferred leader immediately; removing replicas follow, sorted by id.
 */
export function reassignmentTo(before: PartitionAssignment, target: readonly number[]): PartitionAssignment {
  const original = without(before.replicas, before.addingReplicas);
  const addingReplicas = ascending(without(target, original));
  const removingReplicas = ascending(without(original, target));
  return { replicas: [...target, ...removingReplicas], addingReplicas, removingReplicas };
}

/**
 * The replicas that must be in the ISR for the reassignment to complete, by the rule of Kafka's
 * PartitionReassignmentReplicas: the adding replicas, or all target replicas if the replication factor shrinks. In the
 * first case an in-sync replica replaces each removed one, so a replica that stays may be down.
 */
export function awaitedReplicas(assignment: PartitionAssignment): readonly number[] {
  const { addingReplicas, removingReplicas } = assignment;
  return addingReplicas.length < removingReplicas.length ? targetReplicas(assignment) : addingReplicas;
}

/**
 * The replicas and ISR after completing the reassignment; undefined if none is in progress or one of the
 * `awaitedReplicas` is not yet in `isr`.
 */
export function completedReassignment(
  assignment: PartitionAssignment,
  isr: readonly number[],
): EndedReassignment | undefined {
  if (!isReassigning(assignment)) return undefined;
  const replicas = targetReplicas(assignment);
  const isComplete = replicas.length > 0 && awaitedReplicas(assignment).every((id) => isr.includes(id));
  return isComplete ? { replicas, isr: without(isr, assignment.removingReplicas) } : undefined;
}

/** The assignment after cancelling the reassignment: adding replicas are dropped, removing replicas stay. */
export function cancelledReassignment({ replicas, addingReplicas }: PartitionAssignment): PartitionAssignment {
  return { replicas: without(replicas, addingReplicas), addingReplicas: [], removingReplicas: [] };
}

/** The `ids` that are not in `taken`, in their original order. */
export function without(ids: readonly number[], taken: readonly number[]): readonly number[] {
  return ids.filter((id) => !taken.includes(id));
}

function ascending(ids: readonly number[]): readonly number[] {
  return [...ids].sort((left, right) => left - right);
}
