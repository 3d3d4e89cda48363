import { ZERO_UUID, type Uuid } from '@milena/model';

/**
 * The persisted state of the migration from ZooKeeper to KRaft (KIP-866).
 * - NONE: the cluster was created in KRaft mode, or is in ZooKeeper mode.
 * - PRE_MIGRATION: the quorum was created for a migration, and has not loaded the metadata from ZooKeeper yet.
 * - MIGRATION: the quorum controls the cluster, and writes every committed change to ZooKeeper too.
 * - POST_MIGRATION: the migration was finalized. ZooKeeper is no longer used.
 * - ROLLED_BACK (not in Kafka): the quorum has given the cluster back to ZooKeeper, and never controls it again.
 */
export type ZkMigrationState = 'NONE' | 'PRE_MIGRATION' | 'MIGRATION' | 'POST_MIGRATION' | 'ROLLED_BACK';

/** What the metadata log holds about the migration from ZooKeeper to KRaft. */
export interface ZkMigration {
  readonly state: ZkMigrationState;
  /** Random id of this attempt to migrate, which the `/migration` znode holds too. ZERO_UUID in state NONE. */
  readonly migrationId: Uuid;
  /**
   * True in state ROLLED_BACK if the state before was MIGRATION. Otherwise a rolled back image has no topics, and must
   * never be written to ZooKeeper.
   */
  readonly wasLoaded?: boolean;
}

export const noZkMigration: ZkMigration = { state: 'NONE', migrationId: ZERO_UUID };

/**
 * Whether the image of a quorum lacks the cluster's current metadata, including its ACLs, because ZooKeeper alone has it:
 * before the load of a migration is complete, and after a rollback.
 */
export function isMetadataOnlyInZookeeper({ state }: ZkMigration): boolean {
  return state === 'PRE_MIGRATION' || state === 'ROLLED_BACK';
}
