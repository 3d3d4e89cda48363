import { ReplicaControlService } from '@milena/proto/replica/replica_control';
import { defineRpc } from '../rpc';
import { pushForm, pushOutcomeForm } from './push-wire';

/** LeaderAndIsr, in ZooKeeper mode: the active controller sends a broker the state of the partitions that it hosts. */
export const leaderAndIsrRpc = defineRpc(
  ReplicaControlService.method.leaderAndIsr,
  pushForm('LeaderAndIsr'),
  pushOutcomeForm,
);
