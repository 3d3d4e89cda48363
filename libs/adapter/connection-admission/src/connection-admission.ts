import type { Socket } from 'node:net';
import { KeyCounts, TokenBucket, type TokenRate } from '@milena/model';
import type { Counter, Logger, Meter } from '@milena/platform';
import type { Handshake, TlsConnection } from '@milena/tls';
import type { AdmissionLimits } from './admission-limits';

/**
 * Unauthenticated connections that a shared port accepts even when clients have reached a limit: any may be a service.
 */
const SHARED_PORT_RESERVE = 100;
/** Maximum number of authenticated connections from services. The limits for clients do not apply to them. */
const SERVICES_MAX = 10_000;
/**
 * One second's worth of connections is accepted immediately, later ones are delayed. The tokens are milliseconds, so
 * that lowering the creation rate during a flood does not prolong the debt.
 */
const CREATION_TIME: TokenRate = { perSecond: 1_000, burstMs: 1_000 };
/** A connection that the creation rate would delay for longer than this is rejected. */
const RATE_WAIT_MS_MAX = 10_000;

const REASONS = ['max_connections', 'max_connections_per_ip', 'creation_rate', 'ip_quota', 'evicted'] as const;
type Reason = (typeof REASONS)[number];
type CountLimit = Extract<Reason, 'max_connections' | 'max_connections_per_ip'>;

export interface ConnectionAdmissionOptions {
  /** Name of the listener, for the metric and the log. */
  readonly listener: string;
  readonly limits: AdmissionLimits;
  /** True if services and clients share the port. */
  readonly isShared?: boolean;
  /** The `connection_creation_rate` quota: 0 admits a connection, any other value holds it that long and then closes it. */
  readonly ipThrottleMs: (ip: string) => number;
  readonly logger: Logger;
  readonly meter: Meter;
}

/** A connection that counts against the limits until its socket closes. */
export interface AdmittedConnection {
  /** The remote IP address; an IPv4 address is never in IPv6 form. */
  readonly ip: string;
  /**
   * Marks the connection as authenticated, which protects it from eviction. Returns false, with the connection closed,
   * if it was already evicted or its kind has reached a limit. After one success, every call returns true.
   */
  authenticate(kind: 'client' | 'service'): boolean;
  /** Reports that another socket object now owns the connection's handle. */
  moveTo(socket: Socket): void;
}

interface Connection {
  readonly ip: string;
  socket: Socket;
  kind: 'unauthenticated' | 'client' | 'service';
  isOpen: boolean;
  timer?: NodeJS.Timeout;
}

/**
 * Enforces the connection limits of one listener. At a limit, a new connection evicts the oldest unauthenticated
 * connection, and is rejected only if there is none. A flood of unauthenticated connections therefore evicts only its
 * own connections, even if it comes from the address of a broker.
 */
export class ConnectionAdmission {
  /** The limits may be replaced while the listener runs; open connections are not closed. */
  limits: AdmissionLimits;
  readonly #rejected: ReadonlyMap<Reason, Counter>;
  readonly #counts = { unauthenticated: 0, client: 0, service: 0 };
  readonly #clientsByIp = new KeyCounts<string>();
  /** Unauthenticated connections by IP address, oldest first. A set is never empty. */
  readonly #unauthenticatedByIp = new Map<string, Set<Connection>>();
  /** Connections that wait for a rate limit or for their TLS handshake. */
  readonly #pending = new Set<Connection>();
  readonly #creationTime = new TokenBucket();

  constructor(private readonly options: ConnectionAdmissionOptions) {
    const { listener, limits, meter } = options;
    this.limits = limits;
    const help = 'Connections closed by a connection limit.';
    const counter = (reason: Reason) => meter.counter('milena_connections_rejected_total', help, { listener, reason });
    this.#rejected = new Map(REASONS.map((reason) => [reason, counter(reason)]));
  }

  get openCount(): number {
    return this.#counts.unauthenticated + this.#counts.client + this.#counts.service;
  }

  /**
   * Applies the limits to a new socket, then the handshake if there is one. Calls `serve`, or closes the socket.
   * Returns the limit on open connections that has rejected the socket at once, if any.
   */
  admit(
    socket: Socket,
    handshake: Handshake | undefined,
    serve: (admitted: AdmittedConnection, secured: TlsConnection | undefined) => void,
  ): CountLimit | undefined {
    const ip = socket.on('error', () => undefined).remoteAddress?.replace(/^::ffff:/, '');
    if (ip === undefined) return void socket.destroy();
    const exceeded = this.#evictIfFull(ip);
    if (exceeded !== undefined) {
      this.#reject({ ip, socket }, exceeded);
      return exceeded;
    }
    const connection: Connection = { ip, socket, kind: 'unauthenticated', isOpen: true };
    const admitted = this.#track(connection);
    const finish = (secured?: TlsConnection): void => {
      this.#pending.delete(connection);
      if (!socket.destroyed) serve(admitted, secured);
    };
    this.#pending.add(connection);
    this.#throttle(connection, () => {
      if (handshake === undefined) finish();
      else void handshake(socket).then((secured) => secured && finish(secured));
    });
    return undefined;
  }

  /** Closes the connections that `admit` has not passed to `serve` yet. A listener calls it when it stops. */
  closePending(): void {
    for (const { socket } of this.#pending) socket.destroy();
  }

  /**
   * Evicts a connection if that is needed to admit a new one from `ip`. Returns the limit that rejects the new one, if
   * any.
   */
  #evictIfFull(ip: string): CountLimit | undefined {
    const reserve = this.options.isShared === true ? SHARED_PORT_RESERVE : 0;
    const perIpMax = this.limits.connectionsPerIpMax(ip);
    if (perIpMax === 0) return 'max_connections_per_ip';
    const fromIp = this.#unauthenticatedByIp.get(ip) ?? new Set<Connection>();
    if (fromIp.size >= Math.max(reserve, perIpMax - this.#clientsByIp.of(ip)))
      return this.#evictOldest(fromIp) ? undefined : 'max_connections_per_ip';
    if (this.#counts.unauthenticated < Math.max(reserve, this.limits.connectionsMax - this.#counts.client))
      return undefined;
    let largest = fromIp;
    for (const each of this.#unauthenticatedByIp.values()) if (each.size > largest.size) largest = each;
    return this.#evictOldest(largest) ? undefined : 'max_connections';
  }

  #evictOldest([oldest]: Iterable<Connection>): boolean {
    if (oldest !== undefined) this.#close(oldest, 'evicted');
    return oldest !== undefined;
  }

  /** Calls `proceed` when the rates allow it. As in Kafka, a client above its quota is held, because it would reconnect at once. */
  #throttle(connection: Connection, proceed: () => void): void {
    const heldMs = this.options.ipThrottleMs(connection.ip);
    if (heldMs > 0) {
      connection.timer = setTimeout(() => this.#close(connection, 'ip_quota'), heldMs);
      return;
    }
    const nowMs = performance.now();
    const costMs = 1000 / this.limits.creationRateMax;
    const waitMs = costMs - this.#creationTime.balance(CREATION_TIME, nowMs);
    if (waitMs > RATE_WAIT_MS_MAX) return this.#close(connection, 'creation_rate');
    this.#creationTime.take(CREATION_TIME, costMs, nowMs);
    if (waitMs > 0) connection.timer = setTimeout(proceed, waitMs);
    else proceed();
  }

  #track(connection: Connection): AdmittedConnection {
    const { ip } = connection;
    const release = (): void => this.#release(connection);
    this.#count(connection, 1);
    connection.socket.once('close', release);
    return {
      ip,
      authenticate: (kind) => connection.kind !== 'unauthenticated' || this.#authenticate(connection, kind),
      moveTo: (socket) => {
        connection.socket.off('close', release);
        connection.socket = socket.once('close', release);
      },
    };
  }

  #authenticate(connection: Connection, kind: 'client' | 'service'): boolean {
    const { ip } = connection;
    if (this.#counts[kind] >= (kind === 'client' ? this.limits.connectionsMax : SERVICES_MAX))
      this.#close(connection, 'max_connections');
    else if (kind === 'client' && this.#clientsByIp.of(ip) >= this.limits.connectionsPerIpMax(ip))
      this.#close(connection, 'max_connections_per_ip');
    if (!connection.isOpen) return false;
    this.#count(connection, -1);
    connection.kind = kind;
    this.#count(connection, 1);
    return true;
  }

  #close(connection: Connection, reason: Reason): void {
    if (connection.isOpen) this.#reject(connection, reason);
    this.#release(connection);
  }

  #reject({ ip, socket }: Pick<Connection, 'ip' | 'socket'>, reason: Reason): void {
    this.#rejected.get(reason)?.add(1);
    this.options.logger.debug('rejected or closed a connection because of a connection limit or quota', {
      listener: this.options.listener,
      ip,
      reason,
    });
    socket.destroy();
  }

  #release(connection: Connection): void {
    if (!connection.isOpen) return;
    connection.isOpen = false;
    clearTimeout(connection.timer);
    this.#pending.delete(connection);
    this.#count(connection, -1);
  }

  #count(connection: Connection, change: 1 | -1): void {
    const { ip, kind } = connection;
    this.#counts[kind] += change;
    if (kind === 'client') this.#clientsByIp[change > 0 ? 'add' : 'remove'](ip);
    if (kind !== 'unauthenticated') return;
    const fromIp = this.#unauthenticatedByIp.get(ip) ?? new Set<Connection>();
    if (change > 0) this.#unauthenticatedByIp.set(ip, fromIp.add(connection));
    else if (fromIp.delete(connection) && fromIp.size === 0) this.#unauthenticatedByIp.delete(ip);
  }
}
