import { createHash, createHmac } from 'node:crypto';

const HASHES = { 'SCRAM-SHA-256': 'sha256', 'SCRAM-SHA-512': 'sha512' } as const;

/** StoredKey and ServerKey of RFC 5802, section 3. */
export function deriveScramKeys(mechanism: keyof typeof HASHES, saltedPassword: Buffer) {
  const hash = HASHES[mechanism];
  const keyed = (text: string) => createHmac(hash, saltedPassword).update(text).digest();
  return { storedKey: createHash(hash).update(keyed('Client Key')).digest(), serverKey: keyed('Server Key') };
}
