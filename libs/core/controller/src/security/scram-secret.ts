import { SCRAM_SECRET_KEY, type MetadataImage, type MetadataRecord } from '@milena/metadata';

const SECRET_BYTES = 32;

/**
 * The record that gives a cluster its SCRAM secret. None if the cluster has a secret, or has no user, neither in `image` nor in
 * `added`, the other records of the same batch. `randomBytes` must be cryptographically secure.
 */
export function scramSecretRecords(
  image: MetadataImage,
  randomBytes: (count: number) => Uint8Array,
  added: readonly MetadataRecord[] = [],
): readonly MetadataRecord[] {
  const [firstUser] = image.scramCredentials();
  const hasUsers = firstUser !== undefined || added.some(({ type }) => type === 'UserScramCredentialRecord');
  if (!hasUsers || image.scramSecret !== undefined) return [];
  const unused = { salt: Buffer.alloc(0), storedKey: Buffer.alloc(0), iterations: 4096 };
  const serverKey = Buffer.from(randomBytes(SECRET_BYTES));
  return [{ type: 'UserScramCredentialRecord', ...SCRAM_SECRET_KEY, ...unused, serverKey }];
}
