import { NO_OFFSET } from '@milena/model';
import { RaftService, type ReplicaState } from '@milena/proto/raft/raft';
import type { DescribeQuorumRequest, DescribeQuorumResponse, ReplicaProgress } from '@milena/raft';
import { defineRaftRpc } from './define-raft-rpc';
import {
  endpointFromWire,
  endpointToWire,
  responseHeaderFromWire,
  responseHeaderToWire,
  highWatermarkFromWire,
  optionalOffsetToWire,
  replicaKeyFromWire,
  replicaKeyToWire,
  softwareVersionFromWire,
  timestampFromWire,
  clusterIdFromWire,
} from './raft-wire-values';
import { offsetFromWire } from '../wire-values';

function progressToWire(progress: ReplicaProgress) {
  return {
    replica: replicaKeyToWire(progress.replica),
    logEndOffset: BigInt(progress.logEndOffset),
    lastFetchTimestampMs: BigInt(progress.lastFetchTimestamp),
    lastCaughtUpTimestampMs: BigInt(progress.lastCaughtUpTimestamp),
    softwareVersion: progress.softwareVersion ?? '',
    aheadOfRecovery: progress.isAheadOfRecovery === true,
    ...(progress.endpoint === undefined ? {} : { endpoint: endpointToWire(progress.replica.id, progress.endpoint) }),
  };
}

function progressFromWire(message: ReplicaState): ReplicaProgress {
  return {
    replica: replicaKeyFromWire(message.replica),
    ...(message.endpoint === undefined ? {} : { endpoint: endpointFromWire(message.endpoint) }),
    logEndOffset: message.logEndOffset === -1n ? NO_OFFSET : offsetFromWire(message.logEndOffset),
    lastFetchTimestamp: timestampFromWire(message.lastFetchTimestampMs),
    lastCaughtUpTimestamp: timestampFromWire(message.lastCaughtUpTimestampMs),
    ...softwareVersionFromWire(message.softwareVersion),
    ...(message.aheadOfRecovery && { isAheadOfRecovery: true }),
  };
}

/** DescribeQuorum (KIP-642). */
export const describeQuorumRpc = defineRaftRpc(
  RaftService.method.describeQuorum,
  {
    toWire: (request: DescribeQuorumRequest) => ({ clusterId: request.clusterId ?? '' }),
    fromWire: (message): DescribeQuorumRequest => ({ type: 'describeQuorum', ...clusterIdFromWire(message.clusterId) }),
  },
  {
    toWire(response: DescribeQuorumResponse) {
      const { epoch, ...facts } = responseHeaderToWire(response);
      return {
        ...facts,
        clusterId: response.clusterId,
        leaderEpoch: epoch,
        highWatermark: optionalOffsetToWire(response.highWatermark),
        currentVoters: response.voters.map(progressToWire),
        observers: response.observers.map(progressToWire),
      };
    },
    fromWire: (message): DescribeQuorumResponse => ({
      type: 'describeQuorum',
      clusterId: message.clusterId,
      ...responseHeaderFromWire({ ...message, epoch: message.leaderEpoch }),
      ...highWatermarkFromWire(message.highWatermark),
      voters: message.currentVoters.map(progressFromWire),
      observers: message.observers.map(progressFromWire),
    }),
  },
);
