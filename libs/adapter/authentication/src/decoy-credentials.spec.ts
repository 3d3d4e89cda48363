import { randomBytes } from 'node:crypto';
import { createDelta, emptyImage, type MetadataImage, type ScramCredential } from '@milena/metadata';
import { PasswordVerifier } from './password-verifier';

const mechanism = 'SCRAM-SHA-512';
const JAVA_SALT = Buffer.from('1k9x0c3v7b2n8m4q6w5e1r0t9y');

function credential(user: string, salt: Buffer, iterations: number): ScramCredential {
  return { user, mechanism, salt, iterations, storedKey: randomBytes(64), serverKey: randomBytes(64) };
}

function imageWith(credentials: readonly ScramCredential[], base = emptyImage): MetadataImage {
  const delta = createDelta(base);
  for (const each of credentials) delta.load({ type: 'UserScramCredentialRecord', ...each });
  return delta.apply();
}

/** A cluster with a new secret, which is stored under the empty user name. */
const cluster = (...users: ScramCredential[]) => imageWith([credential('', Buffer.alloc(0), 4_096), ...users]);

/** What a newly started node sends in its first SCRAM message. */
function challenge(image: MetadataImage, user = 'unknown') {
  const { salt, iterations } = new PasswordVerifier().credential(image, user, mechanism);
  return { salt, iterations };
}

describe('the SCRAM salt of an unknown user', () => {
  const alice = credential('alice', randomBytes(24), 8_192);

  it('is the same on every node, after restarts, and after other users have changed', () => {
    const image = cluster(alice);
    const later = imageWith(
      ['alice', 'bob'].map((user) => credential(user, randomBytes(24), 8_192)),
      image,
    );
    expect(challenge(later)).toEqual(challenge(image));
  });

  it('depends on the user name and on the secret of the cluster', () => {
    const image = cluster(alice);
    expect(challenge(image, 'other')).not.toEqual(challenge(image));
    expect(challenge(cluster(alice))).not.toEqual(challenge(image));
  });

  it('has the formats and iteration counts of the real credentials, and no others', () => {
    const image = cluster(credential('java', JAVA_SALT, 4_096), credential('librdkafka', randomBytes(64), 10_000));
    const formats = Array.from({ length: 64 }, (_, index) => {
      const { salt, iterations } = challenge(image, `unknown-${index}`);
      return `${/^[0-9a-z]{16,26}$/.test(salt.toString()) ? 'base 36' : `${salt.length} bytes`} ${iterations}`;
    });
    expect(new Set(formats)).toEqual(new Set(['base 36 4096', '64 bytes 10000']));
  });
});
