import { BrokerGetReplicationConfigRequestSchema, BrokerGetReplicationConfigResponseSchema } from '@milena/proto';
import { defineRpc } from '../rpc';

/** The replication settings in a node's own configuration, without dynamic configs. */
export interface ReplicationConfig {
  readonly minInsyncReplicas: number;
  readonly offsetsReplicationFactor: number;
  readonly transactionStateReplicationFactor: number;
  readonly shareStateReplicationFactor: number;
}

/** Returns the replication settings of a broker, for cluster health. */
export const getReplicationConfigRpc = defineRpc(
  'broker.v1.BrokerAdminService/GetReplicationConfig',
  { schema: BrokerGetReplicationConfigRequestSchema, toWire: (): object => ({}), fromWire: (): object => ({}) },
  {
    schema: BrokerGetReplicationConfigResponseSchema,
    toWire: (config: ReplicationConfig) => config,
    fromWire: (message): ReplicationConfig => ({
      minInsyncReplicas: message.minInsyncReplicas,
      offsetsReplicationFactor: message.offsetsReplicationFactor,
      transactionStateReplicationFactor: message.transactionStateReplicationFactor,
      shareStateReplicationFactor: message.shareStateReplicationFactor,
    }),
  },
);
