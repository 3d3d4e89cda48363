export {
  BROKER_SEQUENCE_PATH,
  BROKERS_PATH,
  TOPICS_PATH,
  CLUSTER_ID_PATH,
  CLUSTER_SUBTREES,
  CONTROLLER_EPOCH_PATH,
  CONTROLLER_PATH,
  LEGACY_KEY_HASH_PATH,
  MIGRATION_PATH,
  NOTIFICATION_PATHS,
  PERSISTENT_PATHS,
} from './kafka-paths';
export { ClusterZnodes, CorruptZnode, type FoundZnode } from './load/cluster-znodes';
export { loadCluster, type LoadedCluster } from './load/load-cluster';
export { registeredBroker } from './load/registered-broker';
export { checkMigration, type MigrationCheck } from './migration/check-migration';
export { copyCluster } from './migration/copy-cluster';
export { decideClaim, holdsClaim, type ClaimDecision, type MigrationClaim } from './migration/decide-claim';
export { dualWrites, progressWrite } from './migration/dual-writes';
export type { MigrationFinding } from './migration/migration-finding';
export {
  MIGRATION_PHASES,
  migrationStatus,
  type MigrationFacts,
  type MigrationStatus,
} from './migration/migration-status';
export { MIGRATION_ZNODE_PATHS, migrationIn, type MigrationZnodes } from './migration/migration-znodes';
export { finalizationMulti, forcedRelease, releaseMulti } from './migration/release';
export { syncWrites } from './migration/sync-writes';
export { BrokerPushes } from './push/broker-pushes';
export { PushInbox, type PushedChange } from './push/push-inbox';
export type { PushedRecord, PushRequest, PushType } from './push/push-request';
export { changeWrites, type ImageChange } from './write/change-writes';
export { recoveryWrites } from './write/recovery-writes';
export { controllerClaim, controllerRelease, type FormerEpoch } from './write/controller-claim';
export { intoMultis } from './write/multis';
export type { WriteContext, WriteGroup } from './write/write-group';
export { openZnodes, securedZnodes, type ZnodeAcl } from './znode-acl';
