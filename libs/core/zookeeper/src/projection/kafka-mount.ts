import { parentPath, type AclEntry, type ZnodeLookup, type ZnodesImage } from '@milena/metadata';
import { READ_ONLY_ACL } from '../protocol/acl';
import { isZnodePath } from '../tree/znode-path';
import { isAllowed } from '../writes/access';

/** The value of `zookeeper.kafka.chroot` that hides Kafka's metadata. */
const NOT_MOUNTED = 'none';
const CHROOT_LENGTH_MAX = 1_024;
/** ZooKeeper's own read-only config znode, which is independent of the chroot. */
const ENSEMBLE_CONFIG = '/zookeeper/config';

/** The subtrees that Kafka uses (ZkData.scala), relative to its chroot. */
const KAFKA_PATHS: readonly string[] = [
  ...['delete_topics', 'preferred_replica_election', 'reassign_partitions'].map((name) => `/admin/${name}`),
  ...['ids', 'seqid', 'topics'].map((name) => `/brokers/${name}`),
  '/cluster/id',
  ...['brokers', 'changes', 'client-metrics', 'clients', 'groups', 'ips', 'topics', 'users'].map(
    (name) => `/config/${name}`,
  ),
  '/controller',
  '/controller_epoch',
  '/feature',
  '/isr_change_notification',
  '/latest_producer_id_block',
  '/log_dir_event_notification',
];

/** Whether a path, relative to Kafka's chroot, is in one of the subtrees that Kafka uses. */
export function isKafkaSubtree(path: string): boolean {
  return KAFKA_PATHS.some((root) => isWithin(path, root));
}

/** Whether a text is a valid `zookeeper.kafka.chroot`: `none`, or a path outside `/zookeeper`. */
export function isKafkaChroot(text: string): boolean {
  return (
    text === NOT_MOUNTED || (text.length <= CHROOT_LENGTH_MAX && isZnodePath(text) && !isWithin(text, '/zookeeper'))
  );
}

/**
 * Where Kafka's metadata appears in the tree. A reserved path shows the metadata log and is read-only. A shared parent, such as
 * `/config`, is an ancestor of a reserved path: it always exists, and clients may create other children in it.
 */
export class KafkaMount {
  /** Prefix of Kafka's paths: empty at the root, undefined if the metadata is not mounted. */
  readonly prefix: string | undefined;
  readonly #reserved: readonly string[];
  readonly #children = new Map<string, Set<string>>();

  /** `chroot` is a value of `zookeeper.kafka.chroot`. */
  constructor(chroot = '/') {
    const prefix = chroot === NOT_MOUNTED ? undefined : chroot.replace(/\/$/, '');
    this.prefix = prefix;
    this.#reserved = [ENSEMBLE_CONFIG, ...(prefix === undefined ? [] : KAFKA_PATHS.map((path) => prefix + path))];
    for (let child of this.#reserved) {
      for (let parent = parentPath(child); parent !== undefined; child = parent, parent = parentPath(parent)) {
        this.#children.set(parent, (this.#children.get(parent) ?? new Set<string>()).add(child));
      }
    }
  }

  isReserved(path: string): boolean {
    for (let end = path.indexOf('/', 1); ; end = path.indexOf('/', end + 1)) {
      const ancestor = end < 0 ? path : path.slice(0, end);
      // Every ancestor of a reserved path is a shared parent, so the first one that is not decides.
      if (!this.isSharedParent(ancestor)) return this.#reserved.includes(ancestor);
      if (end < 0) return false;
    }
  }

  /** Whether a path is reserved only because Kafka's metadata is mounted there. */
  isKafkaPath(path: string): boolean {
    return this.isReserved(path) && !isWithin(path, ENSEMBLE_CONFIG);
  }

  isSharedParent(path: string): boolean {
    return this.#children.has(path);
  }

  /** Returns the shared parents among a path and its ancestors, from the root down. */
  sharedParentsOn(path: string): readonly string[] {
    const parents = ['/'];
    for (let end = path.indexOf('/', 1); ; end = path.indexOf('/', end + 1)) {
      const ancestor = end < 0 ? path : path.slice(0, end);
      if (ancestor === '/' || !this.isSharedParent(ancestor)) return parents;
      parents.push(ancestor);
      if (end < 0) return parents;
    }
  }

  /** The reserved paths and shared parents directly below a shared parent. */
  childrenOf(path: string): readonly string[] {
    return [...(this.#children.get(path) ?? [])];
  }

  /** Maps a client-visible path to its path in the projection. Returns undefined outside the projection. */
  projectedPath(path: string): string | undefined {
    if (isWithin(path, '/zookeeper')) return path;
    if (this.prefix === undefined || !isWithin(path, this.prefix)) return undefined;
    return path.slice(this.prefix.length) || '/';
  }

  /** Returns a reserved path at which a client has created a znode, through a shim with a different chroot. */
  conflictIn(znodes: ZnodesImage): string | undefined {
    return this.#reserved.find((path) => znodes.znode(path) !== undefined);
  }

  /** The mount in effect. A mount never hides a client's znode: in a conflict, Kafka's metadata is not mounted. */
  effectiveFor(znodes: ZnodesImage): KafkaMount {
    return this.conflictIn(znodes) === undefined ? this : new KafkaMount(NOT_MOUNTED);
  }
}

/** The ACL of a shared parent that is not stored yet: that of its nearest stored ancestor, and readable by anyone. */
export function sharedParentAcl(znodes: ZnodeLookup, path: string): readonly AclEntry[] {
  const parent = parentPath(path) ?? '/';
  const acl = znodes.znode(parent)?.acl ?? sharedParentAcl(znodes, parent);
  return isAllowed(acl, 'read', []) ? acl : [...acl, ...READ_ONLY_ACL];
}

function isWithin(path: string, root: string): boolean {
  return path.startsWith(root) && (path.length === root.length || path[root.length] === '/');
}
