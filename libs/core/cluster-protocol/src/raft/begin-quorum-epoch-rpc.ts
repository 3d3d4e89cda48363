import { MalformedInput } from '@milena/bytes';
import { RaftService } from '@milena/proto/raft/raft';
import type { BeginQuorumEpochRequest, BeginQuorumEpochResponse } from '@milena/raft';
import { defineRaftRpc } from './define-raft-rpc';
import {
  endpointFromWire,
  endpointToWire,
  responseHeaderFromWire,
  responseHeaderToWire,
  replicaKeyFromWire,
  replicaKeyToWire,
} from './raft-wire-values';
import { naturalFromWire } from '../wire-values';

/** BeginQuorumEpoch (KIP-595). */
export const beginQuorumEpochRpc = defineRaftRpc(
  RaftService.method.beginQuorumEpoch,
  {
    toWire: (request: BeginQuorumEpochRequest) => ({
      clusterId: request.clusterId,
      voter: replicaKeyToWire(request.voter),
      leaderId: request.leaderId,
      epoch: request.epoch,
      leaderEndpoint: endpointToWire(request.leaderId, request.leaderEndpoint),
    }),
    fromWire(message): BeginQuorumEpochRequest {
      if (message.leaderEndpoint === undefined) throw new MalformedInput('the leader endpoint is missing');
      return {
        type: 'beginQuorumEpoch',
        clusterId: message.clusterId,
        voter: replicaKeyFromWire(message.voter),
        leaderId: naturalFromWire(message.leaderId, 'node id'),
        epoch: naturalFromWire(message.epoch, 'epoch'),
        leaderEndpoint: endpointFromWire(message.leaderEndpoint),
      };
    },
  },
  {
    toWire: (response: BeginQuorumEpochResponse) => responseHeaderToWire(response),
    fromWire: (message): BeginQuorumEpochResponse => ({ type: 'beginQuorumEpoch', ...responseHeaderFromWire(message) }),
  },
);
