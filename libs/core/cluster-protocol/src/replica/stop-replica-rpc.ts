import { StopReplicaRequestSchema, StopReplicaResponseSchema } from '@milena/proto';
import { defineRpc } from '../rpc';
import { pushForm, pushOutcomeForm } from './push-wire';

/** StopReplica, in ZooKeeper mode: the active controller sends a broker the partitions that it no longer hosts. */
export const stopReplicaRpc = defineRpc(
  'replica.v1.ReplicaControlService/StopReplica',
  { schema: StopReplicaRequestSchema, ...pushForm('StopReplica') },
  { schema: StopReplicaResponseSchema, ...pushOutcomeForm },
);
