import { randomBytes } from 'node:crypto';
import { CommandFailure } from '@milena/cli-runtime';
import { encodeMetadataRecord, SCRAM_MECHANISMS, type ScramMechanism } from '@milena/metadata';
import { SCRAM_SHAPE } from '@milena/authentication';
import { deriveScramKeys, scramHashes } from '@milena/platform-node';

const ITERATIONS = { min: 4_096, max: 16_384 } as const;
const ADD_SCRAM =
  'SCRAM-SHA-256=[name=alice,password=...], or with salt and saltedpassword in base64; iterations are 4096 to 16384';

/** Generates a random 144-bit password in hex, which needs no quoting. */
export const newPassword = (): string => randomBytes(18).toString('hex');

/** Derives the salt, iteration count and salted password that are sent to the broker instead of the password. */
export function salted(
  mechanism: ScramMechanism,
  password: string,
  { salt = randomBytes(SCRAM_SHAPE.saltBytes), iterations = SCRAM_SHAPE.iterations as number } = {},
) {
  return { salt, iterations, saltedPassword: scramHashes(mechanism).salted(password, salt, iterations) };
}

/** Encodes the bootstrap metadata record that creates a SCRAM user in a new cluster. */
function bootstrapScramRecord(
  user: string,
  mechanism: ScramMechanism,
  { saltedPassword, ...rest }: ReturnType<typeof salted>,
): Buffer {
  return encodeMetadataRecord({
    type: 'UserScramCredentialRecord',
    user,
    mechanism,
    ...rest,
    ...deriveScramKeys(mechanism, saltedPassword),
  });
}

/** Encodes the bootstrap metadata record for an `--add-scram` value in the syntax of `kafka-storage.sh` (KIP-900). */
export function addScramRecord(text: string): Buffer {
  const [, named, list = ''] = /^([^=]*)=\[(.*)\]$/s.exec(text) ?? [];
  const pairs = (list.match(/(?:"[^"]*"|[^,])+/g) ?? []).map(
    (pair) => /^(\w+)="?(.*?)"?$/s.exec(pair)?.slice(1) ?? ['', ''],
  );
  const {
    name,
    password,
    salt,
    saltedpassword,
    iterations: count = '4096',
    ...unknown
  } = Object.fromEntries(pairs) as Record<string, string>;
  const mechanism = SCRAM_MECHANISMS.find((each) => each === named);
  const iterations = Number(/^\d+$/.exec(count));
  const isValid = Object.keys(unknown).length === 0 && iterations >= ITERATIONS.min && iterations <= ITERATIONS.max;
  if (!mechanism || !name || !isValid || !(password || (salt && saltedpassword)))
    throw new CommandFailure(2, `--add-scram must be ${ADD_SCRAM}`);
  const made = salted(mechanism, password ?? '', { iterations, ...(salt && { salt: Buffer.from(salt, 'base64') }) });
  return bootstrapScramRecord(name, mechanism, {
    ...made,
    ...(saltedpassword && { saltedPassword: Buffer.from(saltedpassword, 'base64') }),
  });
}
