import { randomUuid, type Uuid } from '@milena/model';
import { silentLogger, type Logger, type Random } from '@milena/platform';
import { callTo, clusterIdBody, controllerEpochBody, readClusterIdBody, type ZookeeperError } from '@milena/zookeeper';
import {
  CLUSTER_ID_PATH,
  CONTROLLER_EPOCH_PATH,
  PERSISTENT_PATHS,
  openZnodes,
  type ZnodeAcl,
} from '@milena/zookeeper-controller';
import { isPermanentError } from './permanent-errors';
import type { NodeSession } from './node-session';

const RETRY_MS = 1_000;

/** A znode that must exist: its path, initial data and ACL policy. */
type Wanted = readonly [path: string, data: Buffer | undefined, acl: ZnodeAcl];

export interface PrepareOptions {
  /** ACL policy for new znodes. Default: `openZnodes`. */
  readonly acl: ZnodeAcl | undefined;
  /** Logs the reason for each retry. */
  readonly logger: Logger | undefined;
}

/**
 * Creates the missing znodes that every broker needs, including the chroot, and returns the cluster id, which is
 * generated for a new cluster. The session must have no chroot. Resolves to undefined if the session ends. Throws
 * MalformedInput if /cluster/id is corrupt, and an error that names the znode if ZooKeeper rejects it permanently.
 */
export async function prepareCluster(
  session: NodeSession,
  chroot: string,
  random: Random,
  { acl = openZnodes, logger = silentLogger }: PrepareOptions = { acl: undefined, logger: undefined },
): Promise<Uuid | undefined> {
  const newId = randomUuid((count) => random.bytes(count));
  const below = (path: string, data?: Buffer): Wanted => [`${chroot}${path}`, data, () => acl(path)];
  const znodes: readonly Wanted[] = [
    ...parentsOf(`${chroot}/`).map((path) => [path, undefined, acl] as const),
    ...PERSISTENT_PATHS.map((path) => below(path)),
    below('/cluster'),
    below(CLUSTER_ID_PATH, clusterIdBody(newId)),
    below(CONTROLLER_EPOCH_PATH, controllerEpochBody(0)),
  ];
  while (!session.isOver) {
    const rejections = await Promise.all(znodes.map((znode) => ensureZnode(session, znode)));
    const found = await session.request(callTo.getData(`${chroot}${CLUSTER_ID_PATH}`));
    if (found.ok && rejections.every((each) => each === undefined)) return readClusterIdBody(found.value.data);
    const index = rejections.findIndex((each) => each !== undefined);
    const error = rejections[index];
    const path = znodes[index]?.[0];
    if (error !== undefined && isPermanentError(error))
      throw new Error(`failed to create ${path} in zookeeper: ${error}`);
    logger.warn('failed to create the base znodes of the cluster; retrying', { path, zookeeper: error });
    await session.changed(CLUSTER_ID_PATH, RETRY_MS);
  }
  return undefined;
}

/**
 * Creates a znode unless it exists, and returns the error otherwise. NoAuth hides NodeExists, so a failed create is
 * followed by an exists check.
 */
async function ensureZnode(session: NodeSession, [path, data, acl]: Wanted): Promise<ZookeeperError | undefined> {
  const made = await session.request(callTo.create(path, data, { acl: acl(path) }));
  if (made.ok || made.error === 'NodeExists') return undefined;
  const found = await session.request(callTo.exists(path));
  return found.ok && found.value !== undefined ? undefined : made.error;
}

/** `/a/b/` gives /a and /a/b. */
function parentsOf(path: string): readonly string[] {
  const parents: string[] = [];
  for (let slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
    parents.push(path.slice(0, slash));
  }
  return parents;
}
