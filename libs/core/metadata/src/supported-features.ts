import type { SupportedFeature } from './broker-registration';

/** Feature that governs which metadata records may be written (KIP-584). */
export const METADATA_VERSION_FEATURE = 'metadata.version';

/** Feature without which nobody joins a group by the KIP-848 protocol. */
export const GROUP_VERSION_FEATURE = 'group.version';

/** Feature without which nobody joins a share group. */
export const SHARE_VERSION_FEATURE = 'share.version';

/** Feature without which nobody joins a group of Kafka Streams by its own protocol. */
export const STREAMS_VERSION_FEATURE = 'streams.version';

/**
 * Features of this program with the levels it supports, numbered as Kafka numbers them: metadata.version 27 is 4.1-IV1
 * (Fetch version 18), 28 is 4.2-IV0 (here: controllers register, the log carries transactions), 29 is
 * 4.2-IV1 (here: the log carries quotas of clients and credentials of users); kraft.version 1 allows
 * dynamic voters (KIP-853); eligible.leader.replicas.version 1 puts ELR into use (KIP-966); transaction.version 2 gives every
 * transaction an epoch of its own (KIP-890), 1 changes nothing here. group.version 1 allows groups of the
 * KIP-848 protocol, share.version 1 share groups (KIP-932), 2 their dead letters (KIP-1191), streams.version 1 those of KIP-1071. znodes.version is ours: 1 lets the log hold the znodes and sessions of ZooKeeper clients.
 * So is acl.version: 1 lets it hold ACLs, 2 ACLs whose host is a CIDR range (Kafka: metadata.version 4.4-IV1).
 */
export const SUPPORTED_FEATURES: readonly SupportedFeature[] = [
  { name: METADATA_VERSION_FEATURE, minLevel: 27, maxLevel: 29 },
  { name: 'kraft.version', minLevel: 0, maxLevel: 1 },
  { name: 'eligible.leader.replicas.version', minLevel: 0, maxLevel: 1 },
  { name: 'transaction.version', minLevel: 0, maxLevel: 2 },
  { name: GROUP_VERSION_FEATURE, minLevel: 0, maxLevel: 1 },
  { name: SHARE_VERSION_FEATURE, minLevel: 0, maxLevel: 2 },
  { name: STREAMS_VERSION_FEATURE, minLevel: 0, maxLevel: 1 },
  { name: 'znodes.version', minLevel: 0, maxLevel: 1 },
  { name: 'acl.version', minLevel: 0, maxLevel: 2 },
];
