import { superUsersIn } from '@milena/security';
import { SUPER_USER, type ClientIdentity, type RequestOf } from '@milena/zookeeper';
import type { Sha1 } from './zookeeper-settings';

/** Maximum number of identities per connection. */
const IDENTITIES_MAX = 16;
/** Maximum length of a digest user name in bytes. */
const USER_BYTES_MAX = 256;

/**
 * The identities of a user whom a certificate or SASL authenticated: its own, and SUPER_USER if `superUsers`, the value of
 * `super.users`, lists it. A `digest` user is never a super user, because any client can choose that name.
 */
export function authenticatedIdentities(
  identity: { readonly scheme: 'x509' | 'sasl'; readonly user: string },
  superUsers: string,
): readonly ClientIdentity[] {
  return superUsersIn(superUsers).includes(`User:${identity.user}`) ? [identity, SUPER_USER] : [identity];
}

/** Returns a connection's initial identities, from its IP address and its certificate. */
export function firstIdentities(
  { remoteAddress, principal }: { readonly remoteAddress: string; readonly principal?: string | undefined },
  superUsers: string,
): readonly ClientIdentity[] {
  const address = { scheme: 'ip', user: remoteAddress.replace(/^\[|\]?:\d+$/g, '') };
  if (principal === undefined) return [address];
  return [address, ...authenticatedIdentities({ scheme: 'x509', user: principal.slice('User:'.length) }, superUsers)];
}

/**
 * Returns the identities after an auth packet, or undefined if authentication fails. A digest password is not verified:
 * the identity is `user:base64(sha1(user:password))`, which ACLs match, and the password is discarded.
 */
export function withIdentity(
  identities: readonly ClientIdentity[],
  { scheme, credentials }: RequestOf<'auth'>,
  sha1: Sha1,
): readonly ClientIdentity[] | undefined {
  if ((scheme === 'ip' || scheme === 'x509') && identities.some((known) => known.scheme === scheme)) return identities;
  const colon = credentials.indexOf(':');
  const userBytes = colon < 0 ? credentials.length : colon;
  if (scheme !== 'digest' || userBytes === 0 || userBytes > USER_BYTES_MAX) return undefined;
  const user = `${credentials.toString('utf8', 0, userBytes)}:${sha1(credentials).toString('base64')}`;
  if (identities.some((known) => known.scheme === scheme && known.user === user)) return identities;
  return identities.length < IDENTITIES_MAX ? [...identities, { scheme, user }] : undefined;
}

/** Returns the identities for a whoAmI response, with digest hashes removed. */
export function shownIdentities(identities: readonly ClientIdentity[]): readonly ClientIdentity[] {
  return identities.map(({ scheme, user }) => ({
    scheme,
    user: scheme === 'digest' ? user.slice(0, user.lastIndexOf(':')) : user,
  }));
}
