export { LOG_ENDS } from '@milena/kafka-client';
export { gatewaysInFile, resolveConnection } from '../connection/resolve-connection';
export { registryConnection, type RegistryFlags } from '../connection/registry-connection';
export { bootstrapEndpoints } from './bootstrap-endpoints';
export {
  clientProperties,
  clientSecurity,
  portableSecurity,
  type ClientSecurity,
  type CommandConfig,
} from './client-security';
export { withCluster, type ClusterBroker, type ClusterClient } from './cluster-client';
export { type ClusterOptions } from './cluster-options';
export { fetchGroupOffsets } from './fetch-group-offsets';
export { connectToBroker, createKafkaClient, type CommandClient, type KafkaClient } from './kafka-client';
export { kafkaFailure, throwOnError, valueOrThrow } from './kafka-failure';
export { partitionEnds } from './partition-ends';
