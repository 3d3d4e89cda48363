import type { MirrorPartition, PartitionState } from '@milena/metadata';
import { invariant, NO_EPOCH, NO_NODE, type ErrorName } from '@milena/model';
import type { CurrentLeader } from './current-leader';
import { ALL_EPOCHS_MIRRORED } from './producer-state';
import type { DiskOperation, ReplicaEffect, ReplicaEvent, ReplicaFacts } from './replica-events';

/**
 * A broker's role for a partition of which it has a replica. The last three serve no request.
 * - `incomplete`: elected, but records are missing from the log. It waits for another election, or for an operator who
 *   restores the log or allows an unclean election.
 * - `restarting`: elected, but the log must first get the state at the end of the remote log from the object store.
 * - `offline`: the log or its log directory has failed.
 */
export type ReplicaRole = 'leader' | 'follower' | 'incomplete' | 'restarting' | 'offline';

/**
 * Every legal change of the role. An elected replica prepares its log as a follower, unless it can lead on as it is.
 * A change to `follower` is therefore often only a step towards another role.
 *
 * | from       | to         | when                                                                                |
 * |------------|------------|-------------------------------------------------------------------------------------|
 * | follower   | leader     | elected, with all its records, and its log continues the remote log                 |
 * | follower   | incomplete | elected, with missing records, unless by an unclean election that the topic allows  |
 * | follower   | restarting | elected, and its log disagrees with the remote log or has lost transaction markers  |
 * | leader     | follower   | another broker or none leads; closed; or its log must change before it leads again  |
 * | incomplete | follower   | any change of the partition; closed; the topic now allows its unclean election      |
 * | restarting | leader     | the log has recovered from the remote log                                           |
 * | restarting | follower   | any change of the partition; closed; a new remote log makes the recovery needless   |
 * | any        | offline    | the log or its directory has failed; final until the broker restarts                |
 */
const NEXT_ROLES: Readonly<Record<ReplicaRole, readonly ReplicaRole[]>> = {
  follower: ['leader', 'incomplete', 'restarting', 'offline'],
  leader: ['follower', 'offline'],
  incomplete: ['follower', 'offline'],
  restarting: ['leader', 'follower', 'offline'],
  offline: [],
};

/** The role of a replica, and the metadata that it results from. */
export interface ReplicaState {
  readonly nodeId: number;
  readonly role: ReplicaRole;
  readonly leader: CurrentLeader;
  readonly partition: PartitionState;
  /** Undefined unless the partition is or was a mirror. */
  readonly mirror: MirrorPartition | undefined;
  /** Whether a wait for reads has interrupted the last change of the partition, which the owner must then send again. */
  readonly isInterrupted: boolean;
  /** What follows the disk operation in progress; undefined if there is none. */
  readonly pending: { readonly onSuccess: Step; readonly onFailure: Step } | undefined;
}

/** The next state of a replica, and the effects that its owner must execute in order once it has stored that state. */
export interface ReplicaTransition {
  readonly state: ReplicaState;
  readonly effects: readonly ReplicaEffect[];
}

type Step = (state: ReplicaState, facts: ReplicaFacts) => ReplicaTransition;

const NO_PARTITION: PartitionState = {
  leader: NO_NODE,
  leaderEpoch: NO_EPOCH,
  partitionEpoch: NO_EPOCH,
  leaderRecoveryState: 'RECOVERED',
  replicas: [],
  isr: [],
  directories: [],
  addingReplicas: [],
  removingReplicas: [],
  elr: [],
  lastKnownElr: [],
};

/** Returns the state of a replica on broker `nodeId` that has seen no metadata yet. */
export function initialReplicaState(nodeId: number): ReplicaState {
  const leader = { leaderId: NO_NODE, leaderEpoch: NO_EPOCH };
  const metadata = { leader, partition: NO_PARTITION, mirror: undefined };
  return { nodeId, role: 'follower', ...metadata, isInterrupted: false, pending: undefined };
}

/**
 * Decides a replica's role (Kafka's `Partition.makeLeader` and `makeFollower`). It does no I/O. `facts` must be read
 * after all earlier effects were executed. While a disk operation is pending, only its result, a failure or `closed`
 * may arrive.
 */
export function nextReplicaState(state: ReplicaState, event: ReplicaEvent, facts: ReplicaFacts): ReplicaTransition {
  if (state.role === 'offline') return settle(state);
  const next = handle(state, event, facts);
  const from = state.role;
  const to = next.state.role;
  invariant(from === to || NEXT_ROLES[from].includes(to), 'illegal change of a replica role', { from, to });
  return next;
}

function handle(state: ReplicaState, event: ReplicaEvent, facts: ReplicaFacts): ReplicaTransition {
  switch (event.kind) {
    case 'partition-changed':
      invariant(state.pending === undefined, 'a partition must not change during a disk operation');
      if (event.partition.leaderEpoch < state.leader.leaderEpoch) return settle(state);
      return markMirrored(state, facts, event);
    case 'topic-changed':
      // In a newer leader epoch, `partition-changed` follows and decides the role.
      return applyRemoteLog(state, event.leaderEpoch === state.leader.leaderEpoch ? reviewRole : keepRole);
    case 'recovered':
      invariant(state.role === 'restarting', 'only an elected replica may begin to lead', { role: state.role });
      return applyRemoteLog(state, (applied, later) => beginEpoch(applied, later, event.markers));
    case 'operation-ended':
      return resume(state, facts, event.isOk);
    case 'log-failed':
      return goOffline(state, { kind: 'fail-directory', error: event.error });
    case 'directory-failed':
      return goOffline(state);
    case 'closed':
      return stop(state, 'follower', event.error);
  }
}

// A change of the partition.

type PartitionChange = Extract<ReplicaEvent, { kind: 'partition-changed' }>;

/** A topic becomes writable only together with a new leader epoch, and the log must know that before any append. */
function markMirrored(state: ReplicaState, facts: ReplicaFacts, change: PartitionChange): ReplicaTransition {
  // Metadata that was restored may have a former mirror as an ordinary topic.
  const isOrphan = facts.logFirstLocalEpoch === ALL_EPOCHS_MIRRORED;
  const firstLocalEpoch = facts.topicFirstLocalEpoch ?? (isOrphan ? change.partition.leaderEpoch : undefined);
  const next: Step = (marked, later) => adopt(marked, later, change);
  if (firstLocalEpoch === undefined || firstLocalEpoch === facts.logFirstLocalEpoch) return next(state, facts);
  return onDisk(state, { kind: 'mark-mirrored', firstLocalEpoch }, next);
}

function adopt(before: ReplicaState, facts: ReplicaFacts, { partition, mirror }: PartitionChange): ReplicaTransition {
  const isNewEpoch = partition.leaderEpoch !== before.leader.leaderEpoch;
  const leader = { leaderId: partition.leader, leaderEpoch: partition.leaderEpoch };
  const state = { ...before, leader, partition, mirror, isInterrupted: false };
  const step = partition.leader === state.nodeId ? stepOfElected(before, isNewEpoch) : isNewEpoch ? follow : keepRole;
  return precede({ kind: 'adopt-metadata', isNewEpoch }, step(state, facts));
}

function stepOfElected({ role, isInterrupted }: ReplicaState, isNewEpoch: boolean): Step {
  if (isNewEpoch || isInterrupted || role === 'incomplete') return dropMissingRecords;
  return role === 'leader' ? updateLeader : catchUpWithRemoteLog;
}

const keepRole: Step = (state) => settle(state);

const updateLeader: Step = (state) => settle(state, { kind: 'update-leader' });

const follow: Step = (state) => stepDown(state, (follower) => settle(follower, { kind: 'announce-role' }));

/** A change of the remote log or of the topic's config can end a leadership, or the wait of an elected replica. */
function reviewRole(state: ReplicaState, facts: ReplicaFacts): ReplicaTransition {
  if (state.role === 'incomplete' && mayDropMissingRecords(state, facts)) return dropMissingRecords(state, facts);
  const isOvertaken = state.role === 'leader' && facts.remoteLog?.isContinued === false;
  const needsNoRestart = state.role === 'restarting' && isReadyToLead(facts);
  return isOvertaken || needsNoRestart ? catchUpWithRemoteLog(state, facts) : settle(state);
}

// The steps of an election, in their order.

/** `RECOVERING` marks an unclean election (KIP-704). Its winner is the whole ISR, so no other replica would take over. */
function mayDropMissingRecords({ partition }: ReplicaState, facts: ReplicaFacts): boolean {
  return facts.hasMissingRecords && facts.allowsUncleanElection && partition.leaderRecoveryState === 'RECOVERING';
}

/** 1. Only an unclean election that the topic allows lets a replica lead without its missing records. */
function dropMissingRecords(state: ReplicaState, facts: ReplicaFacts): ReplicaTransition {
  if (!mayDropMissingRecords(state, facts)) return followTruncation(state, facts);
  return onDisk(state, { kind: 'drop-missing-records' }, followTruncation);
}

/** 2. The leader of a mirror truncates in the epoch that the controller has begun for that purpose. */
function followTruncation(state: ReplicaState, facts: ReplicaFacts): ReplicaTransition {
  const truncation = state.mirror?.truncation;
  if (truncation?.leaderEpoch !== state.leader.leaderEpoch) return skipMissedOffsets(state, facts);
  const { offset } = truncation;
  return stepDown(state, (follower) => onDisk(follower, { kind: 'truncate', offset }, skipMissedOffsets));
}

/** 3. The leader of a mirror continues beyond the offsets that it has missed, because consumers may be there already. */
function skipMissedOffsets(state: ReplicaState, facts: ReplicaFacts): ReplicaTransition {
  const offset = state.mirror?.missedEndOffset;
  if (offset === undefined || facts.logEndOffset >= offset || facts.isTiered || facts.hasMissingRecords)
    return catchUpWithRemoteLog(state, facts);
  return stepDown(state, (follower) => onDisk(follower, { kind: 'restart-log', offset }, catchUpWithRemoteLog));
}

/**
 * 4. As a follower, the replica may have been truncated, or may have caught up, since the remote log last changed. A
 * leader that is elected again, as after a reassignment, skips this step if its log is up to date. Its produce requests
 * then keep waiting.
 */
function catchUpWithRemoteLog(state: ReplicaState, facts: ReplicaFacts): ReplicaTransition {
  // A leader that has missed the epochs of other leaders may also have missed their uploads.
  const hasMissedUploads = facts.highWatermark < (facts.remoteLog?.endOffset ?? 0);
  if (state.role === 'leader' && !hasMissedUploads && isReadyToLead(facts)) return beginEpoch(state, facts, []);
  return stepDown(state, (follower) => applyRemoteLog(follower, chooseRole));
}

function isReadyToLead({ remoteLog }: ReplicaFacts): boolean {
  return remoteLog === undefined || (remoteLog.isContinued && !remoteLog.hasLostMarkers);
}

/** 5. Missing records come first: the remote log does not replace the consent to an unclean election. */
function chooseRole(state: ReplicaState, facts: ReplicaFacts): ReplicaTransition {
  if (facts.hasMissingRecords) return settle({ ...state, role: 'incomplete' }, { kind: 'announce-role' });
  if (isReadyToLead(facts)) return beginEpoch(state, facts, []);
  return settle({ ...state, role: 'restarting' }, { kind: 'recover-from-remote-log' }, { kind: 'announce-role' });
}

/** 6. The log records where the leader epoch begins, unless its epochs are those of a mirror's source. */
function beginEpoch(state: ReplicaState, facts: ReplicaFacts, markers: readonly Buffer[]): ReplicaTransition {
  const next = (assigned: ReplicaState): ReplicaTransition =>
    precede({ kind: 'begin-leadership' }, appendLostMarkers({ ...assigned, role: 'leader' }, markers));
  return facts.topicFirstLocalEpoch === ALL_EPOCHS_MIRRORED
    ? next(state)
    : onDisk(state, { kind: 'assign-epoch' }, next);
}

/**
 * 7. Lost markers come before any other record. Otherwise the producer's next transaction would continue the open one,
 * and decide its outcome. If the append is rejected, the replica therefore steps down and waits again.
 */
function appendLostMarkers(state: ReplicaState, markers: readonly Buffer[]): ReplicaTransition {
  if (markers.length === 0) return announceLeader(state);
  return onDisk(state, { kind: 'append-markers', markers }, announceLeader, catchUpWithRemoteLog);
}

function announceLeader(state: ReplicaState): ReplicaTransition {
  return settle(state, { kind: 'announce-role' }, { kind: 'abort-mirrored-transactions' });
}

// Disk operations and their failures.

/** The replica does not lead until the change is sent again. An election then starts over, at step 1. */
const interrupt: Step = (state, facts) => follow({ ...state, isInterrupted: true }, facts);

/** Requests a disk operation. `onFailure` follows if it is rejected, or must first read from the disk. */
function onDisk(
  state: ReplicaState,
  operation: DiskOperation,
  onSuccess: Step,
  onFailure = interrupt,
): ReplicaTransition {
  invariant(state.pending === undefined, 'a replica has one disk operation at a time', { kind: operation.kind });
  return settle({ ...state, pending: { onSuccess, onFailure } }, { kind: 'run', operation });
}

/** The facts show whether this operation has succeeded. If not, the next change repeats it. */
function applyRemoteLog(state: ReplicaState, next: Step): ReplicaTransition {
  return onDisk(state, { kind: 'apply-remote-log' }, next, next);
}

function resume({ pending, ...rest }: ReplicaState, facts: ReplicaFacts, isOk: boolean): ReplicaTransition {
  const state = { ...rest, pending: undefined };
  // The replica was closed during the operation.
  if (pending === undefined) return settle(state);
  return isOk ? pending.onSuccess(state, facts) : pending.onFailure(state, facts);
}

function goOffline(state: ReplicaState, ...afterwards: readonly ReplicaEffect[]): ReplicaTransition {
  const stopped = stop(state, 'offline', 'KAFKA_STORAGE_ERROR');
  return settle(stopped.state, ...stopped.effects, ...afterwards);
}

function stop(state: ReplicaState, role: ReplicaRole, error: ErrorName): ReplicaTransition {
  const stopped = { ...state, role, isInterrupted: false, pending: undefined };
  return settle(stopped, { kind: 'stop-work' }, { kind: 'end-leadership', error }, { kind: 'announce-role' });
}

// Building blocks.

function settle(state: ReplicaState, ...effects: readonly ReplicaEffect[]): ReplicaTransition {
  return { state, effects };
}

function precede(first: ReplicaEffect, { state, effects }: ReplicaTransition): ReplicaTransition {
  return settle(state, first, ...effects);
}

function stepDown(state: ReplicaState, next: (follower: ReplicaState) => ReplicaTransition): ReplicaTransition {
  return precede({ kind: 'end-leadership', error: 'NOT_LEADER_OR_FOLLOWER' }, next({ ...state, role: 'follower' }));
}
