import { randomBytes } from 'node:crypto';
import { encodeMetadataRecord, type ScramMechanism } from '@milena/metadata';
import { SCRAM_SHAPE } from '@milena/authentication';
import { deriveScramKeys, scramHashes } from '@milena/platform-node';
import { CommandFailure } from '../../command-failure';

/** In the order of Kafka's numbers for them, from 1. */
export const SCRAM_MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

/** The mechanism of the one credential that a new user gets. */
export const DEFAULT_MECHANISM: ScramMechanism = 'SCRAM-SHA-512';

const ITERATIONS = { min: 4_096, max: 16_384 } as const;
const ADD_SCRAM =
  'SCRAM-SHA-256=[name=alice,password=...], or with salt and saltedpassword in base64; iterations are 4096 to 16384';

/** 144 bits that need no quoting anywhere. */
export const newPassword = (): string => randomBytes(18).toString('hex');

/** What a broker is told of a password. */
export function salted(
  mechanism: ScramMechanism,
  password: string,
  { salt = randomBytes(SCRAM_SHAPE.saltBytes), iterations = SCRAM_SHAPE.iterations as number } = {},
) {
  return { salt, iterations, saltedPassword: scramHashes(mechanism).salted(password, salt, iterations) };
}

/** The value of the record that a new cluster has a user by. */
export function firstUserRecord(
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

/** The same of an `--add-scram` as `kafka-storage.sh` takes it (KIP-900). */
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
  const [mechanism, iterations] = [SCRAM_MECHANISMS.find((each) => each === named), Number(/^\d+$/.exec(count))];
  const isWhole = Object.keys(unknown).length === 0 && iterations >= ITERATIONS.min && iterations <= ITERATIONS.max;
  if (!mechanism || !name || !isWhole || !(password || (salt && saltedpassword)))
    throw new CommandFailure(2, `--add-scram must be ${ADD_SCRAM}`);
  const made = salted(mechanism, password ?? '', { iterations, ...(salt && { salt: Buffer.from(salt, 'base64') }) });
  return firstUserRecord(name, mechanism, {
    ...made,
    ...(saltedpassword && { saltedPassword: Buffer.from(saltedpassword, 'base64') }),
  });
}
