import { RaftService } from '@milena/proto/raft/raft';
import type { AddVoterRequest, AddVoterResponse } from '@milena/raft';
import { defineRaftRpc } from './define-raft-rpc';
import {
  clusterIdFromWire,
  requiredEndpointFromWire,
  endpointToWire,
  outcomeFromWire,
  outcomeToWire,
  replicaKeyFromWire,
  replicaKeyToWire,
} from './raft-wire-values';
import { naturalFromWire } from '../wire-values';

/** AddVoter (KIP-853, Kafka's AddRaftVoter). */
export const addVoterRpc = defineRaftRpc(
  RaftService.method.addVoter,
  {
    toWire: (request: AddVoterRequest) => ({
      clusterId: request.clusterId ?? '',
      voter: replicaKeyToWire(request.voter),
      endpoint: endpointToWire(request.voter.id, request.endpoint),
      timeoutMs: request.timeoutMs,
      ackWhenCommitted: request.ackWhenCommitted,
    }),
    fromWire: (message): AddVoterRequest => ({
      type: 'addVoter',
      ...clusterIdFromWire(message.clusterId),
      voter: replicaKeyFromWire(message.voter),
      endpoint: requiredEndpointFromWire(message.endpoint),
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
      ackWhenCommitted: message.ackWhenCommitted,
    }),
  },
  {
    toWire: (response: AddVoterResponse) => outcomeToWire(response),
    fromWire: (message): AddVoterResponse => ({ type: 'addVoter', ...outcomeFromWire(message) }),
  },
);
