import { syncMirroredAclsRpc } from '@milena/cluster-protocol';
import { MIRROR_REPORTS_MAX } from '@milena/controller';
import { responseResult } from '@milena/kafka-client';
import { describeAcls } from '@milena/kafka-protocol';
import { aclText, ALL_ACLS, parseKafkaAcl, type Acl } from '@milena/metadata';
import { compileTopicSelector, planAcls } from '@milena/mirror';
import { failure, inBatches, success, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import { changeMirrors } from './change-mirrors';
import { readFailure } from './read-failure';
import type { Round } from './round';

/**
 * Creates the ACLs of the source that the link mirrors, and deletes those that the link has created and the source has
 * revoked. At no moment between the requests is anything allowed that both the old and the new ACLs deny.
 */
export async function syncAcls(round: Round): Promise<Result<void>> {
  const { link, config } = round;
  const source = await readAcls(round);
  if (!source.ok) return source;
  const isTopicSelected = compileTopicSelector(link.settings, config.server.string('schema.registry.topic'));
  const { created, revoked, withheld } = planAcls(round.image(), { link, isTopicSelected }, source.value);
  for (const acl of withheld) {
    const reason =
      acl.resourceType === 'TOPIC' ? 'the topic is not a mirror' : 'it applies to the source cluster itself';
    round.warn({ kind: 'acl-skipped', message: `ACL ${aclText(acl)} is not mirrored, because ${reason}.` });
  }
  const only = (acls: readonly Acl[], type: Acl['permissionType']) => acls.filter((acl) => acl.permissionType === type);
  const creation = await writeAcls(round, [...only(created, 'DENY'), ...only(created, 'ALLOW')], false);
  // A failed creation, as at the limit on ACLs, must not retain a permission that the source has revoked.
  const revocation = await writeAcls(round, only(revoked, 'ALLOW'), true);
  if (!creation.ok) return creation;
  return revocation.ok ? writeAcls(round, only(revoked, 'DENY'), true) : revocation;
}

/** Returns all ACLs of the source. */
export async function readAcls(round: Pick<Round, 'client' | 'platform' | 'warn'>): Promise<Result<readonly Acl[]>> {
  const sent = await round.client.pool.requestAny(describeAcls, ALL_ACLS);
  const response = sent.ok ? responseResult(sent.value) : sent;
  if (!response.ok) return readFailure('ACLs', 'DESCRIBE', response.error);
  const slicer = new TimeSlicer(round.platform);
  const acls: Acl[] = [];
  for (const { acls: entries, ...resource } of response.value.resources) {
    for (const entry of entries) {
      if (slicer.isDue()) await slicer.pause();
      const acl = parseKafkaAcl({ ...resource, ...entry });
      if (acl.ok) acls.push(acl.value);
      else {
        const message = `An ACL on '${resource.resourceName.slice(0, 249)}' is not mirrored: ${acl.error.message}`;
        round.warn({ kind: 'acl-skipped', message });
      }
    }
  }
  return success(acls);
}

async function writeAcls(round: Round, all: readonly Acl[], isRevoked: boolean): Promise<Result<void>> {
  const { id: linkId, version: linkVersion } = round.link;
  for (const acls of inBatches(all, MIRROR_REPORTS_MAX, () => 1)) {
    const written = await changeMirrors(round, syncMirroredAclsRpc, { linkId, linkVersion, acls, isRevoked });
    if (!written.ok) return failure(written.error.code, `Cannot change the mirrored ACLs: ${written.error.message}`);
  }
  return success(undefined);
}
