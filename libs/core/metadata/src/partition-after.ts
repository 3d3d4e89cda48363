import type { PartitionChangeRecord } from './topic-records';
import type { PartitionState } from './partition-state';

/** Returns the state of a partition after a change record; without a record, the state is unchanged. */
export function partitionAfter(before: PartitionState, record: PartitionChangeRecord | undefined): PartitionState {
  if (record === undefined) return before;
  return {
    replicas: record.replicas ?? before.replicas,
    isr: record.isr ?? before.isr,
    leader: record.leader ?? before.leader,
    leaderEpoch: record.leaderEpoch ?? before.leaderEpoch + (record.leader === undefined ? 0 : 1),
    partitionEpoch: before.partitionEpoch + 1,
    leaderRecoveryState: record.leaderRecoveryState ?? before.leaderRecoveryState,
    directories: record.directories ?? before.directories,
    addingReplicas: record.addingReplicas ?? before.addingReplicas,
    removingReplicas: record.removingReplicas ?? before.removingReplicas,
    elr: record.elr ?? before.elr,
    lastKnownElr: record.lastKnownElr ?? before.lastKnownElr,
  };
}
