/** The feature that enables eligible leader replicas (ELR) at level 1 (KIP-966). */
export const ELR_FEATURE = 'eligible.leader.replicas.version';

/** Feature of the metadata quorum: level 1 allows voters to change (KIP-853). */
export const KRAFT_VERSION_FEATURE = 'kraft.version';

/** The feature that allows znode and ZooKeeper session records in the metadata log at level 1. Not in Apache Kafka. */
export const ZNODES_FEATURE = 'znodes.version';

/** The feature of ACL records. Clusters have stored its levels, but this version writes every ACL at each of them. */
export const ACL_FEATURE = 'acl.version';
