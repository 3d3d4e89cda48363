import { withoutDynamicConfigs, type ServerConfig } from './typed-config';

/** The settings that cluster health compares partitions with. Brokers report them to the gateway. */
export function replicationConfig(server: ServerConfig) {
  return {
    minInsyncReplicas: withoutDynamicConfigs(server).number('min.insync.replicas'),
    offsetsReplicationFactor: server.number('offsets.topic.replication.factor'),
    transactionStateReplicationFactor: server.number('transaction.state.log.replication.factor'),
    shareStateReplicationFactor: server.number('share.coordinator.state.topic.replication.factor'),
  };
}
