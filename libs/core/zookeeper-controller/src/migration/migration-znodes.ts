import { unlessMalformed } from '@milena/bytes';
import {
  readControllerEpochBody,
  readKraftControllerEpoch,
  readMigrationBody,
  type MigrationBody,
  type ZnodeStat,
} from '@milena/zookeeper';
import {
  CLUSTER_ID_PATH,
  CONTROLLER_EPOCH_PATH,
  CONTROLLER_PATH,
  MIGRATION_PATH,
  PRODUCER_IDS_PATH,
} from '../kafka-paths';
import type { FormerEpoch } from '../write/controller-claim';

/** Znodes of Apache Kafka whose content Milena does not load. */
export const UNLOADED_PATHS = {
  tokens: '/delegation_token/tokens',
  consumers: '/consumers',
  reassignments: '/admin/reassign_partitions',
} as const;

/**
 * The paths of `MigrationZnodes`, in the order in which they must be read. Every change of controller raises the
 * version of /controller_epoch. Since it is read first, a multi that checks this version fails if the others are stale.
 */
export const MIGRATION_ZNODE_PATHS: readonly string[] = [
  CONTROLLER_EPOCH_PATH,
  CONTROLLER_PATH,
  MIGRATION_PATH,
  CLUSTER_ID_PATH,
  PRODUCER_IDS_PATH,
  ...Object.values(UNLOADED_PATHS),
];

/** The znodes at `MIGRATION_ZNODE_PATHS` that exist, by path. */
export type MigrationZnodes = ReadonlyMap<
  string,
  { readonly data: Buffer | undefined; readonly stat: Pick<ZnodeStat, 'version' | 'numChildren'> }
>;

/** The error for a /controller_epoch that `controllerEpochIn` cannot read. */
export const NO_CONTROLLER_EPOCH = `${CONTROLLER_EPOCH_PATH} is missing or corrupt; check the ZooKeeper address and its chroot`;

/** The controller epoch; undefined if its znode is missing or corrupt. */
export function controllerEpochIn(znodes: MigrationZnodes): FormerEpoch | undefined {
  const znode = znodes.get(CONTROLLER_EPOCH_PATH);
  return znode && unlessMalformed(() => ({ epoch: readControllerEpochBody(znode.data), version: znode.stat.version }));
}

/** The content of /migration; undefined if it is missing or no Milena controller wrote it. */
export function migrationIn(znodes: MigrationZnodes): MigrationBody | undefined {
  return readMigrationBody(znodes.get(MIGRATION_PATH)?.data);
}

/** Whether /controller exists and names a KRaft controller. */
export function hasKraftController(znodes: MigrationZnodes): boolean {
  return readKraftControllerEpoch(znodes.get(CONTROLLER_PATH)?.data) !== undefined;
}

/** Why the attempt `migrationId` must not take the cluster over, with the remedy; undefined if it may. */
export function otherAttemptError(znodes: MigrationZnodes, migrationId: string | undefined): string | undefined {
  const found = migrationIn(znodes);
  if (found?.isFinalized === true)
    return `migration ${found.migrationId} is finalized: the metadata is in its KRaft quorum, and ZooKeeper is stale`;
  const remedy = 'see `milena migrate status`, and finish that migration or end it with `milena migrate rollback`';
  if (found === undefined)
    return hasKraftController(znodes) ? `${CONTROLLER_PATH} belongs to another KRaft quorum; ${remedy}` : undefined;
  if (found.migrationId === migrationId) return undefined;
  return `${MIGRATION_PATH} belongs to migration ${found.migrationId}, which has already started; ${remedy}`;
}
