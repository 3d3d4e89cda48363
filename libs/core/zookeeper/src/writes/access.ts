import type { AclEntry } from '@milena/metadata';
import { isInRange, isRange } from '@milena/model';
import type { ClientIdentity } from '../protocol/reply';

/** Permission bits of an ACL entry (ZooDefs.Perms). */
export const PERMISSIONS = { read: 1, write: 2, create: 4, delete: 8, admin: 16 } as const;
/** Maximum number of entries in an ACL; far above any practical use. */
const ENTRIES_MAX = 1_000;

/**
 * The identity of a super user, which passes every ACL check, as ZooKeeper's scheme `super` does. Only a shim adds it to a
 * connection; no ACL can contain it.
 */
export const SUPER_USER: ClientIdentity = { scheme: 'super', user: '' };

export function isSuperUser(identities: readonly ClientIdentity[]): boolean {
  return identities.some(({ scheme }) => scheme === SUPER_USER.scheme);
}

/** Whether an ACL grants a permission to any of the identities. As in ZooKeeper, an empty ACL allows everything. */
export function isAllowed(
  acl: readonly AclEntry[],
  permission: keyof typeof PERMISSIONS,
  identities: readonly ClientIdentity[],
): boolean {
  if (acl.length === 0 || isSuperUser(identities)) return true;
  const bit = PERMISSIONS[permission];
  return acl.some((entry) => (entry.permissions & bit) !== 0 && names(entry, identities));
}

/** `isAllowed` for the identities of one client. */
export type AccessCheck = (acl: readonly AclEntry[], permission: keyof typeof PERMISSIONS) => boolean;

/** Creates a check for one request or one batch of watch events. It evaluates each ACL once per permission. */
export function createAccessCheck(identities: readonly ClientIdentity[]): AccessCheck {
  const results = new Map<readonly AclEntry[], Partial<Record<keyof typeof PERMISSIONS, boolean>>>();
  return (acl, permission) => {
    // Most znodes have their own ACL with just this entry, which is faster to evaluate than to cache.
    if (acl.length === 1 && acl[0]?.scheme === 'world') return isAllowed(acl, permission, identities);
    const known = results.get(acl) ?? {};
    results.set(acl, known);
    return (known[permission] ??= isAllowed(acl, permission, identities));
  };
}

function names({ scheme, id }: AclEntry, identities: readonly ClientIdentity[]): boolean {
  if (scheme === 'world') return id === 'anyone';
  return identities.some((known) => {
    if (known.scheme !== scheme) return false;
    return scheme === 'ip' ? isInRange(known.user, id) : known.user === id;
  });
}

/**
 * Normalizes an ACL for storage: expands `auth` to the connection's identities and removes duplicates. Returns
 * undefined (InvalidACL) if the ACL is empty, too long, or has an invalid scheme or id.
 */
export function normalizeAcl(
  acl: readonly AclEntry[],
  identities: readonly ClientIdentity[],
): readonly AclEntry[] | undefined {
  if (acl.length === 0 || acl.length > ENTRIES_MAX) return undefined;
  const retained = new Map<string, AclEntry>();
  const expanded = new Set<number>();
  for (const entry of acl) {
    if (entry.scheme === 'auth' && expanded.has(entry.permissions)) continue;
    if (entry.scheme === 'auth') expanded.add(entry.permissions);
    const entries = entry.scheme === 'auth' ? authenticated(entry, identities) : [entry];
    if (entries.length === 0 || !entries.every((each) => isPossible(each, identities))) return undefined;
    for (const each of entries) retained.set(`${each.permissions} ${each.scheme} ${each.id}`, each);
    if (retained.size > ENTRIES_MAX) return undefined;
  }
  return [...retained.values()];
}

function authenticated({ permissions }: AclEntry, identities: readonly ClientIdentity[]): readonly AclEntry[] {
  return identities
    .filter(({ scheme }) => scheme !== 'ip' && scheme !== SUPER_USER.scheme)
    .map(({ scheme, user }) => ({ permissions, scheme, id: user }));
}

function isPossible({ scheme, id }: AclEntry, identities: readonly ClientIdentity[]): boolean {
  switch (scheme) {
    case 'world':
      return id === 'anyone';
    case 'digest':
      return /^[^:]*:[^:]+:*$/.test(id);
    case 'ip':
      return isRange(id);
    case 'sasl':
    case 'x509':
      // As in ZooKeeper, these schemes are unavailable without SASL or TLS. A super user copies the ACLs of others.
      return id !== '' && (isSuperUser(identities) || identities.some((known) => known.scheme === scheme));
    default:
      return false;
  }
}
