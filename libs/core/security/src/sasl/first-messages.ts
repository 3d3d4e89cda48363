import { NO_PROXY, type Unproven } from './sasl-step';

/** The one message of PLAIN (RFC 4616). */
export function parsePlain(message: string): { readonly user: string; readonly password: string } | Unproven {
  const [actsAs, user, password, ...rest] = message.split('\0', 4);
  if (!user || !password || rest.length > 0) return { refusal: 'no message of PLAIN with a user name and a password' };
  return actsAs === '' || actsAs === user ? { user, password } : { refusal: NO_PROXY, claimed: user };
}

/** A name as GS2 headers and SCRAM write it; undefined when it is badly escaped (RFC 5802, 5.1). */
export function unescapedName(name: string): string | undefined {
  return /=(?!2C|3D)/.test(name) ? undefined : name.replaceAll('=2C', ',').replaceAll('=3D', '=');
}

/** The first message of OAUTHBEARER (RFC 7628); extensions are passed over. `actsAs` is empty when none is named. */
export function parseBearer(message: string): { readonly token: string; readonly actsAs: string } | Unproven {
  const [header = '', ...pairs] = message.split('\x01', 100);
  const gs2 = /^n,(?:a=([^,]*))?,$/.exec(header);
  const actsAs = gs2 === null ? undefined : unescapedName(gs2[1] ?? '');
  const token = /^auth=Bearer +([\w.~+/=-]+)$/i.exec(pairs.find((pair) => pair.startsWith('auth=')) ?? '')?.[1];
  return actsAs === undefined || token === undefined
    ? { refusal: 'no message of OAUTHBEARER with a token' }
    : { token, actsAs };
}
