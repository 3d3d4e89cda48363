import { MalformedInput } from '@milena/bytes';
import type {
  ClaimStorageIdRequest,
  CommitRemoteLogsRequest,
  CommitRemoteLogsResponse,
  RemoveRemoteTombstoneRequest,
  UpdateRemoteStorageRequest,
} from '@milena/controller';
import { remoteLogStateOnWire, remoteStorageOnWire, type RemoteStorageState } from '@milena/metadata';
import type { Result, Uuid } from '@milena/model';
import { RemoteLogService } from '@milena/proto/controller/remote_log';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetFromWire, uuidFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

interface Sender<Epoch> {
  readonly principal: string;
  readonly brokerId: number;
  readonly brokerEpoch: Epoch;
}

function senderToWire({ principal, brokerId, brokerEpoch }: Sender<number>): Sender<bigint> {
  return { principal, brokerId, brokerEpoch: BigInt(brokerEpoch) };
}

function senderFromWire({ principal, brokerId, brokerEpoch }: Sender<bigint>): Sender<number> {
  return { principal, brokerId: naturalFromWire(brokerId, 'broker id'), brokerEpoch: offsetFromWire(brokerEpoch) };
}

/** Commits the states of the remote logs of partitions that a broker leads. */
export const commitRemoteLogsRpc = defineRpc(
  RemoteLogService.method.commitRemoteLogs,
  {
    toWire: (request: CommitRemoteLogsRequest) => ({
      ...senderToWire(request),
      commits: request.commits.map(({ topicId, partition, leaderEpoch, state, uploadOffset }) => ({
        topicId,
        partitionIndex: partition,
        leaderEpoch,
        state: remoteLogStateOnWire.toWire(state),
        ...(uploadOffset === undefined ? {} : { uploadOffset: BigInt(uploadOffset) }),
      })),
    }),
    fromWire: (message): CommitRemoteLogsRequest => ({
      ...senderFromWire(message),
      commits: message.commits.map(({ topicId, partitionIndex, leaderEpoch, state, uploadOffset }) => ({
        topicId: uuidFromWire(topicId),
        partition: naturalFromWire(partitionIndex, 'partition'),
        leaderEpoch: naturalFromWire(leaderEpoch, 'leader epoch'),
        state: remoteLogStateOnWire.fromWire(state),
        uploadOffset: uploadOffset === undefined ? undefined : offsetFromWire(uploadOffset),
      })),
    }),
  },
  {
    toWire: (response: CommitRemoteLogsResponse) => ({
      ...outcomeToWire(response),
      results: response.ok ? response.value.map(outcomeToWire) : [],
    }),
    fromWire: (message): CommitRemoteLogsResponse =>
      outcomeFromWire(message, () => message.results.map((result) => outcomeFromWire(result, () => null))),
  },
);

/** Sets the cluster's storage id unless it has one. The response is the id that holds. */
export const claimStorageIdRpc = defineRpc(
  RemoteLogService.method.claimStorageId,
  {
    toWire: (request: ClaimStorageIdRequest) => ({ ...senderToWire(request), storageId: request.storageId }),
    fromWire: (message): ClaimStorageIdRequest => ({
      ...senderFromWire(message),
      storageId: uuidFromWire(message.storageId),
    }),
  },
  {
    toWire: (response: Result<Uuid>) => ({ ...outcomeToWire(response), storageId: response.ok ? response.value : '' }),
    fromWire: (message): Result<Uuid> => outcomeFromWire(message, () => uuidFromWire(message.storageId)),
  },
);

/** Changes the cluster's claim to its object store. The response is the claim that holds. */
export const updateRemoteStorageRpc = defineRpc(
  RemoteLogService.method.updateRemoteStorage,
  {
    toWire: (request: UpdateRemoteStorageRequest) => ({
      ...request,
      ...senderToWire(request),
      repeatedPoint: BigInt(request.repeatedPoint),
      completedPoint: BigInt(request.completedPoint),
      pointTimeMs: BigInt(request.pointTimeMs),
    }),
    fromWire: (message): UpdateRemoteStorageRequest => ({
      ...senderFromWire(message),
      heartbeat: message.heartbeat,
      replacedHeartbeat: message.replacedHeartbeat,
      generation: naturalFromWire(message.generation, 'generation'),
      resumesRetention: message.resumesRetention,
      beginsPoint: message.beginsPoint,
      repeatedPoint: offsetFromWire(message.repeatedPoint),
      completedPoint: offsetFromWire(message.completedPoint),
      pointTimeMs: offsetFromWire(message.pointTimeMs),
    }),
  },
  {
    toWire: (response: Result<RemoteStorageState>) => ({
      ...outcomeToWire(response),
      ...(response.ok && { state: remoteStorageOnWire.toWire(response.value) }),
    }),
    fromWire: (message): Result<RemoteStorageState> =>
      outcomeFromWire(message, () => {
        if (message.state === undefined) throw new MalformedInput('the state of the remote storage is missing');
        return remoteStorageOnWire.fromWire(message.state);
      }),
  },
);

/** Removes the tombstone of a deleted topic whose objects have been deleted. */
export const removeRemoteTombstoneRpc = defineRpc(
  RemoteLogService.method.removeRemoteTombstone,
  {
    toWire: (request: RemoveRemoteTombstoneRequest) => ({ ...senderToWire(request), topicId: request.topicId }),
    fromWire: (message): RemoveRemoteTombstoneRequest => ({
      ...senderFromWire(message),
      topicId: uuidFromWire(message.topicId),
    }),
  },
  {
    toWire: (response: Result<null>) => outcomeToWire(response),
    fromWire: (message): Result<null> => outcomeFromWire(message, () => null),
  },
);
