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
  /** False when records may have gone down with its machine, and it has followed no leader since. */
  readonly isWhole: boolean;
}

/** What the choice depends on besides partition and logs. */
export interface RecoveryContext {
  readonly rules: PartitionRules;
  /** No broker has come back for so long that those that are missing are not waited for any more. */
  readonly isPatienceOver: boolean;
}

/** A leader that was found by comparing logs. */
export interface RecoveredLeader {
  readonly record: PartitionChangeRecord;
  /** Whether it certainly has every acknowledged record. */
  readonly isComplete: boolean;
}

/**
 * The replicas whose logs are to be compared: those that are there, of a partition that nobody leads, nobody known to be
 * whole being there. Empty while they are too few to hold every acknowledged record.
 */
export function replicasToCompare(state: PartitionState, rules: PartitionRules): readonly number[] {
  const { leader, replicas, directories, isr, elr } = state;
  if (leader !== NO_NODE) return [];
  const present = replicas.filter((id, index) => {
    const directory = directories[index];
    return directory !== undefined && rules.isActive(id) && rules.hasDirectory(id, directory);
  });
  const isElectable = present.some((id) => (isr.length === 0 ? elr : isr).includes(id));
  return isElectable || present.length < replicas.length - fewestHolders(state, rules) + 1 ? [] : present;
}

/**
 * Elects by comparing logs (decision 35). An acknowledged record was on `min.insync.replicas` replicas at least, so among any
 * `replicas - min.insync.replicas + 1` there is one that has it. That proves something of records that were synced before
 * they were acknowledged (`flush.messages=1`), if one of them was eligible until it crashed: counting is not enough where
 * replicas were added or taken away, or the minimum was raised, since a record was acknowledged. The longest log that ends in that
 * one's epoch leads. A higher epoch proves nothing: a leader commits records of older epochs without writing one of its
 * own (Raft, figure 8).
 *
 * Without that proof, once nobody who is away is waited for, the highest last epoch leads, then the highest end, and counts as
 * elected uncleanly. Undefined while nobody is to lead.
 */
export function recoverLeader(
  { topicId, partitionId, state }: UnsettledPartition,
  ends: readonly ReplicaLogEnd[],
  context: RecoveryContext,
): RecoveredLeader | undefined {
  const { rules } = context;
  const asked = replicasToCompare(state, rules);
  const needed = state.replicas.length - fewestHolders(state, rules) + 1;
  const known = asked.flatMap((id) => ends.find(({ brokerId }) => brokerId === id) ?? []);
  if (known.length < needed) return undefined;
  // An empty log beside others may be that of a disk that was replaced: it proves nothing.
  const written = known.filter(({ endOffset }) => endOffset > 0);
  const telling = written.length === 0 ? known : written;
  const isHolder = ({ brokerId }: ReplicaLogEnd): boolean => state.lastKnownElr.includes(brokerId);
  const isComplete = rules.syncsFirst && telling.length >= needed && telling.some(isHolder);
  if (!isComplete && isSomebodyAwaited(state, known, context)) return undefined;
  const holderEpoch = isComplete ? furthest(telling.filter(isHolder)).lastEpoch : undefined;
  const candidates = isComplete ? telling.filter(({ lastEpoch }) => lastEpoch === holderEpoch) : known;
  const leader = furthest(candidates).brokerId;
  const record = partitionChange({
    topicId,
    partitionId,
    before: state,
    target: { isr: [leader], ...(isComplete ? {} : { leaderRecoveryState: 'RECOVERING' }) },
    rules,
    lossyReplicas: isComplete ? [] : state.replicas,
  });
  return record === undefined ? undefined : { record, isComplete };
}

/**
 * Whether a replica that is away may have more than the `known` ones. One that has every record is waited for until as many
 * have lost their machines as the topic does not bear, and patience is over. A last leader that may have lost what was not
 * synced is still likely to have the most, and is waited for while patience lasts.
 */
function isSomebodyAwaited(
  state: PartitionState,
  known: readonly ReplicaLogEnd[],
  { rules, isPatienceOver }: RecoveryContext,
): boolean {
  const { isr, elr, lastKnownElr } = state;
  const isHolderAway = lastKnownElr.length > 0 && !known.some(({ brokerId }) => lastKnownElr.includes(brokerId));
  const isWholeOneAway = isr.length + elr.length > 0 || (isHolderAway && rules.syncsFirst);
  if (!isPatienceOver) return isWholeOneAway || isHolderAway;
  return isWholeOneAway && known.filter(({ isWhole }) => !isWhole).length < fewestHolders(state, rules);
}

/** On how many replicas an acknowledged record was at least. */
function fewestHolders({ replicas }: PartitionState, { minInsyncReplicas }: PartitionRules): number {
  return Math.min(minInsyncReplicas, replicas.length);
}

/** The first of those that go furthest; `ends` is not empty. */
function furthest(ends: readonly ReplicaLogEnd[]): ReplicaLogEnd {
  return ends.reduce((best, each) => (goesFurther(each, best) ? each : best));
}

function goesFurther(left: ReplicaLogEnd, right: ReplicaLogEnd): boolean {
  if (left.lastEpoch !== right.lastEpoch) return left.lastEpoch > right.lastEpoch;
  return left.endOffset > right.endOffset;
}
