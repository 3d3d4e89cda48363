import { apiVersions, saslAuthenticate, saslHandshake } from '@milena/kafka-protocol';
import { failure, success, type ErrorName, type Result } from '@milena/model';
import type { SaslSuccess } from '@milena/security';
import type { BrokerContext } from '../broker-context';
import type { ClientConnection } from '../client-connection';
import type { ApiPorts, ListenerAuthenticator } from '../api-ports';
import { CloseConnection } from '../close-connection';

const UNAUTHENTICATED_APIS: readonly number[] = [apiVersions.key, saslHandshake.key, saslAuthenticate.key];

/**
 * The SASL state of one connection: its authenticated principal and when the session expires (KIP-152, KIP-368). Any
 * authentication failure closes the connection.
 */
export class SaslSession {
  #mechanism = '';
  #exchange: ReturnType<ListenerAuthenticator['begin']> | undefined;
  #isBare = false;
  #authenticated: ClientConnection | undefined;
  #endsAtMs = Infinity;
  #hasFailed = false;

  constructor(
    readonly logins: ListenerAuthenticator,
    private readonly connection: ClientConnection,
    private readonly broker: Pick<BrokerContext, 'platform' | 'image'>,
  ) {}

  /** Whether the next frame is a raw SASL token without a request header, as after SaslHandshake version 0. */
  get expectsBareMessage(): boolean {
    return this.#isBare && this.#exchange !== undefined;
  }

  /** Whether the connection has never authenticated successfully. */
  get isUnauthenticated(): boolean {
    return this.#authenticated === undefined;
  }

  /**
   * The connection with its authenticated principal. Throws `CloseConnection` if the API is not allowed in the current
   * SASL state.
   */
  connectionFor(apiKey: number): ClientConnection {
    if (this.#hasFailed) throw new CloseConnection('SASL authentication has failed');
    if (UNAUTHENTICATED_APIS.includes(apiKey)) return this.#authenticated ?? this.connection;
    if (this.#authenticated === undefined || this.#exchange !== undefined)
      throw new CloseConnection('this listener requires SASL authentication first');
    if (this.broker.platform.clock.monotonicMs() > this.#endsAtMs)
      throw new CloseConnection('the SASL session has expired');
    return this.#authenticated;
  }

  /** Fails the authentication if one is in progress, during which a client may send only SaslAuthenticate. */
  requireNoExchange(): Result<void> {
    if (this.#exchange === undefined) return success(undefined);
    return this.#fail('ILLEGAL_SASL_STATE', 'SASL authentication is already in progress');
  }

  handshake(mechanism: string, version: number): Result<void> {
    const allowed = this.requireNoExchange();
    if (!allowed.ok) return allowed;
    if (!this.logins.mechanisms.includes(mechanism))
      return this.#fail('UNSUPPORTED_SASL_MECHANISM', 'the SASL mechanism is not enabled');
    this.#mechanism = mechanism;
    this.#isBare = version === 0;
    this.#exchange = this.logins.begin(mechanism, { ...this.connection, image: () => this.broker.image() });
    return success(undefined);
  }

  /**
   * Processes one SASL message and returns the reply. The final step also returns the session lifetime; 0 means
   * unlimited.
   */
  async step(message: Buffer): Promise<Result<{ readonly authBytes: Buffer; readonly sessionLifetimeMs: number }>> {
    if (this.#exchange === undefined)
      return this.#fail('ILLEGAL_SASL_STATE', 'SaslHandshake must precede SaslAuthenticate');
    const step = await this.#exchange(message.toString());
    // When overloaded, close the connection: clients retry after a disconnect, but treat an authentication failure as
    // fatal.
    if ('rejection' in step && step.isBusy) throw new CloseConnection(step.rejection);
    if ('rejection' in step)
      return this.#fail('SASL_AUTHENTICATION_FAILED', `Authentication failed: ${step.rejection}`);
    const lifetime = step.proven === undefined ? success(0) : this.#completeAuthentication(step.proven);
    return lifetime.ok ? success({ authBytes: Buffer.from(step.reply), sessionLifetimeMs: lifetime.value }) : lifetime;
  }

  #completeAuthentication({ user, expiresAtMs = Infinity }: SaslSuccess): Result<number> {
    const principal = `User:${user}`;
    if ((this.#authenticated?.principal ?? principal) !== principal)
      return this.#fail(
        'SASL_AUTHENTICATION_FAILED',
        'Authentication failed: cannot change the principal during re-authentication',
      );
    const { clock } = this.broker.platform;
    const sessionMs = this.logins.sessionMs(this.#mechanism);
    const lifetimeMs = Math.min(
      sessionMs > 0 ? sessionMs : Infinity,
      Math.max(1, Math.floor(expiresAtMs - clock.wallMs())),
    );
    this.#endsAtMs = clock.monotonicMs() + lifetimeMs;
    this.#authenticated ??= { ...this.connection, principal };
    this.#exchange = undefined;
    this.connection.markAuthenticated(principal);
    return success(lifetimeMs < Infinity ? lifetimeMs : 0);
  }

  #fail(code: Exclude<ErrorName, 'NONE'>, message: string): Result<never> {
    this.#hasFailed = true;
    this.#exchange = undefined;
    this.connection.closeAfterResponse();
    return failure(code, message);
  }
}

/** Creates a function that returns the `SaslSession` of a connection, or undefined on a listener without SASL. */
export function createSaslSessions(broker: Pick<BrokerContext, 'platform' | 'image'>, ports: ApiPorts) {
  const byListener = new Map<string, ListenerAuthenticator | undefined>();
  const sessions = new WeakMap<ClientConnection, SaslSession>();
  return (connection: ClientConnection): SaslSession | undefined => {
    const { listenerName } = connection;
    if (!byListener.has(listenerName)) byListener.set(listenerName, ports.logins(listenerName));
    const logins = byListener.get(listenerName);
    if (logins === undefined) return undefined;
    if (!sessions.has(connection)) sessions.set(connection, new SaslSession(logins, connection, broker));
    return sessions.get(connection);
  };
}
