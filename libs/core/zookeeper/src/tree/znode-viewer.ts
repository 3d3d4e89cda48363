import type { AclEntry, ZnodeLookup } from '@milena/metadata';
import { isKafkaSubtree } from '../projection/kafka-mount';
import { isAllowed } from '../writes/access';

/** The rights of a caller of the admin API, who has no ZooKeeper identity. */
export interface ZnodeViewer {
  /** Whether the caller passes every znode ACL. */
  readonly isSuperUser: boolean;
  /** Whether the caller may see Kafka's metadata, and paths whose parent is not stored, which may name topics. */
  readonly seesKafkaPaths: boolean;
}

/** Whether a viewer may read a znode with this ACL. */
export function mayRead(acl: readonly AclEntry[], { isSuperUser }: ZnodeViewer): boolean {
  return isSuperUser || isAllowed(acl, 'read', []);
}

/** Whether a viewer could find a path by listing children from the root down, as far as its ancestors exist. */
export function isPathVisible(znodes: ZnodeLookup, path: string, viewer: ZnodeViewer): boolean {
  for (let end = 0; end >= 0 && path !== '/'; end = path.indexOf('/', end + 1)) {
    const ancestor = znodes.znode(path.slice(0, end) || '/');
    if (ancestor === undefined) return viewer.seesKafkaPaths;
    if (!mayRead(ancestor.acl, viewer)) return false;
  }
  return true;
}

/** Whether a path is part of the metadata that brokers in ZooKeeper mode have stored, under any chroot. */
export function isStoredKafkaPath(znodes: ZnodeLookup, path: string): boolean {
  for (let end = 0; end >= 0; end = path.indexOf('/', end + 1)) {
    const chroot = path.slice(0, end);
    if (znodes.znode(chroot || '/') === undefined) return false;
    if (isKafkaSubtree(path.slice(end)) && znodes.znode(`${chroot}/brokers/ids`) !== undefined) return true;
  }
  return false;
}
