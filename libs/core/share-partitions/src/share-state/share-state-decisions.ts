import { failure, success, type Result } from '@milena/model';
import { mergeBatches } from './merge-batches';
import type { SharePartitionKey, ShareProgress, ShareState } from './share-state';
import type { ShareStateRecord } from './share-state-record';
import type { ShareStatesImage } from './share-states-image';

/** What a request writes, and its answer for when that is committed. */
export interface ShareStateDecision<Response> {
  readonly records: readonly ShareStateRecord[];
  readonly response: Response;
}

/** What decisions look at besides the states. */
export interface ShareStateMoment {
  readonly wallMs: number;
  /** `share.coordinator.snapshot.update.records.per.snapshot` */
  readonly updatesPerSnapshot: number;
}

/** A group begins to share a partition, or begins anew; -1 leaves it to the partition's leader where. */
export interface ShareStateInitialization {
  readonly stateEpoch: number;
  readonly startOffset: number;
}

/** What the leader of a partition has to keep. */
export interface ShareStateWrite extends ShareProgress {
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
}

type Decided<T = void> = ShareStateDecision<Result<T>>;

/** FENCED_STATE_EPOCH when the group has begun anew since. */
export function initializeShareState(
  image: ShareStatesImage,
  key: SharePartitionKey,
  { stateEpoch, startOffset }: ShareStateInitialization,
  { wallMs }: ShareStateMoment,
): Decided {
  const before = image.find(key);
  if (before !== undefined && stateEpoch < before.stateEpoch) return refused(fencedState(before));
  // Asked twice, perhaps by a former coordinator of the group: members may have read something since.
  const isRepeated = stateEpoch === before?.stateEpoch && startOffset < 0;
  if (isRepeated) return { records: [], response: success(undefined) };
  const state: ShareState = {
    stateEpoch,
    leaderEpoch: before?.leaderEpoch ?? 0,
    snapshotEpoch: before === undefined ? 0 : before.snapshotEpoch + 1,
    startOffset,
    deliveryCompleteCount: startOffset < 0 ? -1 : 0,
    batches: [],
    createdMs: wallMs,
    updates: 0,
  };
  return { records: [snapshot(key, state, wallMs)], response: success(undefined) };
}

/**
 * What is kept, for the leader of the partition: former leaders are refused from now on. INVALID_REQUEST when the group does not
 * share the partition, FENCED_LEADER_EPOCH when there is a later leader.
 */
export function readShareState(
  image: ShareStatesImage,
  key: SharePartitionKey,
  { leaderEpoch }: { readonly leaderEpoch: number },
  moment: ShareStateMoment,
): Decided<ShareState> {
  const state = image.find(key);
  if (state === undefined) return refused(notShared());
  if (leaderEpoch < state.leaderEpoch) return refused(fencedLeader(state));
  const response = success(state);
  if (leaderEpoch === state.leaderEpoch) return { records: [], response };
  return { records: [changed(key, { ...state, leaderEpoch }, moment)], response };
}

/** INVALID_REQUEST, FENCED_STATE_EPOCH or FENCED_LEADER_EPOCH for a leader that has missed something. */
export function writeShareState(
  image: ShareStatesImage,
  key: SharePartitionKey,
  { stateEpoch, leaderEpoch, ...progress }: ShareStateWrite,
  moment: ShareStateMoment,
): Decided {
  const before = image.find(key);
  if (before === undefined) return refused(notShared());
  if (leaderEpoch < before.leaderEpoch) return refused(fencedLeader(before));
  if (stateEpoch < before.stateEpoch) return refused(fencedState(before));
  const startOffset = Math.max(before.startOffset, progress.startOffset);
  const batches = mergeBatches(before.batches, progress.batches, startOffset);
  const state = { ...before, ...progress, leaderEpoch, startOffset, batches };
  return { records: [changed(key, state, moment)], response: success(undefined) };
}

/** The group shares the partition no more. */
export function deleteShareState(image: ShareStatesImage, key: SharePartitionKey): Decided {
  const isKept = image.find(key) !== undefined;
  return { records: isKept ? shareStateTombstones(key) : [], response: success(undefined) };
}

/** What forgets a state: an update left behind would count for the next one of the same name. */
export function shareStateTombstones(key: SharePartitionKey): readonly ShareStateRecord[] {
  return [
    { type: 'ShareUpdate', key, value: undefined },
    { type: 'ShareSnapshot', key, value: undefined },
  ];
}

/** Snapshots of everything: what was written before them may be deleted. */
export function snapshotsOf(image: ShareStatesImage, wallMs: number): readonly ShareStateRecord[] {
  return [...image.all()].map(({ key, state }) => snapshotAfter(key, state, wallMs));
}

function changed(
  key: SharePartitionKey,
  state: ShareState,
  { wallMs, updatesPerSnapshot }: ShareStateMoment,
): ShareStateRecord {
  if (state.updates + 1 >= updatesPerSnapshot) return snapshotAfter(key, state, wallMs);
  const { updates: _, stateEpoch: __, createdMs: ___, ...value } = state;
  return { type: 'ShareUpdate', key, value };
}

function snapshotAfter(key: SharePartitionKey, state: ShareState, wallMs: number): ShareStateRecord {
  return snapshot(key, { ...state, snapshotEpoch: state.snapshotEpoch + 1 }, wallMs);
}

function snapshot(key: SharePartitionKey, { updates: _, ...state }: ShareState, writtenMs: number): ShareStateRecord {
  return { type: 'ShareSnapshot', key, value: { ...state, writtenMs } };
}

function refused<T>(response: Result<T>): Decided<T> {
  return { records: [], response };
}

function notShared(): Result<never> {
  return failure('INVALID_REQUEST', 'the group does not share this partition');
}

function fencedState({ stateEpoch }: ShareState): Result<never> {
  return failure('FENCED_STATE_EPOCH', `the group has begun anew in epoch ${stateEpoch}`);
}

function fencedLeader({ leaderEpoch }: ShareState): Result<never> {
  return failure('FENCED_LEADER_EPOCH', `the partition has a leader of epoch ${leaderEpoch}`);
}
