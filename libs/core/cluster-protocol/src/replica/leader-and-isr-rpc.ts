import { LeaderAndIsrRequestSchema, LeaderAndIsrResponseSchema } from '@milena/proto';
import { defineRpc } from '../rpc';
import { pushForm, pushOutcomeForm } from './push-wire';

/** LeaderAndIsr, in ZooKeeper mode: the active controller sends a broker the state of the partitions that it hosts. */
export const leaderAndIsrRpc = defineRpc(
  'replica.v1.ReplicaControlService/LeaderAndIsr',
  { schema: LeaderAndIsrRequestSchema, ...pushForm('LeaderAndIsr') },
  { schema: LeaderAndIsrResponseSchema, ...pushOutcomeForm },
);
