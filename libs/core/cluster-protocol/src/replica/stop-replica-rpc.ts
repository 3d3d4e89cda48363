import { ReplicaControlService } from '@milena/proto/replica/replica_control';
import { defineRpc } from '../rpc';
import { pushForm, pushOutcomeForm } from './push-wire';

/** StopReplica, in ZooKeeper mode: the active controller sends a broker the partitions that it no longer hosts. */
export const stopReplicaRpc = defineRpc(
  ReplicaControlService.method.stopReplica,
  pushForm('StopReplica'),
  pushOutcomeForm,
);
