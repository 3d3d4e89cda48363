import { RaftService } from '@milena/proto/raft/raft';
import type { DescribeReplicaRequest, DescribeReplicaResponse } from '@milena/raft';
import { defineRaftRpc } from './define-raft-rpc';
import {
  responseHeaderFromWire,
  responseHeaderToWire,
  kraftVersionsFromWire,
  replicaKeyFromWire,
  replicaKeyToWire,
} from './raft-wire-values';

/** DescribeReplica: the leader's check of an endpoint before it adds that endpoint to the voter set. */
export const describeReplicaRpc = defineRaftRpc(
  RaftService.method.describeReplica,
  {
    toWire: (request: DescribeReplicaRequest) => ({
      clusterId: request.clusterId,
      replica: replicaKeyToWire(request.replica),
    }),
    fromWire: (message): DescribeReplicaRequest => ({
      type: 'describeReplica',
      clusterId: message.clusterId,
      replica: replicaKeyFromWire(message.replica),
    }),
  },
  {
    toWire: (response: DescribeReplicaResponse) => ({
      ...responseHeaderToWire(response),
      replica: replicaKeyToWire(response.replica),
      kraftVersions: response.kraftVersions,
    }),
    fromWire: (message): DescribeReplicaResponse => ({
      type: 'describeReplica',
      ...responseHeaderFromWire(message),
      replica: replicaKeyFromWire(message.replica),
      kraftVersions: kraftVersionsFromWire(message.kraftVersions),
    }),
  },
);
