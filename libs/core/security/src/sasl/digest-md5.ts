import { AUTHORIZATION_ID_MISMATCH, WRONG_PASSWORD, type SaslStep } from './sasl-step';

/** The dependencies of a DIGEST-MD5 server. */
export interface DigestOptions {
  readonly md5: (bytes: Buffer) => Buffer;
  /** Compares two buffers in constant time. */
  readonly isSame: (left: Buffer, right: Buffer) => boolean;
  /** The server nonce: unique for each authentication, without quotes or backslashes. */
  readonly nonce: string;
  readonly passwordOf: (user: string) => string | undefined;
}

/** The realm and server name, which are the same for every ZooKeeper server. */
const REALM = 'zk-sasl-md5';
const URI = `zookeeper/${REALM}`;
const MESSAGE_CHARACTERS_MAX = 4_096;
const DIRECTIVE = /[\s,]*([\w-]+)\s*=\s*(?:"((?:\\.|[^"\\])*)"|([^\s",]+))\s*(?:,|$)/gy;
const MALFORMED = { rejection: 'malformed or unexpected DIGEST-MD5 message' };

/**
 * The server side of one DIGEST-MD5 authentication as in ZooKeeper (RFC 2831, without integrity or encryption). Call
 * the returned function with each client message. The first message gets the challenge, regardless of its content.
 */
export function digestServer(options: DigestOptions): (message: string) => SaslStep {
  let messages = 0;
  return (message) => {
    messages += 1;
    if (message.length > MESSAGE_CHARACTERS_MAX || messages > 2) return MALFORMED;
    if (messages === 2) return verifyDigestResponse(directivesOf(message), options);
    return { reply: `realm="${REALM}",nonce="${options.nonce}",charset=utf-8,algorithm=md5-sess` };
  };
}

/** Parses the directives of a message. The result is empty if the message is malformed or repeats a directive. */
function directivesOf(message: string): Readonly<Record<string, string>> {
  const found = [...message.matchAll(DIRECTIVE)];
  const byName = new Map(
    found.map(([, name = '', quoted, bare = '']) => [name.toLowerCase(), quoted?.replace(/\\(.)/g, '$1') ?? bare]),
  );
  const isValid = found.map(([text]) => text).join('') === message && byName.size === found.length;
  return isValid ? Object.fromEntries(byName) : {};
}

function verifyDigestResponse(
  directives: Readonly<Record<string, string>>,
  { md5, isSame, nonce, passwordOf }: DigestOptions,
): SaslStep {
  const { username: user, cnonce, response, authzid, qop = 'auth', 'digest-uri': uri } = directives;
  if (!user || !cnonce || response === undefined) return MALFORMED;
  const isOfThisLogin =
    directives['nonce'] === nonce && directives['nc'] === '00000001' && directives['realm'] === REALM;
  if (!isOfThisLogin || qop !== 'auth' || uri?.toLowerCase() !== URI) return { ...MALFORMED, claimed: user };
  if ((authzid ?? user) !== user) return { rejection: AUTHORIZATION_ID_MISMATCH, claimed: user };
  const password = passwordOf(user);
  const hex = (...parts: readonly (Buffer | string)[]): string =>
    md5(Buffer.concat(parts.map((part) => Buffer.from(part)))).toString('hex');
  const secret = md5(Buffer.concat([user, `:${REALM}:`, password ?? ''].map(encodeForDigest)));
  const key = hex(secret, `:${nonce}:${cnonce}`, authzid === undefined ? '' : `:${authzid}`);
  const proof = (method: string): string => hex(`${key}:${nonce}:00000001:${cnonce}:auth:${hex(`${method}:${uri}`)}`);
  const isRight = isSame(Buffer.from(proof('AUTHENTICATE')), Buffer.from(response));
  return isRight && password
    ? { reply: `rspauth=${proof('')}`, proven: { user } }
    : { rejection: WRONG_PASSWORD, claimed: user };
}

/**
 * Encodes a name or password for hashing: as ISO 8859-1 if possible, otherwise as UTF-8 (RFC 2831, section 2.1.2.1).
 */
function encodeForDigest(text: string): Buffer {
  return Buffer.from(text, /[\u0100-\uffff]/.test(text) ? 'utf8' : 'latin1');
}
