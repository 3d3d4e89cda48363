import { RaftService } from '@milena/proto/raft/raft';
import type { RemoveVoterRequest, RemoveVoterResponse } from '@milena/raft';
import { defineRaftRpc } from './define-raft-rpc';
import {
  clusterIdFromWire,
  outcomeFromWire,
  outcomeToWire,
  replicaKeyFromWire,
  replicaKeyToWire,
} from './raft-wire-values';

/** RemoveVoter (KIP-853, Kafka's RemoveRaftVoter). */
export const removeVoterRpc = defineRaftRpc(
  RaftService.method.removeVoter,
  {
    toWire: (request: RemoveVoterRequest) => ({
      clusterId: request.clusterId ?? '',
      voter: replicaKeyToWire(request.voter),
      onlyIfInactive: request.onlyIfInactive ?? false,
    }),
    fromWire: (message): RemoveVoterRequest => ({
      type: 'removeVoter',
      ...clusterIdFromWire(message.clusterId),
      voter: replicaKeyFromWire(message.voter),
      ...(message.onlyIfInactive ? { onlyIfInactive: true } : {}),
    }),
  },
  {
    toWire: (response: RemoveVoterResponse) => outcomeToWire(response),
    fromWire: (message): RemoveVoterResponse => ({ type: 'removeVoter', ...outcomeFromWire(message) }),
  },
);
