import { hash, randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { ListenerSecurity } from '@milena/config';
import { jaasSslOptions, jaasUsers } from '@milena/config-schema';
import type { MetadataImage, ScramMechanism } from '@milena/metadata';
import type { Logger } from '@milena/platform';
import { scramHashes } from '@milena/platform-node/scram-keys';
import {
  digestServer,
  AUTHORIZATION_ID_MISMATCH,
  parseBearer,
  parsePlain,
  scramServer,
  type Audit,
  type SaslSuccess,
  type SaslStep,
  type SaslFailure,
} from '@milena/security';
import type { PasswordVerifier } from './password-verifier';
import { createTokenCheck, type CheckToken, type JwksTls } from './tokens';

/** The client that is authenticating, and the metadata image that holds the SCRAM credentials. */
export interface AuthenticatingClient {
  readonly remoteAddress: string;
  readonly image: () => MetadataImage;
}

/** What the authenticators of a node share. */
interface Shared {
  readonly passwords: PasswordVerifier;
  readonly audit: Audit;
  readonly logger: Logger;
  /** Loads the stores that `ssl.*` options name, or throws. A callback, because `milena-kafka` loads that code on demand. */
  readonly openKeyStores: (options: ReadonlyMap<string, string>) => JwksTls;
}

const newNonce = (): string => randomBytes(24).toString('hex');

/**
 * Authenticates the clients of one SASL listener. A failure is audited, and its response is delayed by
 * `connection.failed.authentication.delay.ms`.
 */
export class SaslAuthenticator {
  readonly mechanisms: readonly string[];
  readonly #plainUsers: ReadonlyMap<string, string>;
  readonly #digestUsers: ReadonlyMap<string, string>;
  readonly #jwksTls: JwksTls;
  #checkToken: Promise<CheckToken> | undefined;

  /** Throws if a keystore or truststore for the JWKS endpoint cannot be loaded. */
  constructor(
    private readonly listener: ListenerSecurity,
    private readonly shared: Shared,
  ) {
    this.mechanisms = listener.keys().list('sasl.enabled.mechanisms');
    this.#plainUsers = jaasUsers(listener.keys('PLAIN').text('sasl.jaas.config'));
    this.#digestUsers = jaasUsers(listener.keys('DIGEST-MD5').text('sasl.jaas.config'));
    this.#jwksTls = this.#openJwksTls();
  }

  /** Longest lifetime of a SASL session; 0 or less for no limit. */
  sessionMs(mechanism: string): number {
    return this.listener.keys(mechanism).number('connections.max.reauth.ms');
  }

  /** Starts a SASL exchange with one of `mechanisms`. Call the returned function with each message from the client. */
  begin(mechanism: string, from: AuthenticatingClient): (message: string) => Promise<SaslStep> {
    const step = mechanism.startsWith('SCRAM')
      ? this.#scram(mechanism as ScramMechanism, from)
      : this.#singleStep(mechanism, from);
    return async (message) => this.#auditAndDelayFailure(await step(message), mechanism, from);
  }

  /**
   * Starts a DIGEST-MD5 exchange for a ZooKeeper client. The mechanism needs cleartext passwords, so only the users in
   * `sasl.jaas.config` can authenticate.
   */
  beginDigest(remoteAddress: string): (message: string) => Promise<SaslStep> {
    const step = digestServer({
      md5: (bytes) => hash('md5', bytes, 'buffer'),
      isSame: scramHashes('SCRAM-SHA-256').isSame,
      nonce: newNonce(),
      passwordOf: (user) => this.#digestUsers.get(user),
    });
    return (message) => this.#auditAndDelayFailure(step(message), 'DIGEST-MD5', { remoteAddress });
  }

  /**
   * Authenticates an HTTP or gRPC call by its `authorization` header. Accepts Bearer if OAUTHBEARER is enabled, and
   * Basic if any other mechanism is.
   */
  async authenticateHeader(header: string | undefined, from: AuthenticatingClient): Promise<SaslSuccess | SaslFailure> {
    const [, scheme = 'none', secret = ''] = /^(Basic|Bearer) +(\S+)$/i.exec(header ?? '') ?? [];
    const offered = [...new Set(this.mechanisms.map((each) => (each === 'OAUTHBEARER' ? 'Bearer' : 'Basic')))];
    const chosen = offered.find((each) => each.toLowerCase() === scheme.toLowerCase());
    if (chosen === undefined)
      return this.#auditAndDelayFailure(
        { rejection: `authentication required: send an authorization header with scheme ${offered.join(' or ')}` },
        scheme,
        from,
      );
    const plain = (): string => `\0${Buffer.from(secret, 'base64').toString().replace(':', '\0')}`;
    return this.#auditAndDelayFailure(
      await (chosen === 'Bearer' ? this.#token(secret) : this.#plain(plain(), from)),
      chosen,
      from,
    );
  }

  /** As in Kafka, only the JAAS options apply to the JWKS endpoint, and not the listener's own `ssl.*` keys. */
  #openJwksTls(): JwksTls {
    const keys = this.listener.keys('OAUTHBEARER');
    const options = jaasSslOptions(keys.text('sasl.jaas.config'));
    if (!this.mechanisms.includes('OAUTHBEARER') || options.size === 0) return () => ({});
    try {
      return this.shared.openKeyStores(options);
    } catch (cause) {
      throw new Error(`listener ${this.listener.name}: sasl.jaas.config: ${(cause as Error).message}`);
    }
  }

  #scram(mechanism: ScramMechanism, { image }: AuthenticatingClient) {
    return scramServer(scramHashes(mechanism), newNonce(), (user) =>
      this.shared.passwords.credential(image(), user, mechanism),
    );
  }

  #singleStep(mechanism: string, from: AuthenticatingClient) {
    return async (message: string): Promise<SaslStep> => {
      const outcome = await (mechanism === 'PLAIN' ? this.#plain(message, from) : this.#bearer(message));
      return 'rejection' in outcome ? outcome : { reply: '', proven: outcome };
    };
  }

  async #plain(message: string, { image, remoteAddress }: AuthenticatingClient): Promise<SaslSuccess | SaslFailure> {
    const sent = parsePlain(message);
    if ('rejection' in sent) return sent;
    return this.shared.passwords.check(image(), { ...sent, remoteAddress }, this.#plainUsers.get(sent.user));
  }

  async #bearer(message: string): Promise<SaslSuccess | SaslFailure> {
    const sent = parseBearer(message);
    if ('rejection' in sent) return sent;
    const outcome = await this.#token(sent.token);
    return 'user' in outcome && !['', outcome.user].includes(sent.actsAs)
      ? { rejection: AUTHORIZATION_ID_MISMATCH, claimed: outcome.user }
      : outcome;
  }

  async #token(token: string): Promise<SaslSuccess | SaslFailure> {
    this.#checkToken ??= createTokenCheck(this.listener.keys('OAUTHBEARER'), this.#jwksTls, this.shared.logger);
    return (await this.#checkToken)(token);
  }

  async #auditAndDelayFailure<Outcome extends SaslStep | SaslSuccess>(
    outcome: Outcome,
    mechanism: string,
    { remoteAddress }: Pick<AuthenticatingClient, 'remoteAddress'>,
  ): Promise<Outcome> {
    if (!('rejection' in outcome)) return outcome;
    const { name: listener, keys } = this.listener;
    this.shared.audit({
      event: 'login failed',
      listener,
      remoteAddress,
      mechanism,
      user: outcome.claimed,
      reason: outcome.rejection,
    });
    const delayMs = keys().number('connection.failed.authentication.delay.ms');
    return delayMs > 0 ? delay(delayMs, outcome) : outcome;
  }
}
