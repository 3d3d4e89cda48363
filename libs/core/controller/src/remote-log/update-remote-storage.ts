import type { MetadataImage, RemoteStorageState } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import { checkBrokerEpoch } from '../cluster/check-broker-epoch';
import { decide, type Decision } from '../decision';

/** A sequence number and 16 random hexadecimal digits, of which the first 8 become the owner tag of a new generation. */
const HEARTBEAT = /^\d{12}-([0-9a-f]{8})[0-9a-f-]{8,32}$/;

/** A change of the cluster's claim to its object store. */
export interface RemoteStorageChange {
  /** The name of the next heartbeat object; empty to keep the current one. */
  readonly heartbeat: string;
  /** The heartbeat that `heartbeat` follows. If another broker has replaced it, the heartbeat stays as it is. */
  readonly replacedHeartbeat: string;
  /** If above the current generation, `heartbeat` takes the store over, which pauses retention. */
  readonly generation: number;
  readonly resumesRetention: boolean;
  /** Whether the next recovery point begins. */
  readonly beginsPoint: boolean;
  /** The sequence number of a recovery point whose next round begins, or 0. Nothing changes if a later one has begun. */
  readonly repeatedPoint: number;
  /** The sequence number of a recovery point that is complete, or 0. Nothing changes if a later one has begun. */
  readonly completedPoint: number;
  /** The time of `completedPoint`, in milliseconds since 1970. */
  readonly pointTimeMs: number;
}

/** UpdateRemoteStorage request. */
export interface UpdateRemoteStorageRequest extends RemoteStorageChange {
  readonly principal: string;
  readonly brokerId: number;
  readonly brokerEpoch: number;
}

/**
 * Changes the cluster's claim to its object store, and responds with the claim that then holds (decision 91). Fails with
 * INVALID_REQUEST without a storage id, or if the heartbeat is malformed or does not sort after the one that it replaces.
 */
export function updateRemoteStorage(
  image: MetadataImage,
  request: UpdateRemoteStorageRequest,
): Decision<Result<RemoteStorageState>> {
  const sender = checkBrokerEpoch(image, request);
  if (!sender.ok) return decide([], sender);
  const current = image.remoteStorage;
  if (current === undefined) return decide([], failure('INVALID_REQUEST', 'the cluster has no storage id'));
  const next = changedState(current, request);
  return decide(next.ok && next.value !== current ? [{ type: 'RemoteStorageRecord', ...next.value }] : [], next);
}

function changedState(current: RemoteStorageState, change: RemoteStorageChange): Result<RemoteStorageState> {
  const { heartbeat, replacedHeartbeat, generation, resumesRetention } = change;
  if (resumesRetention) return success(current.isRetentionPaused ? { ...current, isRetentionPaused: false } : current);
  if (change.beginsPoint || change.repeatedPoint > 0 || change.completedPoint > 0)
    return success(withPoint(current, change));
  if (heartbeat === '' || replacedHeartbeat !== current.heartbeat) return success(current);
  const [, ownerTag] = HEARTBEAT.exec(heartbeat) ?? [];
  if (ownerTag === undefined || heartbeat <= replacedHeartbeat)
    return failure('INVALID_REQUEST', `the heartbeat must be a valid name that follows '${replacedHeartbeat}'`);
  if (generation > current.generation)
    return success({ ...withNewGeneration(current), generation, ownerTag, heartbeat, previousHeartbeat: '' });
  return success({
    ...current,
    ownerTag: current.heartbeat === '' ? ownerTag : current.ownerTag,
    heartbeat,
    previousHeartbeat: replacedHeartbeat,
  });
}

function withPoint(current: RemoteStorageState, change: RemoteStorageChange): RemoteStorageState {
  const points = current.recoveryPoints ?? { begun: 0, round: 0, complete: 0, timeMs: 0 };
  const { begun, round, complete } = points;
  if (change.beginsPoint) return { ...current, recoveryPoints: { ...points, begun: begun + 1, round: 1 } };
  if (complete === begun) return current;
  if (change.repeatedPoint === begun) return { ...current, recoveryPoints: { ...points, round: round + 1 } };
  if (change.completedPoint !== begun) return current;
  return { ...current, recoveryPoints: { ...points, complete: begun, timeMs: change.pointTimeMs } };
}

/** Returns the claim after a restore or a take-over: retention is paused, and no point so far counts or can complete. */
export function withNewGeneration(current: RemoteStorageState): RemoteStorageState {
  const { recoveryPoints: points } = current;
  const paused = { ...current, isRetentionPaused: true };
  return points === undefined
    ? paused
    : { ...paused, recoveryPoints: { begun: points.begun + 1, round: 0, complete: 0, timeMs: 0 } };
}
