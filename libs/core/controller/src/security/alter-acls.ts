import {
  aclKey,
  matchesAcl,
  type Acl,
  type AclFilter,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { failure, NO_OFFSET, success, type ErrorName, type Offset, type Result } from '@milena/model';
import { ACL_FEATURE } from '../cluster/feature-names';
import { decide, type Decision } from '../decision';

/** CreateAcls and DeleteAcls (KIP-801): removes, then adds; all of it or nothing. */
export interface AlterAclsRequest {
  readonly principal: string;
  readonly deletions: readonly AclFilter[];
  readonly creations: readonly Acl[];
  /** How long the caller waits. */
  readonly timeoutMs: number;
}

/** The ACLs that were removed, or why nothing was changed. */
export interface AlterAclsResponse {
  readonly deleted: Result<readonly Acl[]>;
  /** Offset of the last record written for it, NO_OFFSET when there was none. */
  readonly metadataOffset: Offset;
}

/** Of one request: one atomic batch must stay of a size that can be replicated. */
const CHANGES_MAX = 10_000;
/** Of a cluster. */
const ACLS_MAX = 100_000;
/** Filters times ACLs, which the controller goes through without a break. */
const COMPARISONS_MAX = 5_000_000;

function refused(code: Exclude<ErrorName, 'NONE'>, message: string): Decision<AlterAclsResponse> {
  return decide([], { deleted: failure(code, message), metadataOffset: NO_OFFSET });
}

/** Failures: UNSUPPORTED_VERSION before `acl.version` 1, or 2 for a CIDR host; POLICY_VIOLATION beyond a bound. */
export function alterAcls(
  image: MetadataImage,
  { deletions, creations }: AlterAclsRequest,
): Decision<AlterAclsResponse> {
  const { acls } = image;
  if (image.featureLevel(ACL_FEATURE) < 1)
    return refused('UNSUPPORTED_VERSION', `the feature ${ACL_FEATURE} is not at 1 yet`);
  if (image.featureLevel(ACL_FEATURE) < 2 && creations.some(({ host }) => host.includes('/')))
    return refused('UNSUPPORTED_VERSION', `an ACL with a CIDR host requires the feature ${ACL_FEATURE} at level 2`);
  if (deletions.length * acls.size > COMPARISONS_MAX)
    return refused('POLICY_VIOLATION', 'too many filters in one request');
  const isMeant = (acl: Acl): boolean => deletions.some((filter) => matchesAcl(filter, acl));
  const deleted = deletions.length === 0 ? [] : [...acls.values()].filter(isMeant);
  const added = [...new Map(creations.map((acl) => [aclKey(acl), acl]))].filter(
    ([key, acl]) => !acls.has(key) || isMeant(acl),
  );
  if (deleted.length + added.length > CHANGES_MAX)
    return refused('POLICY_VIOLATION', `more than ${CHANGES_MAX} ACLs in one request`);
  if (acls.size - deleted.length + added.length > ACLS_MAX)
    return refused('POLICY_VIOLATION', `a cluster has at most ${ACLS_MAX} ACLs`);
  const records: readonly MetadataRecord[] = [
    ...deleted.map((acl) => ({ type: 'RemoveAccessControlEntryRecord' as const, ...acl })),
    ...added.map(([, acl]) => ({ type: 'AccessControlEntryRecord' as const, ...acl })),
  ];
  return {
    records,
    respond: (appended) => ({ deleted: success(deleted), metadataOffset: appended?.lastOffset ?? NO_OFFSET }),
  };
}
