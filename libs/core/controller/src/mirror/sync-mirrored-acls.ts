import { aclKey, type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { failure, success } from '@milena/model';
import type { Decision } from '../decision';
import { alterAcls } from '../security/alter-acls';
import { findSyncedLink, singleDecision, type Outcome } from './mirror-decision';
import { MIRROR_REPORTS_MAX, type MirrorResponse, type SyncMirroredAclsRequest } from './mirror-requests';

/**
 * Creates ACLs of a link's source, or deletes those that it has revoked. An ACL that exists already stays with its owner,
 * and only ACLs that this link has created are deleted. Fails with INVALID_UPDATE_VERSION if the link has changed, or
 * with an error of `alterAcls`.
 */
export function syncMirroredAcls(image: MetadataImage, request: SyncMirroredAclsRequest): Decision<MirrorResponse> {
  return singleDecision(aclRecords(image, request), false);
}

function aclRecords(image: MetadataImage, request: SyncMirroredAclsRequest): Outcome {
  const { principal, linkId, acls, isRevoked } = request;
  const link = findSyncedLink(image, request);
  if (!link.ok) return link;
  if (acls.length > MIRROR_REPORTS_MAX)
    return failure('INVALID_REQUEST', `more than ${MIRROR_REPORTS_MAX} ACLs in one request`);
  if (isRevoked) {
    const owned = acls.filter((acl) => image.mirroredAcls.get(aclKey(acl))?.linkId === linkId);
    return success(owned.map((acl) => ({ type: 'RemoveAccessControlEntryRecord', ...acl })));
  }
  const creations = acls.filter((acl) => !image.acls.has(aclKey(acl)));
  const { records, respond } = alterAcls(image, { principal, creations, deletions: [], timeoutMs: 0 });
  const { deleted: result } = respond(undefined);
  const marks = creations.map((acl): MetadataRecord => ({ type: 'MirroredAclRecord', linkId, acl }));
  return result.ok ? success([...records, ...marks]) : result;
}
