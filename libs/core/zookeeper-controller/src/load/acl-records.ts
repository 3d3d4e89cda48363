import type { MetadataRecord } from '@milena/metadata';
import { readAclBody } from '@milena/zookeeper';
import { ACL_KINDS, ACL_PATHS } from '../client-paths';
import { CorruptZnode, readZnode, type ClusterZnodes } from './cluster-znodes';

/**
 * Yields the records of all ACLs. Throws `CorruptZnode` for anything that it does not understand. Skipping would widen
 * access: a DENY would be lost, or `allow.everyone.if.no.acl.found` would open the resource.
 */
export function* aclRecords(znodes: ClusterZnodes): Iterable<MetadataRecord> {
  for (const root of Object.values(ACL_PATHS)) {
    for (const parent of znodes.children(root).map((type) => `${root}/${type}`)) {
      const kind = ACL_KINDS.get(parent);
      for (const resourceName of znodes.children(parent)) {
        const path = `${parent}/${resourceName}`;
        if (kind === undefined) throw new CorruptZnode(path, 'unknown resource type');
        if (znodes.children(path).length > 0) throw new CorruptZnode(path, 'an ACL znode must not have children');
        const znode = znodes.find(path);
        const acls = znode && readZnode(znode, (data) => readAclBody(data, { ...kind, resourceName }));
        for (const acl of acls ?? []) yield { type: 'AccessControlEntryRecord', ...acl };
      }
    }
  }
}
