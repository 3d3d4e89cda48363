import { hash, randomBytes } from 'node:crypto';
import type { NodeConfig } from '@milena/config';
import { SCRAM_MECHANISMS, type MetadataImage } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import type { Clock, Meter } from '@milena/platform';

/** The session of a user who has signed in to the web console. It holds neither the password nor the token. */
export interface BrowserSession {
  readonly principal: string;
  /** False once the user has signed out, the session has expired or was evicted, or the user's password has changed. */
  isLive(): boolean;
  end(): void;
}

/** A successful sign-in. */
export interface SignIn {
  readonly user: string;
  /** The image against which the password was verified, or an older one. */
  readonly image: MetadataImage;
  /** Time after which the credential must be presented again; `Infinity` for no limit. */
  readonly validForMs: number;
}

export interface BrowserSessionsOptions {
  readonly server: NodeConfig['server'];
  readonly image: () => MetadataImage;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly meter: Meter;
}

/** The browser sessions of one gateway, within `admin.max.sessions` and `admin.max.sessions.per.principal`. */
export class BrowserSessions {
  /** Keyed by the hash of the session id, so that neither a heap dump nor the time of a lookup reveals an id. */
  readonly #byHash = new Map<string, BrowserSession>();
  /** The sessions of each user, oldest first. A set is never empty. */
  readonly #byUser = new Map<string, Set<BrowserSession>>();

  constructor(private readonly options: BrowserSessionsOptions) {
    options.meter.gauge('milena_gateway_sessions', 'Browser sessions of the web console', () => {
      this.#removeEnded(this.#byHash.values());
      return this.#byHash.size;
    });
  }

  /** The live session with this id, if there is one. */
  find(id: string): BrowserSession | undefined {
    const session = this.#byHash.get(hash('sha256', id));
    return session?.isLive() === true ? session : undefined;
  }

  /**
   * Opens a session and returns its id, which is a secret. At a limit it ends the user's own oldest session, never that
   * of another user. Fails with THROTTLING_QUOTA_EXCEEDED if the gateway is full and the user has no session.
   */
  open(signIn: SignIn): Result<string> {
    const { server } = this.options;
    const isFull = (): boolean => this.#byHash.size >= server.number('admin.max.sessions');
    const own = (): ReadonlySet<BrowserSession> => this.#byUser.get(signIn.user) ?? new Set();
    this.#removeEnded(isFull() ? this.#byHash.values() : own());
    const [oldest] = own();
    if (isFull() || own().size >= server.number('admin.max.sessions.per.principal')) oldest?.end();
    if (isFull()) {
      const reason = `this gateway has ${this.#byHash.size} browser sessions (admin.max.sessions); retry later`;
      return failure('THROTTLING_QUOTA_EXCEEDED', reason);
    }
    const id = randomBytes(32).toString('base64url');
    const endsAtMs =
      this.options.clock.monotonicMs() + Math.min(signIn.validForMs, server.number('admin.session.lifetime.ms'));
    this.#add(hash('sha256', id), { user: signIn.user, version: passwordVersion(signIn.image, signIn.user), endsAtMs });
    return success(id);
  }

  #add(key: string, { user, version, endsAtMs }: { user: string; version: string; endsAtMs: number }): void {
    const { clock, image } = this.options;
    const own = this.#byUser.get(user) ?? new Set();
    const session: BrowserSession = {
      principal: `User:${user}`,
      isLive: () => {
        if (clock.monotonicMs() >= endsAtMs || passwordVersion(image(), user) !== version) session.end();
        return own.has(session);
      },
      end: () => {
        this.#byHash.delete(key);
        if (own.delete(session) && own.size === 0) this.#byUser.delete(user);
      },
    };
    this.#byHash.set(key, session);
    this.#byUser.set(user, own.add(session));
  }

  #removeEnded(sessions: Iterable<BrowserSession>): void {
    for (const session of sessions) session.isLive();
  }
}

/** A value that changes whenever one of the user's SCRAM credentials is set or deleted. */
function passwordVersion(image: MetadataImage, user: string): string {
  return SCRAM_MECHANISMS.map((mechanism) =>
    image.scramCredential({ user, mechanism })?.storedKey.toString('hex'),
  ).join();
}
