import { createCipheriv, createDecipheriv, randomBytes, scrypt } from 'node:crypto';
import type { Cipher } from '@milena/platform';

const SALT_BYTES = 16;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** 32 MiB and about 0.1 s on the thread pool for each key. Stored backups depend on these values. */
const SCRYPT = { N: 2 ** 15, r: 8, p: 1, maxmem: 64 * 1024 * 1024 };
/** Each writing process has one salt, so a restore meets about one per broker. */
const CACHED_KEYS_MAX = 256;

/**
 * Creates a cipher that uses AES-256-GCM, with a key that scrypt derives from `secret` and a random salt. A sealed
 * message is the salt, a random nonce, the ciphertext and the tag.
 */
export function createSecretCipher(secret: string): Cipher {
  const ownSalt = randomBytes(SALT_BYTES);
  const keys = new Map<string, Promise<Buffer>>();
  const keyOf = (salt: Uint8Array): Promise<Buffer> => {
    const name = Buffer.from(salt).toString('hex');
    const key = keys.get(name) ?? deriveKey(secret, salt);
    if (keys.size >= CACHED_KEYS_MAX) keys.clear();
    keys.set(name, key);
    return key;
  };
  return {
    async seal(plaintext, context) {
      const nonce = randomBytes(NONCE_BYTES);
      const cipher = createCipheriv('aes-256-gcm', await keyOf(ownSalt), nonce).setAAD(Buffer.from(context));
      return Buffer.concat([ownSalt, nonce, cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]);
    },
    async open(sealed, context) {
      const start = SALT_BYTES + NONCE_BYTES;
      if (sealed.length < start + TAG_BYTES) return undefined;
      const key = await keyOf(sealed.subarray(0, SALT_BYTES));
      const decipher = createDecipheriv('aes-256-gcm', key, sealed.subarray(SALT_BYTES, start));
      decipher.setAAD(Buffer.from(context)).setAuthTag(sealed.subarray(-TAG_BYTES));
      const plaintext = decipher.update(sealed.subarray(start, -TAG_BYTES));
      try {
        decipher.final();
        return plaintext;
      } catch {
        return undefined;
      }
    },
  };
}

function deriveKey(secret: string, salt: Uint8Array): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    scrypt(secret, salt, 32, SCRYPT, (error, key) => (error === null ? resolve(key) : reject(error)));
  });
}
