export type { KeyDefinition, KeyTable, ValueType } from './key-definition';
export { SERVER_KEYS, TOPIC_KEYS } from './config-tables';
export { problemText, type ConfigEntry, type ConfigOrigin, type ConfigProblem, type ConfigValue } from './config-value';
export { hasConfigVariable, replaceConfigVariables, type ConfigVariable } from './security/config-variables';
export { withoutDynamicConfigs, type EffectiveServerConfig, type ServerConfig, type TopicConfig } from './typed-config';
export { resolveServerConfig } from './resolve-server-config';
export {
  isKafkaTopicKey,
  resolveTopicConfig,
  topicKey,
  topicKeyValidValues,
  validateTopicConfig,
} from './topic-config';
export { directoriesText, listItems, parseValue } from './parse-value';
export { DISK_RESERVE_RESUME_FACTOR, diskReserveBytes } from './disk-reserve-bytes';
export { jaasLoginModule, jaasSslOptions, jaasUsers, parseJaasFile } from './security/jaas-config';
export { nearestKey } from './nearest-key';
export { mayBeSecret, validateBrokerConfig } from './broker-config-rules';
export { checkConfigChanges } from './check-config-changes';
export { validateClientMetricsConfig } from './client-metrics-config';
export { validateGroupConfig } from './group-config';
export { layeredServerConfig, serverKey, type ServerConfigLayers } from './server-config-layers';
export { CONFIG_SOURCES, withSourceIds, type DescribedConfig } from './described-config';
export {
  describeBrokerConfigEntries,
  describeClientMetricsConfigEntries,
  describeClusterConfigEntries,
  describeGivenConfigEntries,
  describeGroupConfigEntries,
  describeTopicConfigEntries,
} from './describe-config-entries';
export { DEVELOPMENT_DEFAULTS } from './development-defaults';
export { replicationConfig } from './replication-config';
export { replicationSettings } from './replication-settings';
export { unsupportedSecurity } from './security/unsupported-security';
export { isStatelessRoleSet } from './stateless-roles';
export { REASSIGNMENT_THROTTLE_KEY } from './keys/topic-throttle-keys';
export { cordonedLogDirsProblem, cordons } from './cordoned-log-dirs';
export { tieredRetentionError } from './tiered-topic-rules';
