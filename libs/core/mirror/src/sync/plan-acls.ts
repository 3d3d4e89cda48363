import { aclKey, type Acl, type MetadataImage, type MirrorLink } from '@milena/metadata';
import { compileSelector } from '../compile-selector';

/** The changes that make the ACLs of a link like those of its source. */
export interface AclPlan {
  readonly created: readonly Acl[];
  /** The ACLs that the link has created, and that the source no longer has or the link no longer selects. */
  readonly revoked: readonly Acl[];
  /**
   * The ACLs of the source that would apply to this cluster itself, or to a local topic with a selected name, except
   * those that the link's own SASL user needs on the source cluster.
   */
  readonly withheld: readonly Acl[];
}

/**
 * Compares the ACLs of a source with those of this cluster. A link mirrors the ACLs of the topics and groups that it
 * selects, and of all transactional ids. It mirrors every prefixed and wildcard ACL of these resource types, because a
 * DENY must never be missing for a topic that the source creates later.
 */
export function planAcls(
  image: MetadataImage,
  { link, isTopicSelected }: { readonly link: MirrorLink; readonly isTopicSelected: (name: string) => boolean },
  source: readonly Acl[],
): AclPlan {
  const isGroupSelected = compileSelector(link.settings.groups);
  const verdictOf = ({ resourceType, patternType, resourceName }: Acl): 'mirrored' | 'withheld' | 'unselected' => {
    if (resourceType !== 'TOPIC' && resourceType !== 'GROUP')
      return resourceType === 'TRANSACTIONAL_ID' ? 'mirrored' : 'withheld';
    if (patternType === 'PREFIXED' || resourceName === '*') return 'mirrored';
    if (resourceType === 'GROUP') return isGroupSelected(resourceName) ? 'mirrored' : 'unselected';
    const topicId = image.topicByName(resourceName)?.id;
    // A topic stays a mirror if the link no longer selects it.
    if (topicId !== undefined && image.mirrorTopic(topicId)?.linkId === link.id) return 'mirrored';
    if (!isTopicSelected(resourceName)) return 'unselected';
    return topicId === undefined ? 'mirrored' : 'withheld';
  };
  const wanted = new Map<string, Acl>();
  const withheld: Acl[] = [];
  for (const acl of source) {
    const verdict = verdictOf(acl);
    if (verdict === 'mirrored') wanted.set(aclKey(acl), acl);
    else if (verdict === 'withheld' && !isNeededByLink(link, acl)) withheld.push(acl);
  }
  return {
    created: [...wanted].flatMap(([key, acl]) => (image.acls.has(key) ? [] : [acl])),
    revoked: [...image.mirroredAcls].flatMap(([key, { linkId, acl }]) =>
      linkId === link.id && !wanted.has(key) ? [acl] : [],
    ),
    withheld,
  };
}

function isNeededByLink({ settings }: MirrorLink, acl: Acl): boolean {
  const { sasl } = settings.connection;
  if (sasl === undefined || acl.principal !== `User:${sasl.username}` || acl.resourceType !== 'CLUSTER') return false;
  return acl.permissionType === 'ALLOW' && (acl.operation === 'DESCRIBE' || acl.operation === 'DESCRIBE_CONFIGS');
}
