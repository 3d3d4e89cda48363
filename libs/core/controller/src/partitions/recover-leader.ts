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
  return online.length < replicas.length ? [] : online;
}

/** The outcome of requesting the logs of `replicasToCompare`. */
export interface ComparedLogs {
  readonly logs: readonly ReplicaLogEnd[];
  /** Whether the controller has stopped waiting for the active brokers that have not reported their logs. */
  readonly isOverdue: boolean;
}

/**
 * Elects the most complete log of an offline partition (decision 35). Returns undefined when the partition must stay offline.
 * The election needs every replica to be back, unless `unclean.leader.election.enable=true`. It counts as unclean, because all
 * replicas may have lost the same records.
 */
export function recoverLeader(
  { topicId, partitionId, state }: UnsettledPartition,
  { logs: reported, isOverdue }: ComparedLogs,
  rules: PartitionRules,
): PartitionChangeRecord | undefined {
  const compared = replicasToCompare(state, rules);
  if (compared.length === 0) return undefined;
  const logs = compared.flatMap((id) => reported.filter(({ brokerId }) => brokerId === id));
  const hasEnough = logs.length === compared.length || (isOverdue && state.lastKnownElr.length > 0);
  if (!hasEnough && !rules.uncleanAllowed) return undefined;
  const uncleanLeader = uncleanCandidate(state, logs, rules);
  return partitionChange({ topicId, partitionId, before: state, rules, election: 'UNCLEAN', uncleanLeader });
}

/**
 * The replica for an unclean election. Kafka elects the last known leader, which is first in the last known ELR, or else the
 * first replica in the assignment. The first online replica in that order is passed over only if `logs` show a longer log.
 */
export function uncleanCandidate(
  state: PartitionState,
  logs: readonly ReplicaLogEnd[],
  rules: PartitionRules,
): number | undefined {
  const online = onlineReplicas(state, rules);
  const defaultId = [...state.lastKnownElr, ...state.replicas].find((id) => online.includes(id));
  if (defaultId !== undefined && logs.every(({ brokerId }) => brokerId !== defaultId)) return defaultId;
  return mostCompleteLog(logs, state.lastKnownElr, defaultId);
}

/** The replicas whose broker is active and has the log directory that holds the replica. */
function onlineReplicas({ replicas, directories }: PartitionState, rules: PartitionRules): readonly number[] {
  return replicas.filter((id, index) => {
    const directory = directories[index];
    return directory !== undefined && rules.isActive(id) && rules.hasDirectory(id, directory);
  });
}
