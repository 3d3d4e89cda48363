import type { ScramCredential } from '@milena/metadata';
import { unescapedName } from './first-messages';
import { AUTHORIZATION_ID_MISMATCH, WRONG_PASSWORD, type SaslStep } from './sasl-step';

/** The cryptographic functions of one SCRAM mechanism. */
export interface ScramHashes {
  hash(bytes: Buffer): Buffer;
  hmac(key: Buffer, text: string): Buffer;
  /** Compares two buffers in constant time. */
  isSame(left: Buffer, right: Buffer): boolean;
}

const CLIENT_FIRST = /^([ny],(?:a=([^,]+))?,)(n=([^,\0]+),r=([\x21-\x2b\x2d-\x7e]+)(,.*)?)$/;
const CLIENT_FINAL = /^(c=([^,]*),r=([^,]*)(?:,.*)?),p=([\w+/=]+)$/;
const SERVER_FIRST = /^r=([^,]+),s=([\w+/=]*),i=(\d{4,6})(,|$)/;
const MESSAGE_CHARACTERS_MAX = 4_096;
const ITERATIONS_MIN = 4_096;
/** Kafka's limit. Without one, a server could block its client's thread for hours. */
const ITERATIONS_MAX = 16_384;
const MALFORMED = { rejection: 'malformed or unexpected SCRAM message' };

const base64 = (bytes: Buffer | string): string => Buffer.from(bytes).toString('base64');
const xor = (left: Buffer, right: Buffer): Buffer => Buffer.from(left.map((byte, at) => byte ^ (right[at] ?? 0)));

/**
 * The server side of one SCRAM authentication (RFC 5802). Call the returned function with each client message.
 * `credentialOf` must return a fake credential for an unknown user, so that the exchange fails at the same step as with
 * a wrong password.
 */
export function scramServer(
  { hash, hmac, isSame }: ScramHashes,
  serverNonce: string,
  credentialOf: (user: string) => ScramCredential,
): (message: string) => SaslStep {
  let next = (first: string): SaslStep => {
    const [, header = '', actsAs, bare, name, clientNonce, extensions = ''] = CLIENT_FIRST.exec(first) ?? [];
    const user = name === undefined ? undefined : unescapedName(name);
    if (user === undefined) return MALFORMED;
    if ((actsAs ?? name) !== name) return { rejection: AUTHORIZATION_ID_MISMATCH, claimed: user };
    if (extensions.includes(',tokenauth=true'))
      return { rejection: 'delegation tokens are not supported', claimed: user };
    const { salt, iterations } = credentialOf(user);
    const nonce = `${clientNonce}${serverNonce}`;
    const reply = `r=${nonce},s=${base64(salt)},i=${iterations}`;
    next = (final) => {
      const [, unproven, binding, repeated, proof = ''] = CLIENT_FINAL.exec(final) ?? [];
      // librdkafka before 2.6.1 prepends its client nonce to the combined nonce a second time.
      const isFresh = repeated === nonce || repeated === `${clientNonce}${nonce}`;
      if (!isFresh || binding !== base64(header)) return { ...MALFORMED, claimed: user };
      const { storedKey, serverKey } = credentialOf(user);
      const authMessage = `${bare},${reply},${unproven}`;
      const clientKey = xor(Buffer.from(proof, 'base64'), hmac(storedKey, authMessage));
      if (!isSame(hash(clientKey), storedKey)) return { rejection: WRONG_PASSWORD, claimed: user };
      return { reply: `v=${base64(hmac(serverKey, authMessage))}`, proven: { user } };
    };
    return { reply };
  };
  return (message) => {
    const step = next;
    next = () => MALFORMED;
    return message.length > MESSAGE_CHARACTERS_MAX ? MALFORMED : step(message);
  };
}

/**
 * The client side of SCRAM. Yields the client's messages and receives the server's. Returns whether the server's
 * signature is valid.
 */
export function* scramClient(
  { hash, hmac }: ScramHashes,
  { user, nonce }: { readonly user: string; readonly nonce: string },
  salted: (salt: Buffer, iterations: number) => Buffer,
): Generator<string, boolean, string> {
  const bare = `n=${user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${nonce}`;
  const challenge = yield `n,,${bare}`;
  const [, combinedNonce, salt = '', iterations] = SERVER_FIRST.exec(challenge) ?? [];
  const isCountValid = Number(iterations) >= ITERATIONS_MIN && Number(iterations) <= ITERATIONS_MAX;
  if (combinedNonce?.startsWith(nonce) !== true || !isCountValid) return false;
  const password = salted(Buffer.from(salt, 'base64'), Number(iterations));
  const unproven = `c=${base64('n,,')},r=${combinedNonce}`;
  const authMessage = `${bare},${challenge},${unproven}`;
  const clientKey = hmac(password, 'Client Key');
  const verifier = yield `${unproven},p=${base64(xor(clientKey, hmac(hash(clientKey), authMessage)))}`;
  return verifier === `v=${base64(hmac(hmac(password, 'Server Key'), authMessage))}`;
}
