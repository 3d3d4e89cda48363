import { failure, success, type Result } from '@milena/model';
import { mergeBatches } from './merge-batches';
import type { SharePartitionKey, ShareProgress, ShareState } from './share-state';
import type { ShareStateRecord } from './share-state-record';
import type { ShareStatesImage } from './share-states-image';

/** The records that a share state request writes, and the response to send once they are committed. */
export interface ShareStateDecision<Response> {
  readonly records: readonly ShareStateRecord[];
  readonly response: Response;
}

/** The time and configuration that share state decisions depend on. */
export interface ShareStateContext {
  readonly wallMs: number;
  /** `share.coordinator.snapshot.update.records.per.snapshot` */
  readonly updatesPerSnapshot: number;
}

/** The parameters of InitializeShareGroupState. A start offset of -1 lets the partition leader choose it. */
export interface ShareStateInitialization {
  readonly stateEpoch: number;
  readonly startOffset: number;
}

/** The parameters of WriteShareGroupState: the state that a partition leader persists. */
export interface ShareStateWrite extends ShareProgress {
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
}

type Decided<T = void> = ShareStateDecision<Result<T>>;

/**
 * Handles InitializeShareGroupState: creates or resets a share partition's state. Returns FENCED_STATE_EPOCH for an
 * older state epoch.
 */
export function initializeShareState(
  image: ShareStatesImage,
  key: SharePartitionKey,
  { stateEpoch, startOffset }: ShareStateInitialization,
  { wallMs }: ShareStateContext,
): Decided {
  const before = image.find(key);
  if (before !== undefined && stateEpoch < before.stateEpoch) return rejected(fencedState(before));
  // A retry, perhaps from a former group coordinator, must not reset what members have consumed since.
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
 * Handles ReadShareGroupState, and fences earlier partition leaders. Returns INVALID_REQUEST if the share partition is
 * not initialized, and FENCED_LEADER_EPOCH for an older leader epoch.
 */
export function readShareState(
  image: ShareStatesImage,
  key: SharePartitionKey,
  { leaderEpoch }: { readonly leaderEpoch: number },
  moment: ShareStateContext,
): Decided<ShareState> {
  const state = image.find(key);
  if (state === undefined) return rejected(notInitialized());
  if (leaderEpoch < state.leaderEpoch) return rejected(fencedLeader(state));
  const response = success(state);
  if (leaderEpoch === state.leaderEpoch) return { records: [], response };
  return { records: [changed(key, { ...state, leaderEpoch }, moment)], response };
}

/**
 * Handles WriteShareGroupState. Returns INVALID_REQUEST if the share partition is not initialized, and
 * FENCED_LEADER_EPOCH or FENCED_STATE_EPOCH for an older epoch.
 */
export function writeShareState(
  image: ShareStatesImage,
  key: SharePartitionKey,
  { stateEpoch, leaderEpoch, ...progress }: ShareStateWrite,
  moment: ShareStateContext,
): Decided {
  const before = image.find(key);
  if (before === undefined) return rejected(notInitialized());
  if (leaderEpoch < before.leaderEpoch) return rejected(fencedLeader(before));
  if (stateEpoch < before.stateEpoch) return rejected(fencedState(before));
  const startOffset = Math.max(before.startOffset, progress.startOffset);
  const batches = mergeBatches(before.batches, progress.batches, startOffset);
  const state = { ...before, ...progress, leaderEpoch, startOffset, batches };
  return { records: [changed(key, state, moment)], response: success(undefined) };
}

/** Handles DeleteShareGroupState. */
export function deleteShareState(image: ShareStatesImage, key: SharePartitionKey): Decided {
  const isPersisted = image.find(key) !== undefined;
  return { records: isPersisted ? [shareStateTombstone(key)] : [], response: success(undefined) };
}

/** Returns the tombstone of a share state. Its updates get none, because Kafka's coordinator does not expect one. */
export function shareStateTombstone(key: SharePartitionKey): ShareStateRecord {
  return { type: 'ShareSnapshot', key, value: undefined };
}

/** Returns a new snapshot of every state, after which all earlier records can be deleted. */
export function snapshotsOf(image: ShareStatesImage, wallMs: number): readonly ShareStateRecord[] {
  return [...image.all()].map(({ key, state }) => snapshotAfter(key, state, wallMs));
}

function changed(
  key: SharePartitionKey,
  state: ShareState,
  { wallMs, updatesPerSnapshot }: ShareStateContext,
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

function rejected<T>(response: Result<T>): Decided<T> {
  return { records: [], response };
}

function notInitialized(): Result<never> {
  return failure('INVALID_REQUEST', 'The share partition is not initialized.');
}

function fencedState({ stateEpoch }: ShareState): Result<never> {
  return failure('FENCED_STATE_EPOCH', `The state epoch is older than the current state epoch ${stateEpoch}.`);
}

function fencedLeader({ leaderEpoch }: ShareState): Result<never> {
  return failure('FENCED_LEADER_EPOCH', `The leader epoch is older than the current leader epoch ${leaderEpoch}.`);
}
