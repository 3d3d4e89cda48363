export { loadConfig } from './load-config';
export { reachableHost, withNodeId, type NodeConfig } from './node-config';
export type { ListenerConfig } from './listener-config';
export {
  brokerCountProblem,
  brokerSubdirectory,
  derivedNodeId,
  derivedPort,
  machineAuditLogs,
  machineBrokers,
  withSupervisorAuditLog,
  type MachineBroker,
} from './machine-brokers';
export { metadataLogConfig } from './metadata-log-config';
export { environmentEntries } from './environment-entries';
export { isDeploymentKey, withoutForeignVariables } from './foreign-variables';
export { isReachableHost, parseListeners, type ListenerItem } from './listeners';
export { propertiesText, readProperties, readPropertiesFile } from './properties-file';
export { resolveConfigVariables } from './resolve-config-variables';
export { serviceArguments } from './service-arguments';
export { zookeeperConfig, type ZookeeperConfig } from './zookeeper-config';
export { saslFindings, STANDARD_AUTHORIZER } from './check-security';
export type { ListenerSecurity } from './listener-security';
export { servicesUseTls } from './service-security';
export { registryKafkaConfig } from './registry-kafka-config';
