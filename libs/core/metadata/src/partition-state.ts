import { isSameList, type Uuid } from '@milena/model';

/** The leader recovery state (KIP-704). RECOVERING: the leader was elected uncleanly and may have lost records. */
export type LeaderRecoveryState = 'RECOVERED' | 'RECOVERING';

/**
 * The state of one partition in the metadata, like Kafka's PartitionRegistration. Immutable. Invariants: `isr` is a
 * subset of `replicas` without duplicates, `leader` is NO_NODE or a member of `isr`, and `directories` is in the order
 * of `replicas`.
 */
export interface PartitionState {
  /** Brokers assigned to the partition in order of preference; the first is the preferred leader. */
  readonly replicas: readonly number[];
  /** In-sync replicas. Empty only where eligible leader replicas (KIP-966) are in use. */
  readonly isr: readonly number[];
  /** Node id of the leader, NO_NODE while there is none. */
  readonly leader: number;
  /** Incremented on every leader change, and when a replica is removed. */
  readonly leaderEpoch: number;
  /** Incremented on every change of the partition; the compare-and-set version of AlterPartition (KIP-497). */
  readonly partitionEpoch: number;
  readonly leaderRecoveryState: LeaderRecoveryState;
  /** Log directory id of each replica, ZERO_UUID where the broker has not chosen one yet (KIP-858). */
  readonly directories: readonly Uuid[];
  /** Replicas a reassignment is adding. */
  readonly addingReplicas: readonly number[];
  /** Replicas a reassignment will remove. */
  readonly removingReplicas: readonly number[];
  /** Eligible leader replicas: not in the ISR, but with all records below the high watermark (KIP-966). */
  readonly elr: readonly number[];
  /**
   * The last leader while the ISR is empty, then the replicas that shut down uncleanly while they were in the ISR or ELR. Each
   * had every committed record before its shutdown (KIP-966, decision 35).
   */
  readonly lastKnownElr: readonly number[];
}

/** Whether two partition states are equal. */
export function isSamePartitionState(left: PartitionState, right: PartitionState): boolean {
  return (
    left.leader === right.leader &&
    left.leaderEpoch === right.leaderEpoch &&
    left.partitionEpoch === right.partitionEpoch &&
    left.leaderRecoveryState === right.leaderRecoveryState &&
    isSameList(left.replicas, right.replicas) &&
    isSameList(left.isr, right.isr) &&
    isSameList(left.directories, right.directories) &&
    isSameList(left.addingReplicas, right.addingReplicas) &&
    isSameList(left.removingReplicas, right.removingReplicas) &&
    isSameList(left.elr, right.elr) &&
    isSameList(left.lastKnownElr, right.lastKnownElr)
  );
}
