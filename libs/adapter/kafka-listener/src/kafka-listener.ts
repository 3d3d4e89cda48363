import { createServer, type Server, type Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import { endpointText, KeyCounts, type Endpoint } from '@milena/model';
import type { Counter, Logger, Meter } from '@milena/platform';
import { listenOn, noHandshake, paced, type Handshake, type Secured } from '@milena/tls';
import type { AnswerSharing } from './answer-output';
import { blockList } from './block-list';
import { DEFAULT_CONNECTION_LIMITS, type ConnectionCounts, type ConnectionLimits } from './connection-limits';
import { FrameBuffers } from './frame-buffers';
import type { FrameHandler, ConnectionInfo } from './kafka-connection';
import { ListenFailure } from './listen-failure';
import { PendingConnections } from './pending-connections';
import { RefusalLog } from './refusal-log';
import { SendTurns } from './send-turns';
import { ServedConnection } from './served-connection';
import { attachReader, READ_BYTES } from './socket-reader';
import { UnfinishedRequests } from './unfinished-requests';

/** Who a client is that has shown no certificate. */
const ANONYMOUS = 'User:ANONYMOUS';
/** How long buffers are kept that nobody needs. */
const TRIM_INTERVAL_MS = 3_000;
/** Connections that wait to be turned away; more are refused at once. */
const TURNED_AWAY_MAX = 1_000;

/** An address of IPv4 as such, also when a socket of IPv6 has taken it. */
const unmapped = (address: string): string => address.replace(/^::ffff:/, '');

/** What a listener is made of. */
export interface KafkaListenerOptions {
  /** Kafka's name of the listener, e.g. `PLAINTEXT`. */
  readonly name: string;
  readonly host: string;
  /** 0 asks the system for a free one. */
  readonly port: number;
  readonly handle: FrameHandler;
  /** Plain text when left out, which is `paced` all the same where clients log in. */
  readonly handshake?: Handshake | undefined;
  /** What differs from DEFAULT_CONNECTION_LIMITS. */
  readonly limits?: Partial<ConnectionLimits>;
  /**
   * Asked for every connection: 0 to serve it, else how long it stays open unserved. An address that connects too often is slowed
   * down by that, where one that is refused at once would only come again.
   */
  readonly turnAwayAfterMs?: (address: string) => number;
  readonly logger: Logger;
  readonly meter: Meter;
}

/** How the server that owns a port passes connections to a Kafka listener (decision 59). */
export interface SharedPort {
  /** Counts a new connection until it closes, or until the returned function reports that its protocol is known. */
  track(socket: Socket): () => void;
  /** Takes over a paused connection whose first bytes are in the socket's read buffer. `secured` is its TLS handshake, if any. */
  accept(socket: Socket, secured: Secured | undefined): void;
}

/** A TCP listener for Kafka's protocol. */
export interface KafkaListener {
  /** Starts accepting; the endpoint with the real port. Rejects with ListenFailure. */
  start(): Promise<Endpoint>;
  /** Instead of `start`: opens no port, and serves the connections that the owner of the port passes on. */
  startShared(): SharedPort;
  /** Other bounds on the number of connections; those that are open stay. */
  limitConnections(limits: ConnectionCounts): void;
  /** Breaks connections at once. */
  closeConnections(isMeant: (connection: ConnectionInfo) => boolean): void;
  /** Accepts nothing more, finishes requests under way for at most `drainMs`, then closes all connections. */
  stop(drainMs: number): Promise<void>;
}

/** Makes a listener; nothing is opened before `start`. */
export function createKafkaListener(options: KafkaListenerOptions): KafkaListener {
  return new Listener(options);
}

class Listener implements KafkaListener {
  readonly #options: KafkaListenerOptions;
  #limits: ConnectionLimits;
  readonly #handshake: Handshake | undefined;
  readonly #server: Server;
  readonly #buffers: FrameBuffers;
  readonly #answers: AnswerSharing = { buffers: new FrameBuffers(), turns: new SendTurns(() => performance.now()) };
  readonly #readBuffer = Buffer.allocUnsafeSlow(READ_BYTES);
  readonly #connections = new Set<ServedConnection>();
  readonly #perAddress = new KeyCounts<string>();
  readonly #starved = new Set<ServedConnection>();
  readonly #turnedAway = new Set<Socket>();
  readonly #shaking = new Set<Socket>();
  readonly #pending = new PendingConnections();
  readonly #unfinished: UnfinishedRequests<ServedConnection>;
  readonly #refusals: RefusalLog;
  readonly #accepted: Counter;
  readonly #countTraffic: (inBytes: number, outBytes: number) => void;
  #nextConnectionId = 1;
  #isStopped = false;
  #sweep: NodeJS.Timeout | undefined;
  #trim: NodeJS.Timeout | undefined;
  #allClosed: (() => void) | undefined;

  constructor(options: KafkaListenerOptions) {
    this.#options = options;
    this.#limits = { ...DEFAULT_CONNECTION_LIMITS, ...options.limits };
    this.#handshake = options.handshake ?? (this.#limits.beforeLogin && paced(noHandshake));
    // As much as those requests may hold that never end: memory that comes and goes with each of them costs a collection.
    this.#buffers = new FrameBuffers(this.#limits.unfinishedBytesMax);
    this.#unfinished = new UnfinishedRequests(this.#limits);
    this.#refusals = new RefusalLog(options.logger, () => performance.now());
    this.#server = createServer({
      pauseOnConnect: true,
      allowHalfOpen: true,
      noDelay: true,
      keepAlive: true,
      blockList: blockList((address) => this.#refuses(unmapped(address))),
    });
    this.#server.on('connection', (socket) => this.#accept(socket));
    const { meter } = options;
    const labels = { listener: options.name };
    const name = (what: string) => `kafka_server_socket_server_metrics_${what}`;
    const received = meter.counter(name('incoming_byte_total'), 'Bytes read from clients.', labels);
    const sent = meter.counter(name('outgoing_byte_total'), 'Bytes written to clients.', labels);
    this.#accepted = meter.counter(name('connection_creation_total'), 'Client connections accepted.', labels);
    meter.gauge(name('connection_count'), 'Open client connections.', () => [
      { labels, value: this.#connections.size },
    ]);
    this.#countTraffic = (inBytes, outBytes) => {
      if (inBytes > 0) received.add(inBytes);
      if (outBytes > 0) sent.add(outBytes);
    };
  }

  async start(): Promise<Endpoint> {
    const { name, host, port } = this.#options;
    const endpoint = await listenOn(this.#server, { host, port }).catch((cause: unknown) => {
      throw new ListenFailure(name, { host, port }, cause as NodeJS.ErrnoException);
    });
    this.#server.on('error', (error) =>
      this.#options.logger.warn('accepting a connection failed', { error: error.message }),
    );
    this.#startTimers();
    this.#options.logger.info('listening for kafka clients', { listener: name, endpoint: endpointText(endpoint) });
    return endpoint;
  }

  startShared(): SharedPort {
    this.#startTimers();
    return {
      track: (socket) => {
        this.#pending.add(socket, unmapped(socket.remoteAddress ?? ''), this.#limits);
        return () => this.#pending.remove(socket);
      },
      accept: (socket, secured) => {
        if (this.#isStopped || socket.destroyed) return void socket.destroy();
        socket.allowHalfOpen = true;
        this.#accept(socket.setKeepAlive(true), secured);
      },
    };
  }

  #startTimers(): void {
    this.#sweep = setInterval(() => this.#enforceTimeouts(), this.#sweepIntervalMs()).unref();
    this.#trim = setInterval(() => this.#trimBuffers(), TRIM_INTERVAL_MS).unref();
  }

  limitConnections({ connectionsMax, connectionsPerAddressMax }: ConnectionCounts): void {
    this.#limits = { ...this.#limits, connectionsMax, connectionsPerAddressMax };
  }

  closeConnections(isMeant: (connection: ConnectionInfo) => boolean): void {
    for (const connection of [...this.#connections]) if (isMeant(connection.info)) connection.destroy();
  }

  async stop(drainMs: number): Promise<void> {
    this.#isStopped = true;
    this.#server.close();
    for (const socket of [...this.#turnedAway, ...this.#shaking]) socket.destroy();
    for (const connection of [...this.#connections]) connection.drain();
    if (this.#connections.size > 0) await this.#closedOrCutOff(drainMs);
    clearInterval(this.#sweep);
    clearInterval(this.#trim);
  }

  async #closedOrCutOff(drainMs: number): Promise<void> {
    const closed = new Promise<void>((resolve) => (this.#allClosed = resolve));
    const cutOff = setTimeout(() => this.closeConnections(() => true), drainMs);
    await closed;
    clearTimeout(cutOff);
  }

  #accept(accepted: Socket, secured?: Secured): void {
    const address = accepted.remoteAddress && unmapped(accepted.remoteAddress);
    if (address === undefined || this.#refuses(address)) return void accepted.destroy();
    const waitMs = this.#options.turnAwayAfterMs?.(address) ?? 0;
    if (waitMs > 0) return this.#turnAway(accepted, waitMs);
    this.#perAddress.add(address);
    if (secured !== undefined || this.#handshake === undefined) this.#serve(secured ?? { socket: accepted }, address);
    else void this.#secure(accepted, address, this.#handshake);
  }

  async #secure(accepted: Socket, address: string, handshake: Handshake): Promise<void> {
    this.#shaking.add(accepted);
    const secured = await handshake(accepted, { isLoginAhead: this.#limits.beforeLogin !== undefined });
    this.#shaking.delete(accepted);
    if (secured === undefined) return this.#perAddress.remove(address);
    this.#serve(secured, address);
  }

  #serve(
    { socket: accepted, principal = ANONYMOUS, onLogin }: Partial<Secured> & Pick<Secured, 'socket'>,
    address: string,
  ): void {
    const info = {
      id: this.#nextConnectionId++,
      listenerName: this.#options.name,
      remoteAddress: endpointText({ host: address, port: accepted.remotePort ?? 0 }),
      principal,
    };
    const connection = this.#connection(info, onLogin);
    this.#connections.add(connection);
    this.#accepted.add(1);
    const { socket, buffered } = attachReader(accepted, this.#readBuffer, (chunk) => connection.receive(chunk));
    connection.attach(socket, () => this.#forget(connection, address));
    if (buffered !== undefined) connection.receive(buffered);
  }

  #turnAway(socket: Socket, afterMs: number): void {
    if (this.#turnedAway.size >= TURNED_AWAY_MAX) return void socket.destroy();
    this.#turnedAway.add(socket);
    const close = setTimeout(() => socket.destroy(), afterMs);
    // What it sends is not read, and that it broke does not matter.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      clearTimeout(close);
      this.#turnedAway.delete(socket);
    });
  }

  #connection(info: ConnectionInfo, onLogin: Secured['onLogin']): ServedConnection {
    return new ServedConnection({
      info,
      onLogin,
      handle: this.#options.handle,
      limits: this.#limits,
      buffers: this.#buffers,
      unfinished: this.#unfinished,
      answers: this.#answers,
      logger: this.#options.logger,
      now: () => performance.now(),
      onTraffic: this.#countTraffic,
      onStarved: (starved) => this.#starved.add(starved),
      onReleased: () => this.#relieve(),
      onRefused: (refused, error) => this.#refusals.refused(refused, error),
    });
  }

  #refuses(address: string): boolean {
    const reason = this.#refusal(address);
    if (reason !== undefined) this.#options.logger.debug('refused a connection', { address, reason });
    return reason !== undefined;
  }

  #refusal(address: string): string | undefined {
    const count = this.#connections.size + this.#shaking.size + this.#pending.size;
    if (count >= this.#limits.connectionsMax) return 'too many connections';
    const fromAddress = this.#perAddress.of(address) + this.#pending.countOf(address);
    return fromAddress >= this.#limits.connectionsPerAddressMax ? 'too many connections from this address' : undefined;
  }

  #forget(connection: ServedConnection, address: string): void {
    this.#connections.delete(connection);
    this.#starved.delete(connection);
    this.#perAddress.remove(address);
    if (this.#connections.size === 0) this.#allClosed?.();
  }

  /** Lets connections read on that waited for memory. */
  #relieve(): void {
    if (this.#starved.size === 0) return;
    if (this.#buffers.lentBytes - this.#unfinished.heldBytes > this.#limits.heldBytesMax) return;
    const starved = [...this.#starved];
    this.#starved.clear();
    for (const connection of starved) connection.reconsider();
  }

  #trimBuffers(): void {
    this.#buffers.trim();
    this.#answers.buffers.trim();
  }

  #enforceTimeouts(): void {
    for (const connection of [...this.#connections]) connection.enforceTimeouts();
    for (const connection of this.#unfinished.stalled(performance.now())) {
      connection.cutOff('request stalled while others wait for memory');
    }
    this.#unfinished.readOn();
  }

  /** Often enough that no time limit is overrun by more than a quarter, and not oftener than a loop can bear. */
  #sweepIntervalMs(): number {
    const { idleTimeoutMs, firstByteTimeoutMs, frameTimeoutMs, frameStallTimeoutMs, responseStallTimeoutMs } =
      this.#limits;
    const timeouts = [idleTimeoutMs, firstByteTimeoutMs, frameTimeoutMs, frameStallTimeoutMs, responseStallTimeoutMs];
    const shortest = Math.min(...timeouts);
    return Math.min(5_000, Math.max(5, shortest / 4));
  }
}
