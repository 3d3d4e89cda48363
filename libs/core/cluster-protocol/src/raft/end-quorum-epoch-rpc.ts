import { RaftService } from '@milena/proto/raft/raft';
import type { EndQuorumEpochRequest, EndQuorumEpochResponse } from '@milena/raft';
import { defineRaftRpc } from './define-raft-rpc';
import { responseHeaderFromWire, responseHeaderToWire, replicaKeyFromWire, replicaKeyToWire } from './raft-wire-values';
import { naturalFromWire } from '../wire-values';

/** EndQuorumEpoch (KIP-595). */
export const endQuorumEpochRpc = defineRaftRpc(
  RaftService.method.endQuorumEpoch,
  {
    toWire: (request: EndQuorumEpochRequest) => ({
      clusterId: request.clusterId,
      voter: replicaKeyToWire(request.voter),
      leaderId: request.leaderId,
      epoch: request.epoch,
      preferredCandidates: request.preferredCandidates.map(replicaKeyToWire),
    }),
    fromWire: (message): EndQuorumEpochRequest => ({
      type: 'endQuorumEpoch',
      clusterId: message.clusterId,
      voter: replicaKeyFromWire(message.voter),
      leaderId: naturalFromWire(message.leaderId, 'node id'),
      epoch: naturalFromWire(message.epoch, 'epoch'),
      preferredCandidates: message.preferredCandidates.map(replicaKeyFromWire),
    }),
  },
  {
    toWire: (response: EndQuorumEpochResponse) => responseHeaderToWire(response),
    fromWire: (message): EndQuorumEpochResponse => ({ type: 'endQuorumEpoch', ...responseHeaderFromWire(message) }),
  },
);
