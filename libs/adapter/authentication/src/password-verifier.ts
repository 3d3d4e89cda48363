import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { MetadataImage, ScramCredential, ScramMechanism } from '@milena/metadata';
import { deriveScramKeys, scramHashes } from '@milena/platform-node/scram-keys';
import { WRONG_PASSWORD, type SaslSuccess, type SaslFailure } from '@milena/security';
import { DecoyCredentials } from './decoy-credentials';
import { FairQueue } from './fair-queue';

/**
 * After a wrong password, hashing pauses for this multiple of the time it took, so that guessing can use only a
 * fraction of one CPU.
 */
const FAILURE_PAUSE_FACTOR = 4;
/** SCRAM-SHA-512 is first, so that a wrong password takes as long as an unknown user. */
const MECHANISMS = ['SCRAM-SHA-512', 'SCRAM-SHA-256'] as const;

const { hash, hmac, isSame } = scramHashes('SCRAM-SHA-256');

/** The credentials that a client sent with SASL PLAIN or HTTP Basic, and the client's address. */
export interface SentPassword {
  readonly user: string;
  readonly password: string;
  readonly remoteAddress: string;
}

/** Looks up and verifies the SCRAM credentials stored in the metadata log. One instance per process. */
export class PasswordVerifier {
  readonly #secret = randomBytes(32);
  readonly #decoys = new DecoyCredentials();
  /** HMACs of verified passwords. An entry disappears when its credential is replaced or deleted. */
  readonly #verified = new WeakMap<ScramCredential, Buffer>();
  /** Hashes one password at a time, which leaves the other threads of the libuv pool free for fsync. */
  readonly #queue = new FairQueue();

  /** The user's SCRAM credential or, for an unknown user, a deterministic decoy that matches no password. */
  credential(image: MetadataImage, user: string, mechanism: ScramMechanism): ScramCredential {
    const decoy = this.#decoys.credential(image, user, mechanism);
    return image.scramCredential({ user, mechanism }) ?? decoy;
  }

  /**
   * Checks a password of PLAIN or HTTP Basic. If the listener's configuration has a password for the user, only that one is valid.
   * Otherwise the password must match every SCRAM credential of the user: Kafka's tools change one credential at a time, and the
   * other credential must not keep the old password valid.
   */
  async check(
    image: MetadataImage,
    sent: SentPassword,
    configured: string | undefined,
  ): Promise<SaslSuccess | SaslFailure> {
    const { user, password } = sent;
    const host = sent.remoteAddress.replace(/:\d+$/, '');
    // Must come first: if cached passwords bypassed the queue limit, a client with a full queue could test guesses at
    // full speed.
    if (!this.#queue.hasCapacity(host))
      return { rejection: 'too many concurrent authentication attempts', claimed: user, isBusy: true };
    if (configured && isSame(hash(configured), hash(password))) return { user };
    const stored = configured
      ? []
      : MECHANISMS.flatMap((mechanism) => image.scramCredential({ user, mechanism }) ?? []);
    const credentials = stored.length > 0 ? stored : [this.#decoys.credential(image, user, 'SCRAM-SHA-512')];
    const keyed = hmac(this.#secret, `password ${password}`);
    const isCached = (credential: ScramCredential) => isSame(this.#verified.get(credential) ?? this.#secret, keyed);
    const matchesAll = async (): Promise<boolean> => {
      for (const credential of credentials)
        if (!isCached(credential) && !(await matchesCredential(password, credential))) return false;
      return true;
    };
    const isRight = credentials.every(isCached) || (await this.#queue.run(host, matchesAll));
    if (!isRight) return { rejection: WRONG_PASSWORD, claimed: user };
    for (const credential of credentials) this.#verified.set(credential, keyed);
    return { user };
  }
}

async function matchesCredential(
  password: string,
  { mechanism, salt, iterations, storedKey }: ScramCredential,
): Promise<boolean> {
  const beganMs = performance.now();
  const salted = await scramHashes(mechanism).saltedLater(password, salt, iterations);
  return (
    isSame(deriveScramKeys(mechanism, salted).storedKey, storedKey) ||
    delay(FAILURE_PAUSE_FACTOR * (performance.now() - beganMs), false)
  );
}
