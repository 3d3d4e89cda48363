import type { PartitionChangeRecord, PartitionState } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { mostCompleteLog, type ReplicaLogEnd } from './most-complete-log';
import { partitionChange } from './partition-change';
import type { PartitionRules } from './partition-rules';
import type { UnsettledPartition } from './settle-partition';

/**
 * The replicas of an offline partition whose logs are to be compared. Empty when a member of the ISR or ELR is active, and
 * when too few replicas are active for `recoverLeader` to elect one.
 */
export function replicasToCompare(state: PartitionState, rules: PartitionRules): readonly number[] {
  const { leader, replicas, isr, elr } = state;
  if (leader !== NO_NODE || !rules.elrEnabled) return [];
  const online = onlineReplicas(state, rules);
  if (online.some((id) => (isr.length === 0 ? elr : isr).includes(id))) return [];
  if (rules.uncleanAllowed) return replicas.filter((id) => rules.isActive(id));
  return online.length < (rules.syncsFirst ? logsNeeded(state, rules) : replicas.length) ? [] : online;
}

/**
 * Elects a leader for an offline partition by comparing the logs of `replicasToCompare` (decision 35). Returns undefined when
 * the partition must stay offline. The first of these rules that applies decides:
 *
 * 1. With `flush.messages=1`, a replica that provably has every acknowledged record is elected. This election is clean.
 * 2. When every replica has reported its log, the one that has every committed record that any replica still has is elected.
 *    This election counts as unclean, because all replicas may have lost the same records.
 * 3. With `unclean.leader.election.enable=true`, the most complete of the reported logs is elected.
 */
export function recoverLeader(
  { topicId, partitionId, state }: UnsettledPartition,
  reported: readonly ReplicaLogEnd[],
  rules: PartitionRules,
): PartitionChangeRecord | undefined {
  const compared = replicasToCompare(state, rules);
  if (compared.length === 0) return undefined;
  const logs = compared.flatMap((id) => reported.filter(({ brokerId }) => brokerId === id));
  const online = onlineReplicas(state, rules);
  const intact = logs.filter(({ brokerId }) => online.includes(brokerId));
  const change = { topicId, partitionId, before: state, rules };
  const proven = provenLeader(state, intact, rules);
  if (proven !== undefined) return partitionChange({ ...change, target: { isr: [proven] } });
  const best = mostCompleteLog(logs, state.lastKnownElr);
  const losesNoCopy = best?.isCertain === true && intact.length === state.replicas.length;
  if (!losesNoCopy && !rules.uncleanAllowed) return undefined;
  return partitionChange({ ...change, election: 'UNCLEAN', uncleanLeader: best?.brokerId });
}

/**
 * The replica that provably has every acknowledged record, if any. The proof needs `flush.messages=1` and `replicas -
 * min.insync.replicas + 1` logs, including that of a replica which was eligible until it crashed. Counting alone is not
 * enough after a reassignment or an increase of `min.insync.replicas`.
 */
function provenLeader(
  state: PartitionState,
  logs: readonly ReplicaLogEnd[],
  rules: PartitionRules,
): number | undefined {
  // An empty log next to non-empty ones may be on a replaced disk, so it proves nothing.
  const written = logs.filter(({ endOffset }) => endOffset > 0);
  const counted = written.length === 0 ? logs : written;
  if (!rules.syncsFirst || counted.length < logsNeeded(state, rules)) return undefined;
  const complete = counted.find(({ brokerId }) => state.lastKnownElr.includes(brokerId));
  // A longer log is preferred, in case the disk of the complete replica has lost records that were synced.
  const best = mostCompleteLog(counted, state.lastKnownElr);
  return complete !== undefined && best?.isCertain === true ? best.brokerId : complete?.brokerId;
}

/** The replicas whose broker is active and has the log directory that holds the replica. */
function onlineReplicas({ replicas, directories }: PartitionState, rules: PartitionRules): readonly number[] {
  return replicas.filter((id, index) => {
    const directory = directories[index];
    return directory !== undefined && rules.isActive(id) && rules.hasDirectory(id, directory);
  });
}

/** The number of replicas that must include one that was in the ISR when any given record was acknowledged. */
function logsNeeded({ replicas }: PartitionState, { minInsyncReplicas }: PartitionRules): number {
  return replicas.length - Math.min(minInsyncReplicas, replicas.length) + 1;
}
