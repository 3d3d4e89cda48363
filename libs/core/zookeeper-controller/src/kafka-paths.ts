import type { ConfigResource, ConfigResourceType } from '@milena/metadata';
import { ACL_KINDS, ACL_PATHS, CLIENTS_PATH, IPS_PATH, SCRAM_SECRET_PATH, USERS_PATH } from './client-paths';

/** Parent znode of the registrations of live brokers. */
export const BROKERS_PATH = '/brokers/ids';
/** Parent znode of all topics. */
export const TOPICS_PATH = '/brokers/topics';
/** Parent znode of the topic deletion markers. */
export const DELETIONS_PATH = '/admin/delete_topics';
/** Ephemeral znode that names the active controller. */
export const CONTROLLER_PATH = '/controller';
/** Znode with the controller epoch. Every controller write is conditional on its version. */
export const CONTROLLER_EPOCH_PATH = '/controller_epoch';
/** Znode with the id of the cluster. */
export const CLUSTER_ID_PATH = '/cluster/id';
/** Znode that exists from the moment a KRaft controller takes the cluster over (KIP-866), until a rollback. */
export const MIGRATION_PATH = '/migration';
/** Znode with the finalized feature levels. */
export const FEATURE_PATH = '/feature';
/** Znode with the last allocated block of producer ids. */
export const PRODUCER_IDS_PATH = '/latest_producer_id_block';

/** Znode whose version generates ids for brokers that have no configured id. */
export const BROKER_SEQUENCE_PATH = '/brokers/seqid';
/** Parent znode of the copies of corrupt config znodes. Apache Kafka has no such path. */
export const CORRUPT_CONFIG_PATH = '/config/damaged';
/** Znode that exists only in a cluster that an early build has run (decision 75). Apache Kafka has no such path. */
export const LEGACY_KEY_HASH_PATH = '/config/legacy-key-hash';

/** Parent znode of the configs of each resource type. */
export const CONFIG_PATHS: Readonly<Record<ConfigResourceType, string>> = {
  TOPIC: '/config/topics',
  BROKER: '/config/brokers',
  CLIENT_METRICS: '/config/client-metrics',
  GROUP: '/config/groups',
};

/** Parent znodes of the change notifications for configs, and for the ACLs of each pattern type. */
export const NOTIFICATION_PATHS = {
  CONFIG: '/config/changes',
  LITERAL: '/kafka-acl-changes',
  PREFIXED: '/kafka-acl-extended-changes',
} as const;

/** Roots of the subtrees that hold all cluster metadata. `loadCluster` needs each of them in full. */
export const CLUSTER_SUBTREES: readonly string[] = [
  BROKERS_PATH,
  TOPICS_PATH,
  DELETIONS_PATH,
  FEATURE_PATH,
  PRODUCER_IDS_PATH,
  ...Object.values(CONFIG_PATHS),
  USERS_PATH,
  CLIENTS_PATH,
  IPS_PATH,
  SCRAM_SECRET_PATH,
  LEGACY_KEY_HASH_PATH,
  ...Object.values(ACL_PATHS),
];

/** Znodes without data that every broker creates at startup if they are missing, parents first. */
export const PERSISTENT_PATHS: readonly string[] = [
  '/admin',
  DELETIONS_PATH,
  '/brokers',
  BROKERS_PATH,
  BROKER_SEQUENCE_PATH,
  TOPICS_PATH,
  '/config',
  ...Object.values(NOTIFICATION_PATHS),
  ...Object.values(CONFIG_PATHS),
  USERS_PATH,
  CLIENTS_PATH,
  IPS_PATH,
  '/kafka-acl-extended',
  ...Object.values(ACL_PATHS),
  ...ACL_KINDS.keys(),
  CORRUPT_CONFIG_PATH,
  PRODUCER_IDS_PATH,
];

/** Znode name of the cluster-wide default broker config. In the metadata log, its resource name is empty. */
const ALL_BROKERS = '<default>';

/** Returns `/brokers/topics/<topic>`. */
export function topicPath(topic: string): string {
  return `${TOPICS_PATH}/${topic}`;
}

/** Returns `/brokers/topics/<topic>/partitions`. */
export function partitionsPath(topic: string): string {
  return `${TOPICS_PATH}/${topic}/partitions`;
}

/** Returns `/brokers/topics/<topic>/partitions/<partition>`. */
export function partitionPath(topic: string, partition: number): string {
  return `${TOPICS_PATH}/${topic}/partitions/${partition}`;
}

/** Returns `/brokers/topics/<topic>/partitions/<partition>/state`. */
export function statePath(topic: string, partition: number): string {
  return `${partitionPath(topic, partition)}/state`;
}

/** Returns `/admin/delete_topics/<topic>`. */
export function deletionPath(topic: string): string {
  return `${DELETIONS_PATH}/${topic}`;
}

/**
 * Returns the config znode path of a resource. The name is percent-encoded, since a group id may not be a valid znode
 * name.
 */
export function configPath({ type, name }: ConfigResource): string {
  const part =
    name === '' ? ALL_BROKERS : encodeURIComponent(name).replace(/^\.{1,2}$/, (dots) => '%2E'.repeat(dots.length));
  return `${CONFIG_PATHS[type]}/${part}`;
}

/** Decodes the name of a znode under `CONFIG_PATHS` into the resource name. Throws URIError. */
export function configuredName(part: string): string {
  return part === ALL_BROKERS ? '' : decodeURIComponent(part);
}
