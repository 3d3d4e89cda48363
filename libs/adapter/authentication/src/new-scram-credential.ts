import { randomBytes } from 'node:crypto';
import type { ScramCredential } from '@milena/metadata';
import { deriveScramKeys, scramHashes } from '@milena/platform-node/scram-keys';
import { SCRAM_SHAPE } from './decoy-credentials';

/** Derives a SCRAM credential from a password, with a random salt. The hashing runs outside the event loop. */
export async function newScramCredential(
  { user, mechanism }: Pick<ScramCredential, 'user' | 'mechanism'>,
  password: string,
): Promise<ScramCredential> {
  const { iterations, saltBytes } = SCRAM_SHAPE;
  const salt = randomBytes(saltBytes);
  const saltedPassword = await scramHashes(mechanism).saltedLater(password, salt, iterations);
  return { user, mechanism, salt, iterations, ...deriveScramKeys(mechanism, saltedPassword) };
}
