import {
  aclKey,
  aclZnodeProblem,
  matchesAcl,
  type Acl,
  type AclFilter,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { failure, NO_OFFSET, success, type ErrorName, type Offset, type Result } from '@milena/model';
import { isStoredInZookeeper } from '../cluster/feature-levels';
import { decide, type Decision } from '../decision';

/** CreateAcls and DeleteAcls request (KIP-801). Deletions are applied before creations, all atomically. */
export interface AlterAclsRequest {
  readonly principal: string;
  readonly deletions: readonly AclFilter[];
  readonly creations: readonly Acl[];
  readonly timeoutMs: number;
}

/** CreateAcls and DeleteAcls response: the deleted ACLs, or the error if nothing was changed. */
export interface AlterAclsResponse {
  readonly deleted: Result<readonly Acl[]>;
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/** Maximum number of ACL changes per request. Keeps the atomic batch small enough to replicate. */
const CHANGES_MAX = 10_000;
/** Maximum number of ACLs in a cluster. */
const ACLS_MAX = 100_000;
/** Maximum of filters times existing ACLs per request, because the controller compares them without yielding. */
const COMPARISONS_MAX = 5_000_000;

function rejected(code: Exclude<ErrorName, 'NONE'>, message: string): Decision<AlterAclsResponse> {
  return decide([], { deleted: failure(code, message), metadataOffset: NO_OFFSET });
}

/**
 * Deletes and creates ACLs. Fails with POLICY_VIOLATION if a size limit is exceeded. In ZooKeeper mode and until a
 * migration to KRaft is finalized, it fails with INVALID_REQUEST for an ACL that znodes cannot hold.
 */
export function alterAcls(
  image: MetadataImage,
  { deletions, creations }: AlterAclsRequest,
): Decision<AlterAclsResponse> {
  const { acls } = image;
  if (isStoredInZookeeper(image)) {
    const reason = creations.map(aclZnodeProblem).find((each) => each !== undefined);
    const until = image.zkMigration.state === 'MIGRATION' ? '; this applies until the migration is finalized' : '';
    if (reason !== undefined) return rejected('INVALID_REQUEST', reason + until);
  }
  if (deletions.length * acls.size > COMPARISONS_MAX)
    return rejected('POLICY_VIOLATION', 'too many filters in one request');
  const isMeant = (acl: Acl): boolean => deletions.some((filter) => matchesAcl(filter, acl));
  const deleted = deletions.length === 0 ? [] : [...acls.values()].filter(isMeant);
  // Creating an ACL that a link has mirrored makes it local, so that the link does not delete it.
  const added = [...new Map(creations.map((acl) => [aclKey(acl), acl]))].filter(
    ([key, acl]) => !acls.has(key) || isMeant(acl) || image.mirroredAcls.has(key),
  );
  if (deleted.length + added.length > CHANGES_MAX)
    return rejected('POLICY_VIOLATION', `more than ${CHANGES_MAX} ACLs in one request`);
  if (acls.size - deleted.length + added.length > ACLS_MAX)
    return rejected('POLICY_VIOLATION', `a cluster can have at most ${ACLS_MAX} ACLs`);
  const records: readonly MetadataRecord[] = [
    ...deleted.map((acl) => ({ type: 'RemoveAccessControlEntryRecord' as const, ...acl })),
    ...added.map(([, acl]) => ({ type: 'AccessControlEntryRecord' as const, ...acl })),
  ];
  return {
    records,
    respond: (appended) => ({ deleted: success(deleted), metadataOffset: appended?.lastOffset ?? NO_OFFSET }),
  };
}
