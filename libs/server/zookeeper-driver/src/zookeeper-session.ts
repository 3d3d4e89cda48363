import { MalformedInput } from '@milena/bytes';
import { endpointText, invariant, type Endpoint } from '@milena/model';
import {
  DeadlineTimer,
  type PacketConnection,
  type PacketConnector,
  type Platform,
  type Timer,
} from '@milena/platform';
import {
  callTo,
  ClientSession,
  sessionIdText,
  type ClientCredentials,
  type SessionEnd,
  type WatchEvent,
  type ZookeeperAddress,
  type ZookeeperCall,
  type ZookeeperResult,
} from '@milena/zookeeper';

/** Maximum backoff before reconnecting. The actual delay is random, so that clients do not reconnect all at once. */
const RECONNECT_PAUSE_MS = 500;
/** Maximum number of pending requests, queued or in flight. */
const REQUESTS_MAX = 10_000;
/** Default of ZooKeeper's `jute.maxbuffer`. */
const REQUEST_BYTES_MAX = 0xfffff;
/** Default of Kafka's `zookeeper.max.in.flight.requests`. */
const IN_FLIGHT_MAX = 10;

export interface ZookeeperSessionOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'logger'>;
  readonly connector: PacketConnector;
  /** The servers and chroot, parsed from Kafka's `zookeeper.connect`. */
  readonly address: ZookeeperAddress;
  /** Requested session timeout (Kafka's `zookeeper.session.timeout.ms`). The server may negotiate a different one. */
  readonly timeoutMs: number;
  /** How long requests wait for a connection (Kafka's `zookeeper.connection.timeout.ms`). Default: `timeoutMs`. */
  readonly connectionTimeoutMs?: number;
  /** Maximum number of requests in flight (Kafka's `zookeeper.max.in.flight.requests`). Default: 10. */
  readonly inFlightMax?: number;
  /** Maximum request size that the servers accept (their `jute.maxbuffer`). Default: 1 MiB minus one byte. */
  readonly requestBytesMax?: number;
  /** Credentials that the session authenticates with on each connection. */
  readonly credentials?: readonly ClientCredentials[];
  /** Called when a one-time watch fires, before any response that reflects the change. */
  readonly onWatchEvent: (event: WatchEvent) => void;
  /**
   * Called once, and never after `close`, when the session ends and its ephemeral znodes are lost. The caller must open
   * a new session to continue.
   */
  readonly onEnded: (reason: SessionEnd) => void;
}

/** Opens a ZooKeeper session. Calls may be submitted immediately; they wait for the first connection. */
export function openZookeeperSession(options: ZookeeperSessionOptions): ZookeeperSession {
  return new ZookeeperSession(options);
}

/** A ZooKeeper client session that reconnects automatically. */
export class ZookeeperSession {
  readonly #session: ClientSession;
  readonly #silence: DeadlineTimer;
  #attempts: number;
  #connection: PacketConnection | undefined;
  /** Timer for the next ping or, while disconnected, for the next connection attempt. */
  #timer: Timer | undefined;
  /** Whether no server has responded since the last lost connection or failed attempt. */
  #isCutOff = false;
  #onLeft: () => void = () => undefined;
  #left: Promise<void> | undefined;

  constructor(private readonly options: ZookeeperSessionOptions) {
    const { address, platform } = options;
    this.#session = new ClientSession({
      connectionTimeoutMs: options.timeoutMs,
      inFlightMax: IN_FLIGHT_MAX,
      requestsMax: REQUESTS_MAX,
      requestBytesMax: REQUEST_BYTES_MAX,
      credentials: [],
      ...options,
      chroot: address.chroot,
      onEnded: (reason) => this.#ended(reason),
    });
    this.#silence = new DeadlineTimer({
      clock: platform.clock,
      timers: platform.timers,
      nextMs: () => this.#session.contact.silentAtMs,
      onDue: () => this.#breakOffIfSilent(),
    });
    this.#attempts = platform.random.below(address.servers.length);
    this.#connect();
  }

  /** Session id, which is the `ephemeralOwner` of its ephemeral znodes. 0n before the first connection. */
  get id(): bigint {
    return this.#session.id;
  }

  /**
   * Submits a call; the promise never rejects. Requests are pipelined and run in submission order. On a lost
   * connection, reads are retried and writes fail with ConnectionLoss.
   */
  request<Response>(call: ZookeeperCall<Response>): Promise<ZookeeperResult<Response>> {
    return new Promise((resolve) => this.#session.submit(call, resolve));
  }

  /** Closes the session after all earlier calls. Resolves when its connection and timers are released. */
  async close(): Promise<void> {
    if (this.#session.phase === 'connected') {
      const ended = await this.request(callTo.closeSession());
      if (!ended.ok)
        this.options.platform.logger.debug('failed to close zookeeper session; it will expire', {
          error: ended.error,
        });
    }
    this.#session.end();
    await this.#leave();
  }

  #connect(): void {
    const { connector, address, platform } = this.options;
    const server = address.servers[this.#attempts % address.servers.length];
    invariant(server !== undefined, 'a zookeeper address must have at least one server', { chroot: address.chroot });
    this.#attempts += 1;
    this.#session.contact.connecting(platform.clock.monotonicMs());
    const connection = connector.connect(server, {
      onOpen: () => this.#session.connected((packet) => connection.send(packet)),
      onPacket: (packet) => this.#receive(packet),
      onClosed: (reason) => this.#disconnected(server, reason),
    });
    this.#connection = connection;
    this.#silence.schedule();
  }

  #receive(packet: Buffer): void {
    if (this.#isCutOff) this.options.platform.logger.info('connected to zookeeper');
    this.#isCutOff = false;
    try {
      this.#session.receive(packet);
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      return this.#breakOff(error.message);
    }
    if (this.#timer === undefined && this.#session.phase !== 'over') this.#pingLater();
  }

  #pingLater(): void {
    const { clock, timers } = this.options.platform;
    this.#timer = timers.after(this.#session.contact.pingIntervalMs, () => {
      this.#session.ping(clock.monotonicMs());
      this.#silence.schedule();
      this.#pingLater();
    });
  }

  #breakOffIfSilent(): void {
    const { silentAtMs } = this.#session.contact;
    if (silentAtMs !== undefined && silentAtMs <= this.options.platform.clock.monotonicMs()) this.#breakOff('silence');
  }

  #breakOff(reason: string): void {
    const { clock, logger } = this.options.platform;
    logger.info('closing unhealthy connection to zookeeper; reconnecting', { session: sessionIdText(this.id), reason });
    this.#session.disconnected(clock.monotonicMs());
    this.#connection?.close();
  }

  #disconnected(server: Endpoint, reason: string): void {
    const { clock, timers, random, logger } = this.options.platform;
    this.#connection = undefined;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#session.disconnected(clock.monotonicMs());
    if (this.#session.phase === 'over') return this.#onLeft();
    const fields = { server: endpointText(server), reason };
    if (this.#isCutOff) logger.debug('failed to reconnect to zookeeper; retrying', fields);
    else logger.warn('connection to zookeeper was lost or could not be established; retrying', fields);
    this.#isCutOff = true;
    this.#timer = timers.after(random.below(RECONNECT_PAUSE_MS), () => {
      this.#timer = undefined;
      this.#connect();
    });
  }

  #ended(reason: SessionEnd): void {
    this.options.platform.logger.warn(
      'zookeeper session ended: it expired or authentication failed, and its ephemeral znodes are lost',
      { session: sessionIdText(this.id), reason },
    );
    void this.#leave();
    this.options.onEnded(reason);
  }

  /** Releases the timers and the connection of a session that has ended. */
  #leave(): Promise<void> {
    this.#left ??= new Promise((resolve) => {
      this.#timer?.cancel();
      this.#silence.close();
      if (this.#connection === undefined) return resolve();
      this.#onLeft = resolve;
      this.#connection.close();
    });
    return this.#left;
  }
}
