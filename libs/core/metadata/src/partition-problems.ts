import { meetsMinIsr, NO_NODE, type MachineLookup } from '@milena/model';

/** The problems that a partition can have, the most severe first. */
const PARTITION_PROBLEMS = ['offline', 'under-min-isr', 'under-replicated'] as const;

/** A problem of a partition, as in the options of `kafka-topics --describe`. */
export type PartitionProblem = (typeof PARTITION_PROBLEMS)[number];

/** The part of a partition's state that decides its health. */
interface Replication extends Readonly<Record<'replicas' | 'isr' | 'addingReplicas', readonly number[]>> {
  readonly leader: number;
}

/** Whether a partition has a problem. It can have several. `minIsr` is its effective `min.insync.replicas`. */
export function hasPartitionProblem(
  problem: PartitionProblem,
  partition: Replication,
  minIsr: number,
  machineOf: MachineLookup,
): boolean {
  const { leader, replicas, isr, addingReplicas } = partition;
  if (problem === 'offline') return leader === NO_NODE;
  if (problem === 'under-min-isr') return !meetsMinIsr(partition, minIsr, machineOf);
  // As in Kafka, a replica that a reassignment is still copying does not make a partition under-replicated.
  return isr.length < replicas.length - addingReplicas.length;
}

/** The most severe problem of a topic's partitions, and how many of them have it; 0 for a healthy topic. */
export interface TopicHealth {
  readonly state: PartitionProblem | 'healthy';
  readonly partitionCount: number;
}

/** Summarizes the partitions of a topic. `minIsrOf` returns the `min.insync.replicas` that a leader applies to it. */
export function topicHealth(
  partitions: readonly Replication[],
  minIsrOf: (leader: number) => number,
  machineOf: MachineLookup,
): TopicHealth {
  for (const state of PARTITION_PROBLEMS) {
    const partitionCount = partitions.filter((each) =>
      hasPartitionProblem(state, each, minIsrOf(each.leader), machineOf),
    ).length;
    if (partitionCount > 0) return { state, partitionCount };
  }
  return { state: 'healthy', partitionCount: 0 };
}
