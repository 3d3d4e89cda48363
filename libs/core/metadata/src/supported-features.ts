import type { SupportedFeature } from './broker-registration';

/** Feature that governs which metadata records may be written (KIP-584). */
export const METADATA_VERSION_FEATURE = 'metadata.version';

/** The lowest metadata.version level that this version can run at: Kafka's 4.4-IV0. */
export const METADATA_VERSION_MIN = 31;

/** The feature that enables the KIP-848 consumer group protocol. */
export const GROUP_VERSION_FEATURE = 'group.version';

/** The feature that enables share groups (KIP-932). */
export const SHARE_VERSION_FEATURE = 'share.version';

/** The feature that enables the Kafka Streams group protocol (KIP-1071). */
export const STREAMS_VERSION_FEATURE = 'streams.version';

/** The feature that allows tiered topics, and their records in the metadata log. Not in Apache Kafka. */
export const REMOTE_STORAGE_FEATURE = 'remote.storage.version';

/** The level of remote.storage.version from which snapshots and recovery points have the definitions of deleted topics. */
export const DELETED_DEFINITIONS_LEVEL = 2;

/** The feature that allows mirror links and mirror topics. Not in Apache Kafka. */
export const MIRROR_FEATURE = 'mirror.version';

/**
 * The features and levels that this version supports, numbered as in Kafka.
 * - metadata.version: 31 allows every record type, except those that the features below govern.
 * - kraft.version: 1 allows dynamic voters (KIP-853).
 * - eligible.leader.replicas.version: 1 enables ELR (KIP-966).
 * - transaction.version: 2 bumps the producer epoch for every transaction (KIP-890); 1 has no effect in Milena.
 * - group.version: 1 enables the KIP-848 protocol.
 * - share.version: 1 enables share groups (KIP-932), 2 their dead-letter queues (KIP-1191).
 * - streams.version: 1 enables streams groups (KIP-1071).
 * - znodes.version (Milena only): 1 allows znodes and ZooKeeper sessions in the metadata log; 2 has no effect.
 * - acl.version (Milena only): no level has an effect. Clusters have stored the levels, so they stay supported.
 * - remote.storage.version (Milena only): 1 allows tiered topics, 2 the definitions of deleted topics.
 * - mirror.version (Milena only): 1 allows mirror links and mirror topics.
 */
export const SUPPORTED_FEATURES: readonly SupportedFeature[] = [
  { name: METADATA_VERSION_FEATURE, minLevel: METADATA_VERSION_MIN, maxLevel: 31 },
  { name: 'kraft.version', minLevel: 0, maxLevel: 1 },
  { name: 'eligible.leader.replicas.version', minLevel: 0, maxLevel: 1 },
  { name: 'transaction.version', minLevel: 0, maxLevel: 2 },
  { name: GROUP_VERSION_FEATURE, minLevel: 0, maxLevel: 1 },
  { name: SHARE_VERSION_FEATURE, minLevel: 0, maxLevel: 2 },
  { name: STREAMS_VERSION_FEATURE, minLevel: 0, maxLevel: 1 },
  { name: 'znodes.version', minLevel: 0, maxLevel: 2 },
  { name: 'acl.version', minLevel: 0, maxLevel: 3 },
  { name: REMOTE_STORAGE_FEATURE, minLevel: 0, maxLevel: DELETED_DEFINITIONS_LEVEL },
  { name: MIRROR_FEATURE, minLevel: 0, maxLevel: 1 },
];
