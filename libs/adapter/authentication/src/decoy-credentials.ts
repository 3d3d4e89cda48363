import { createHash, randomBytes } from 'node:crypto';
import type { MetadataImage, ScramCredential, ScramMechanism } from '@milena/metadata';
import { scramHashes } from '@milena/platform-node/scram-keys';

/** The iteration count and the salt length of the credentials that `milena user set` creates. */
export const SCRAM_SHAPE = { iterations: 8_192, saltBytes: 24 } as const;
/** Each imitated format costs one HMAC for each authentication. */
const FORMATS_MAX = 16;
/** Kafka's Java client makes a salt by printing 130 random bits in base 36. */
const JAVA_SALT = /^[0-9a-z]{16,26}$/;

const { hmac } = scramHashes('SCRAM-SHA-512');

/** What an unauthenticated client can observe of a credential, apart from the random bits of its salt. */
interface Format {
  readonly iterations: number;
  readonly saltBytes: number | 'java';
}

/**
 * Creates SCRAM credentials for users who do not exist, so that a challenge does not reveal who exists. A decoy depends only on
 * the user name, the cluster's SCRAM secret and the formats of the real credentials, so every node sends the same challenge.
 */
export class DecoyCredentials {
  /**
   * Random key of every decoy, which matches no password. Also used in place of the cluster's SCRAM secret until the
   * active controller has written one.
   */
  readonly #random = randomBytes(64);
  readonly #formats = new WeakMap<object, Readonly<Record<ScramMechanism, readonly Format[]>>>();

  /** The decoy for a user name; no password matches it. */
  credential(image: MetadataImage, user: string, mechanism: ScramMechanism): ScramCredential {
    const secret = image.scramSecret ?? this.#random;
    const formats = this.#formatsOf(image)[mechanism];
    // Rendezvous hashing: when a format appears or disappears, the users of the other formats keep their salts.
    const { format, seed } = formats
      .map((each) => ({ format: each, seed: hmac(secret, `${mechanism} ${formatKey(each)} ${user}`) }))
      .reduce((best, each) => (each.seed.compare(best.seed) < 0 ? each : best));
    const keys = { storedKey: this.#random, serverKey: this.#random };
    return { user, mechanism, salt: saltOf(format, seed), iterations: format.iterations, ...keys };
  }

  #formatsOf(image: MetadataImage): Readonly<Record<ScramMechanism, readonly Format[]>> {
    const formats = this.#formats.get(image.scramCacheKey) ?? {
      'SCRAM-SHA-256': commonFormats(image, 'SCRAM-SHA-256'),
      'SCRAM-SHA-512': commonFormats(image, 'SCRAM-SHA-512'),
    };
    this.#formats.set(image.scramCacheKey, formats);
    return formats;
  }
}

const formatKey = ({ iterations, saltBytes }: Format): string => `${iterations}/${saltBytes}`;

/** The most frequent formats of the real credentials of a mechanism; never empty. */
function commonFormats(image: MetadataImage, mechanism: ScramMechanism): readonly Format[] {
  const counted = new Map<string, { readonly format: Format; readonly count: number }>();
  for (const { salt, iterations, mechanism: used } of image.scramCredentials()) {
    if (used !== mechanism) continue;
    const format: Format = { iterations, saltBytes: JAVA_SALT.test(salt.toString('latin1')) ? 'java' : salt.length };
    const key = formatKey(format);
    counted.set(key, { format, count: (counted.get(key)?.count ?? 0) + 1 });
  }
  if (counted.size === 0) return [SCRAM_SHAPE];
  return [...counted]
    .sort(([leftKey, left], [rightKey, right]) => right.count - left.count || (leftKey < rightKey ? -1 : 1))
    .slice(0, FORMATS_MAX)
    .map(([, { format }]) => format);
}

function saltOf({ saltBytes }: Format, seed: Buffer): Buffer {
  const bytes = (outputLength: number): Buffer => createHash('shake256', { outputLength }).update(seed).digest();
  if (saltBytes !== 'java') return bytes(saltBytes);
  return Buffer.from(BigInt.asUintN(130, BigInt(`0x${bytes(17).toString('hex')}`)).toString(36));
}
