import { CLIENT_METRICS_KEYS } from './keys/client-metrics-keys';
import { CONSUMER_GROUP_KEYS } from './keys/consumer-group-keys';
import { CONTROLLER_KEYS } from './keys/controller-keys';
import { GROUP_CONFIG_KEYS } from './keys/group-config-keys';
import { GROUP_KEYS } from './keys/group-keys';
import { GROUP_PROTOCOL_KEYS, SHARE_GROUP_KEYS } from './keys/group-protocol-keys';
import { IDENTITY_KEYS } from './keys/identity-keys';
import { LOG_CLEANER_KEYS } from './keys/log-cleaner-keys';
import { LOG_SCRUBBER_KEYS } from './keys/log-scrubber-keys';
import { LOG_KEYS } from './keys/log-keys';
import { METADATA_KEYS } from './keys/metadata-keys';
import { MIRROR_FETCHER_KEYS } from './keys/mirror-fetcher-keys';
import { MIRROR_COORDINATOR_KEYS } from './keys/mirror-coordinator-keys';
import { QUOTA_KEYS } from './keys/quota-keys';
import { REMOTE_LOG_KEYS } from './keys/remote-log-keys';
import { REPLICATION_KEYS } from './keys/replication-keys';
import { SCHEMA_REGISTRY_KEYS } from './keys/schema-registry-keys';
import { SCHEMA_VALIDATION_KEYS } from './keys/schema-validation-keys';
import { SECURITY_IDLE_KEYS } from './keys/security-idle-keys';
import { SECURITY_KEYS } from './keys/security-keys';
import { SERVICE_KEYS } from './keys/service-keys';
import { SOCKET_KEYS } from './keys/socket-keys';
import { STREAMS_GROUP_KEYS } from './keys/streams-group-keys';
import { SUPERVISOR_KEYS } from './keys/supervisor-keys';
import { TOPIC_DEFAULT_KEYS } from './keys/topic-default-keys';
import { TOPIC_KEYS } from './keys/topic-keys';
import { TRANSACTION_KEYS } from './keys/transaction-keys';
import { WORKER_KEYS } from './keys/worker-keys';
import { ZOOKEEPER_KEYS } from './keys/zookeeper-keys';
import { ZOOKEEPER_MODE_KEYS } from './keys/zookeeper-mode-keys';

/** All configs that a process reads from its properties file, environment or command line. */
export const SERVER_KEYS = {
  ...IDENTITY_KEYS,
  ...SERVICE_KEYS,
  ...SCHEMA_REGISTRY_KEYS,
  ...SUPERVISOR_KEYS,
  ...ZOOKEEPER_KEYS,
  ...ZOOKEEPER_MODE_KEYS,
  ...SOCKET_KEYS,
  ...REPLICATION_KEYS,
  ...CONTROLLER_KEYS,
  ...LOG_KEYS,
  ...METADATA_KEYS,
  ...MIRROR_COORDINATOR_KEYS,
  ...GROUP_KEYS,
  ...CONSUMER_GROUP_KEYS,
  ...SHARE_GROUP_KEYS,
  ...STREAMS_GROUP_KEYS,
  ...TOPIC_DEFAULT_KEYS,
  ...GROUP_PROTOCOL_KEYS,
  ...LOG_CLEANER_KEYS,
  ...LOG_SCRUBBER_KEYS,
  ...QUOTA_KEYS,
  ...REMOTE_LOG_KEYS,
  ...MIRROR_FETCHER_KEYS,
  ...SCHEMA_VALIDATION_KEYS,
  ...SECURITY_KEYS,
  ...SECURITY_IDLE_KEYS,
  ...TRANSACTION_KEYS,
  ...WORKER_KEYS,
} as const;

export { CLIENT_METRICS_KEYS, GROUP_CONFIG_KEYS, TOPIC_KEYS };
