export { resolveConnection } from '../connection/resolve-connection';
export { bootstrapEndpoints } from './bootstrap-endpoints';
export { clientSecurity, recordClientSecurity, type ClientSecurity, type CommandConfig } from './client-security';
export { withCluster, type ClusterBroker, type ClusterClient } from './cluster-client';
export { type ClusterOptions } from './cluster-options';
export { connectToBroker, type KafkaClient } from './kafka-client';
export { kafkaFailure, NO_BROKER_HINT, throwOnError } from './kafka-failure';
export { LOG_ENDS, partitionEnds } from './partition-ends';
export { retryOnRetriableError } from './retry-on-retriable-error';
