import type { Acl } from './acl';

/** Matches what ZooKeeper rejects as the name of a znode. */
const NOT_A_ZNODE_NAME = /[/\p{Cc}\ud800-\uf8ff\ufff0-\u{10ffff}]|^\.\.?$/u;

/** The reason why an ACL cannot be stored in the znodes of Kafka 3.9; undefined if it can. */
export function aclZnodeProblem({ resourceType, resourceName, host, operation }: Acl): string | undefined {
  if (resourceType === 'SUBJECT') return 'an ACL on a subject is not supported in ZooKeeper mode';
  if (NOT_A_ZNODE_NAME.test(resourceName))
    return `in ZooKeeper mode, the resource name ${JSON.stringify(resourceName)} must be a valid znode name`;
  if (host.includes('/')) return 'an ACL with a CIDR host is not supported in ZooKeeper mode';
  return operation === 'TWO_PHASE_COMMIT' ? `${operation} is not supported in ZooKeeper mode` : undefined;
}
