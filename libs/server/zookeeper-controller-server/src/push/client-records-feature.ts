import type { SupportedFeature } from '@milena/metadata';

/**
 * The feature that a broker registers to have quotas, SCRAM credentials and ACLs pushed to it. An older broker could
 * not decode such a push. The feature is never finalized in ZooKeeper mode.
 */
export const CLIENT_RECORDS_FEATURE: SupportedFeature = { name: 'acl.version', minLevel: 1, maxLevel: 1 };
