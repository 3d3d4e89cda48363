import { AUTHORIZATION_ID_MISMATCH, type SaslFailure } from './sasl-step';

/** Parses the single client message of SASL/PLAIN (RFC 4616). */
export function parsePlain(message: string): { readonly user: string; readonly password: string } | SaslFailure {
  const [actsAs, user, password, ...rest] = message.split('\0', 4);
  if (!user || !password || rest.length > 0)
    return { rejection: 'malformed PLAIN message: expected a user name and a password' };
  return actsAs === '' || actsAs === user
    ? { user, password }
    : { rejection: AUTHORIZATION_ID_MISMATCH, claimed: user };
}

/** Unescapes a name in a GS2 header or SCRAM message (RFC 5802, section 5.1); undefined if an escape is invalid. */
export function unescapedName(name: string): string | undefined {
  return /=(?!2C|3D)/.test(name) ? undefined : name.replaceAll('=2C', ',').replaceAll('=3D', '=');
}

/**
 * Parses the first message of OAUTHBEARER (RFC 7628), ignoring extensions. `actsAs` is the authorization id, or empty.
 */
export function parseBearer(message: string): { readonly token: string; readonly actsAs: string } | SaslFailure {
  const [header = '', ...pairs] = message.split('\x01', 100);
  const gs2 = /^n,(?:a=([^,]*))?,$/.exec(header);
  const actsAs = gs2 === null ? undefined : unescapedName(gs2[1] ?? '');
  const token = /^auth=Bearer +([\w.~+/=-]+)$/i.exec(pairs.find((pair) => pair.startsWith('auth=')) ?? '')?.[1];
  return actsAs === undefined || token === undefined
    ? { rejection: 'malformed OAUTHBEARER message: expected a bearer token' }
    : { token, actsAs };
}
