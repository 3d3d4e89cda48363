import { RaftService } from '@milena/proto/raft/raft';
import type { UpdateVoterRequest, UpdateVoterResponse } from '@milena/raft';
import { defineRaftRpc } from './define-raft-rpc';
import {
  clusterIdFromWire,
  requiredEndpointFromWire,
  endpointToWire,
  kraftVersionsFromWire,
  outcomeFromWire,
  outcomeToWire,
  replicaKeyFromWire,
  replicaKeyToWire,
} from './raft-wire-values';
import { naturalFromWire } from '../wire-values';

/** UpdateVoter (KIP-853, Kafka's UpdateRaftVoter). */
export const updateVoterRpc = defineRaftRpc(
  RaftService.method.updateVoter,
  {
    toWire: (request: UpdateVoterRequest) => ({
      clusterId: request.clusterId ?? '',
      epoch: request.epoch,
      voter: replicaKeyToWire(request.voter),
      endpoint: endpointToWire(request.voter.id, request.endpoint),
      kraftVersions: request.kraftVersions,
    }),
    fromWire: (message): UpdateVoterRequest => ({
      type: 'updateVoter',
      ...clusterIdFromWire(message.clusterId),
      epoch: naturalFromWire(message.epoch, 'epoch'),
      voter: replicaKeyFromWire(message.voter),
      endpoint: requiredEndpointFromWire(message.endpoint),
      kraftVersions: kraftVersionsFromWire(message.kraftVersions),
    }),
  },
  {
    toWire: (response: UpdateVoterResponse) => outcomeToWire(response),
    fromWire: (message): UpdateVoterResponse => ({ type: 'updateVoter', ...outcomeFromWire(message) }),
  },
);
