import { alterAclsRpc, alterUserScramCredentialsRpc } from '@milena/cluster-protocol';
import { aclKey, createDelta, SCRAM_MECHANISMS, type Acl, type MetadataImage } from '@milena/metadata';
import { addOffset, failure, inBatches, success, type Result } from '@milena/model';
import { Authorizer } from '@milena/security';
import type { MetadataBackup } from '../format/metadata-entries';
import { change, type RestorePass } from './restore-pass';

const CHANGES_PER_REQUEST = 1_000;
/** The operations on the cluster that RestoreCluster requires. */
const OPERATIONS = ['ALTER', 'ALTER_CONFIGS', 'CREATE'] as const;

/** Adds the ACLs of the backup, and returns how many were new. Fails if they would lock the administrator out. */
export async function restoreAcls(pass: RestorePass, backup: MetadataBackup): Promise<Result<number>> {
  const { config, request, report } = pass;
  const image = pass.image();
  const missing = backup.acls.filter((acl) => !image.acls.has(aclKey(acl)));
  const onCluster = missing.filter(({ resourceType }) => resourceType === 'CLUSTER');
  const access = new Authorizer(config.server, () => undefined).access(withAcls(image, onCluster), request, 'restore');
  if (!OPERATIONS.every((operation) => access.may(operation, 'CLUSTER'))) {
    const message = `The ACLs of the backup would deny ${request.principal} the administration of this cluster. Restore as one of super.users.`;
    return failure('POLICY_VIOLATION', message);
  }
  if (backup.acls.length > 0 && config.server.string('authorizer.class.name') === '')
    report.warn('The backup has ACLs, but this cluster does not enforce them: authorizer.class.name is not set.');
  if (backup.acls.length > 0 && !backup.isEncrypted)
    report.warn('The backup is not authenticated. Anyone who can write to the bucket may have changed its ACLs.');
  // An interruption must not leave an ALLOW without the DENY that restricts it, or only a part of those on the cluster.
  const others = missing.filter(({ resourceType }) => resourceType !== 'CLUSTER');
  const [denying, allowing] = ['DENY', 'ALLOW'].map((type) => others.filter((acl) => acl.permissionType === type));
  const ordered = [...onCluster, ...(denying ?? []), ...(allowing ?? [])];
  for (const creations of pass.isDryRun ? [] : inBatches(ordered, CHANGES_PER_REQUEST, () => 1)) {
    const response = await change(pass, alterAclsRpc, { creations, deletions: [] });
    const outcome = response.ok ? response.value.deleted : response;
    if (!outcome.ok) return outcome;
  }
  return success(missing.length);
}

function withAcls(image: MetadataImage, acls: readonly Acl[]): MetadataImage {
  const delta = createDelta(image);
  const { offset, epoch } = image.provenance;
  for (const [index, acl] of acls.entries())
    delta.replay({ ...acl, type: 'AccessControlEntryRecord' }, addOffset(offset, index + 1), epoch);
  return delta.apply();
}

/**
 * Adds the SCRAM users of the backup, and returns their number. A user that has a password of its own in this cluster gets
 * no credential at all, or the source's password would work with the other mechanism.
 */
export async function restoreUsers(pass: RestorePass, backup: MetadataBackup): Promise<Result<number>> {
  if (!backup.isEncrypted) {
    pass.report.warn(
      'The backup is not encrypted, so it has no SCRAM users and no sensitive configs. Create them again after the restore.',
    );
  }
  const image = pass.image();
  const hasOwnPassword = (user: string): boolean =>
    SCRAM_MECHANISMS.some((mechanism) => {
      const own = image.scramCredential({ user, mechanism });
      return own !== undefined && !backup.users.get(user)?.some(({ storedKey }) => own.storedKey.equals(storedKey));
    });
  const kept = new Set([...backup.users.keys()].filter(hasOwnPassword));
  pass.report.warnAbout([...kept], 'These users keep the passwords that they have in this cluster');
  const missing = [...backup.users.values()]
    .flat()
    .filter((credential) => !kept.has(credential.user) && image.scramCredential(credential) === undefined);
  // A request may name a user only once.
  for (const mechanism of pass.isDryRun ? [] : SCRAM_MECHANISMS) {
    const credentials = missing.filter((credential) => credential.mechanism === mechanism);
    for (const upsertions of inBatches(credentials, CHANGES_PER_REQUEST, () => 1)) {
      const response = await change(pass, alterUserScramCredentialsRpc, { upsertions, deletions: [] });
      if (!response.ok) return response;
      for (const { user, result } of response.value.users)
        if (!result.ok) pass.report.warn(`User '${user}' is not restored: ${result.error.message}`);
    }
  }
  return success(new Set(missing.map(({ user }) => user)).size);
}
