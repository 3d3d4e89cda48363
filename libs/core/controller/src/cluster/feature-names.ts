/** Feature that puts eligible leader replicas into use at level 1 (KIP-966). */
export const ELR_FEATURE = 'eligible.leader.replicas.version';

/** Feature of the metadata quorum: level 1 allows voters to change (KIP-853). */
export const KRAFT_VERSION_FEATURE = 'kraft.version';

/** Feature that lets the metadata log hold what ZooKeeper clients write, at level 1. Kafka has none like it. */
export const ZNODES_FEATURE = 'znodes.version';

/** From level 1 on every node reads the records of ACLs. */
export const ACL_FEATURE = 'acl.version';
