import type { AclEntry } from '@milena/metadata';
import { isInRange, isRange } from '@milena/model';
import type { ClientIdentity } from '../protocol/reply';

/** What an entry of an access control list may allow, as bits (ZooDefs.Perms). */
export const PERMISSIONS = { read: 1, write: 2, create: 4, delete: 8, admin: 16 } as const;
/** Entries of one list: more is no list that anybody keeps. */
const ENTRIES_MAX = 1_000;

/**
 * The identity of a super user, which passes every ACL check, as ZooKeeper's scheme `super` does. Only a shim adds it to a
 * connection; no ACL can contain it.
 */
export const SUPER_USER: ClientIdentity = { scheme: 'super', user: '' };

/** Whether a list lets one of these identities do something. An empty list is open, as ZooKeeper has it. */
export function isAllowed(
  acl: readonly AclEntry[],
  permission: keyof typeof PERMISSIONS,
  identities: readonly ClientIdentity[],
): boolean {
  if (acl.length === 0 || identities.some(({ scheme }) => scheme === SUPER_USER.scheme)) return true;
  const bit = PERMISSIONS[permission];
  return acl.some((entry) => (entry.permissions & bit) !== 0 && names(entry, identities));
}

function names({ scheme, id }: AclEntry, identities: readonly ClientIdentity[]): boolean {
  if (scheme === 'world') return id === 'anyone';
  return identities.some((known) => {
    if (known.scheme !== scheme) return false;
    return scheme === 'ip' ? isInRange(known.user, id) : known.user === id;
  });
}

/**
 * The list as it is kept: `auth` stands for whom the connection speaks for, and entries that come twice count once. Undefined
 * (InvalidACL) for a list that is empty or names nobody that could ever be.
 */
export function keptAcl(
  acl: readonly AclEntry[],
  identities: readonly ClientIdentity[],
): readonly AclEntry[] | undefined {
  if (acl.length === 0 || acl.length > ENTRIES_MAX) return undefined;
  const kept = new Map<string, AclEntry>();
  for (const entry of acl) {
    const entries = entry.scheme === 'auth' ? authenticated(entry, identities) : [entry];
    if (entries.length === 0 || !entries.every((each) => isPossible(each, identities))) return undefined;
    for (const each of entries) kept.set(`${each.permissions} ${each.scheme} ${each.id}`, each);
  }
  return [...kept.values()];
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
      // As in ZooKeeper, these are not there without SASL or TLS.
      return id !== '' && identities.some((known) => known.scheme === scheme);
    default:
      return false;
  }
}
