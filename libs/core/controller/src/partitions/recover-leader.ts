import type { PartitionChangeRecord, PartitionState } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { partitionChange } from './partition-change';
import type { PartitionRules } from './partition-rules';
import type { UnsettledPartition } from './settle-partition';

/** How far the log of one replica goes. */
export interface ReplicaLogEnd {
  readonly brokerId: number;
  /** Epoch of its last record; -1 without one. */
  readonly lastEpoch: number;
  readonly endOffset: number;
}

/**
 * The active replicas of an offline partition whose logs are to be compared. Empty when a comparison is not needed, because
 * a member of the ISR or ELR is active, or cannot prove anything (see `recoverLeader`).
 */
export function replicasToCompare(state: PartitionState, rules: PartitionRules): readonly number[] {
  const { leader, replicas, directories, isr, elr } = state;
  if (leader !== NO_NODE || !rules.syncsFirst) return [];
  const present = replicas.filter((id, index) => {
    const directory = directories[index];
    return directory !== undefined && rules.isActive(id) && rules.hasDirectory(id, directory);
  });
  const isElectable = present.some((id) => (isr.length === 0 ? elr : isr).includes(id));
  return isElectable || present.length < logsNeeded(state, rules) ? [] : present;
}

/**
 * Elects a replica that provably has every acknowledged record, by comparing logs (decision 35). Returns undefined without
 * that proof: this is never an unclean election.
 *
 * The proof needs `flush.messages=1`, `replicas - min.insync.replicas + 1` logs, and among them that of a replica which was
 * eligible until it crashed. Counting alone is not enough after a reassignment or a raised `min.insync.replicas`. The longest
 * log that ends in that replica's epoch leads. A higher epoch proves nothing: a leader commits records of older epochs
 * without writing one of its own (Raft, figure 8).
 */
export function recoverLeader(
  { topicId, partitionId, state }: UnsettledPartition,
  ends: readonly ReplicaLogEnd[],
  rules: PartitionRules,
): PartitionChangeRecord | undefined {
  const known = replicasToCompare(state, rules).flatMap((id) => ends.find(({ brokerId }) => brokerId === id) ?? []);
  // An empty log beside others may be that of a disk that was replaced: it proves nothing.
  const written = known.filter(({ endOffset }) => endOffset > 0);
  const counted = written.length === 0 ? known : written;
  const complete = counted.filter(({ brokerId }) => state.lastKnownElr.includes(brokerId));
  if (counted.length < logsNeeded(state, rules) || complete.length === 0) return undefined;
  const epoch = furthest(complete).lastEpoch;
  const leader = furthest(counted.filter(({ lastEpoch }) => lastEpoch === epoch)).brokerId;
  return partitionChange({ topicId, partitionId, before: state, target: { isr: [leader] }, rules });
}

/** Among this many replicas, one was in the ISR when any given record was acknowledged. */
function logsNeeded({ replicas }: PartitionState, { minInsyncReplicas }: PartitionRules): number {
  return replicas.length - Math.min(minInsyncReplicas, replicas.length) + 1;
}

/** The first of those that go furthest; `ends` is not empty. */
function furthest(ends: readonly ReplicaLogEnd[]): ReplicaLogEnd {
  return ends.reduce((best, each) => (goesFurther(each, best) ? each : best));
}

function goesFurther(left: ReplicaLogEnd, right: ReplicaLogEnd): boolean {
  if (left.lastEpoch !== right.lastEpoch) return left.lastEpoch > right.lastEpoch;
  return left.endOffset > right.endOffset;
}
