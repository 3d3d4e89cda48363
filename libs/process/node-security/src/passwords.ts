import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { MetadataImage, ScramCredential, ScramMechanism } from '@milena/metadata';
import { deriveScramKeys, scramHashes } from '@milena/platform-node';
import { WRONG_PASSWORD, type Proven, type Unproven } from '@milena/security';

/** What the credentials that Milena makes have, and so those that are made up. */
export const SCRAM_SHAPE = { iterations: 8_192, saltBytes: 24 } as const;
/** Passwords that wait to be salted, of all addresses and of one. */
const WAITING_MAX = { all: 256, one: 32 } as const;
/** After a wrong password the thread rests so many times as long as it has worked: guessing gets a fraction of a processor. */
const REST = 4;

const { hash, hmac, isSame } = scramHashes('SCRAM-SHA-256');

/** A password as a client has sent it. */
export interface SentPassword {
  readonly user: string;
  readonly password: string;
  readonly remoteAddress: string;
}

/** The users of the metadata log, for one process. */
export class Passwords {
  readonly #secret = randomBytes(32);
  /** Keyed hashes of passwords that were right; they go with the credential. */
  readonly #proven = new WeakMap<ScramCredential, Buffer>();
  readonly #waiting: string[] = [];
  #last: Promise<unknown> = Promise.resolve();

  /** That of the user, or one that nobody can prove and that looks the same each time. */
  credential(image: MetadataImage, user: string, mechanism: ScramMechanism): ScramCredential {
    const salt = hmac(this.#secret, `${mechanism} ${user}`).subarray(0, SCRAM_SHAPE.saltBytes);
    const madeUp = {
      user,
      mechanism,
      salt,
      iterations: SCRAM_SHAPE.iterations,
      storedKey: this.#secret,
      serverKey: this.#secret,
    };
    return image.scramCredential({ user, mechanism }) ?? madeUp;
  }

  /** Checks against the password of the listener's configuration, if the user has one there, or his SCRAM credential. */
  async check(image: MetadataImage, sent: SentPassword, configured: string | undefined): Promise<Proven | Unproven> {
    const { user, password } = sent;
    if (configured && isSame(hash(configured), hash(password))) return { user };
    const credential =
      image.scramCredential({ user, mechanism: 'SCRAM-SHA-256' }) ?? this.credential(image, user, 'SCRAM-SHA-512');
    const [known, keyed] = [this.#proven.get(credential), hmac(this.#secret, `password ${password}`)];
    if (known !== undefined && isSame(known, keyed)) return { user };
    const isRight = await this.#inTurn(sent.remoteAddress.replace(/:\d+$/, ''), () => proves(password, credential));
    if (isRight !== true)
      return { refusal: isRight === false ? WRONG_PASSWORD : 'too many logins at once', claimed: user };
    this.#proven.set(credential, keyed);
    return { user };
  }

  /** One at a time: the other threads of the pool are for syncs. Undefined when too many wait. */
  #inTurn(host: string, check: () => Promise<boolean>): Promise<boolean> | undefined {
    const waiting = this.#waiting;
    if (waiting.length >= WAITING_MAX.all || waiting.filter((each) => each === host).length >= WAITING_MAX.one)
      return undefined;
    waiting.push(host);
    const checked = this.#last.then(async () => {
      const beganMs = performance.now();
      const isRight = await check();
      if (!isRight) await delay(REST * (performance.now() - beganMs));
      waiting.shift();
      return isRight;
    });
    this.#last = checked;
    return checked;
  }
}

async function proves(password: string, { mechanism, salt, iterations, storedKey }: ScramCredential): Promise<boolean> {
  const salted = await scramHashes(mechanism).saltedLater(password, salt, iterations);
  return isSame(deriveScramKeys(mechanism, salted).storedKey, storedKey);
}
