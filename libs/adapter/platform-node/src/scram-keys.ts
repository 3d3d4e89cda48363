import { createHash, createHmac, pbkdf2, pbkdf2Sync, timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';

const HASHES = { 'SCRAM-SHA-256': ['sha256', 32], 'SCRAM-SHA-512': ['sha512', 64] } as const;

/**
 * The SCRAM functions H, HMAC and Hi (RFC 5802) for a mechanism, plus an asynchronous Hi and a constant-time
 * comparison.
 */
export function scramHashes(mechanism: keyof typeof HASHES) {
  const [name, length] = HASHES[mechanism];
  return {
    hash: (bytes: Buffer | string): Buffer => createHash(name).update(bytes).digest(),
    hmac: (key: Buffer, text: string): Buffer => createHmac(name, key).update(text).digest(),
    isSame: (left: Buffer, right: Buffer): boolean => left.length === right.length && timingSafeEqual(left, right),
    salted: (password: string, salt: Buffer, iterations: number): Buffer =>
      pbkdf2Sync(password, salt, iterations, length, name),
    saltedLater: (password: string, salt: Buffer, iterations: number): Promise<Buffer> =>
      promisify(pbkdf2)(password, salt, iterations, length, name),
  };
}

/** Derives StoredKey and ServerKey from a salted password (RFC 5802, section 3). */
export function deriveScramKeys(mechanism: keyof typeof HASHES, saltedPassword: Buffer) {
  const { hash, hmac } = scramHashes(mechanism);
  return { storedKey: hash(hmac(saltedPassword, 'Client Key')), serverKey: hmac(saltedPassword, 'Server Key') };
}
