import { createServer, type Server, type Socket } from 'node:net';
import {
  listenOn,
  type AdmittedConnection,
  type ConnectionAdmission,
  type SharedPort,
} from '@milena/connection-admission';
import { endpointText, type Endpoint } from '@milena/model';
import { RateLimitedWarning, type Counter, type Logger, type Meter } from '@milena/platform';
import type { Handshake, TlsConnection } from '@milena/tls';
import type { SharedResponseResources } from './response-writer';
import { DEFAULT_CONNECTION_LIMITS, type ConnectionLimits } from './connection-limits';
import { FrameBufferPool } from './frame-buffer-pool';
import type { FrameHandler, ConnectionInfo } from './kafka-connection';
import { ListenFailure } from './listen-failure';
import { SendScheduler } from './send-scheduler';
import { ServedConnection, type ServedConnectionOptions } from './served-connection';
import { attachReader, READ_BYTES } from './socket-reader';
import { PartialRequestTracker } from './partial-request-tracker';

/** Principal of a client that has presented no certificate. */
const ANONYMOUS = 'User:ANONYMOUS';
/** How long unused buffers stay in the pool. */
const TRIM_INTERVAL_MS = 3_000;

export interface KafkaListenerOptions {
  /** Listener name, e.g. `PLAINTEXT`. */
  readonly name: string;
  readonly host: string;
  /** Port to listen on; 0 selects a free port. */
  readonly port: number;
  readonly handle: FrameHandler;
  /** The TLS handshake. Without it, the listener uses plaintext. */
  readonly handshake: Handshake | undefined;
  /** Overrides of DEFAULT_CONNECTION_LIMITS. */
  readonly limits?: Partial<ConnectionLimits>;
  readonly admission: ConnectionAdmission;
  readonly logger: Logger;
  readonly meter: Meter;
}

/** A TCP listener for Kafka's protocol. */
export class KafkaListener {
  readonly #limits: ConnectionLimits;
  readonly #server: Server;
  readonly #buffers: FrameBufferPool;
  readonly #responses: SharedResponseResources = {
    buffers: new FrameBufferPool(),
    turns: new SendScheduler(() => performance.now()),
  };
  readonly #readBuffer = Buffer.allocUnsafeSlow(READ_BYTES);
  readonly #connections = new Set<ServedConnection>();
  readonly #starved = new Set<ServedConnection>();
  readonly #partialRequests: PartialRequestTracker<ServedConnection>;
  readonly #badRequestWarning: RateLimitedWarning;
  readonly #accepted: Counter;
  readonly #countTraffic: ServedConnectionOptions['onTraffic'];
  #nextConnectionId = 1;
  #isStopped = false;
  #sweep: NodeJS.Timeout | undefined;
  #trim: NodeJS.Timeout | undefined;
  #allClosed: (() => void) | undefined;

  /** Opens no socket; `start` does. */
  constructor(private readonly options: KafkaListenerOptions) {
    this.#limits = { ...DEFAULT_CONNECTION_LIMITS, ...options.limits };
    // Size the pool to the limit for partial requests; otherwise requests that never complete cause garbage
    // collections.
    this.#buffers = new FrameBufferPool(this.#limits.unfinishedBytesMax);
    this.#partialRequests = new PartialRequestTracker(this.#limits);
    this.#badRequestWarning = new RateLimitedWarning({
      logger: options.logger,
      monotonicMs: () => performance.now(),
      message: 'closing a connection after a failed request',
      linesMax: 1,
      intervalMs: 1_000,
    });
    this.#server = createServer({ pauseOnConnect: true, allowHalfOpen: true, noDelay: true, keepAlive: true });
    this.#server.on('connection', (socket) =>
      options.admission.admit(socket, options.handshake, (admitted, secured) => this.#serve(socket, secured, admitted)),
    );
    const { meter } = options;
    const labels = { listener: options.name };
    const name = (what: string) => `kafka_server_socket_server_metrics_${what}`;
    const received = meter.counter(name('incoming_byte_total'), 'Bytes read from clients.', labels);
    const sent = meter.counter(name('outgoing_byte_total'), 'Bytes written to clients.', labels);
    const zeroCopy = meter.counter('milena_zero_copy_bytes_total', 'Bytes sent to clients with sendfile.', labels);
    this.#accepted = meter.counter(name('connection_creation_total'), 'Client connections accepted.', labels);
    meter.gauge(name('connection_count'), 'Open client connections.', () => [
      { labels, value: this.#connections.size },
    ]);
    this.#countTraffic = (inBytes, outBytes, zeroCopyBytes) => {
      if (inBytes > 0) received.add(inBytes);
      if (outBytes > 0) sent.add(outBytes);
      if (zeroCopyBytes > 0) zeroCopy.add(zeroCopyBytes);
    };
  }

  /** Starts accepting connections and resolves to the bound endpoint. Rejects with ListenFailure. */
  async start(): Promise<Endpoint> {
    const { name, host, port } = this.options;
    const endpoint = await listenOn(this.#server, { host, port }).catch((cause: unknown) => {
      throw new ListenFailure(name, { host, port }, cause as NodeJS.ErrnoException);
    });
    this.#server.on('error', (error) =>
      this.options.logger.warn('failed to accept a connection; still listening', { error: error.message }),
    );
    this.#startTimers();
    this.options.logger.info('listening for kafka clients', { listener: name, endpoint: endpointText(endpoint) });
    return endpoint;
  }

  /** Alternative to `start`: opens no port, and serves the connections that the owner of a shared port passes on. */
  startShared(): Omit<SharedPort, 'hasTls'> {
    this.#startTimers();
    return {
      admission: this.options.admission,
      accept: (socket, secured, admitted) => {
        if (this.#isStopped || socket.destroyed) return void socket.destroy();
        socket.allowHalfOpen = true;
        this.#serve(socket.setKeepAlive(true), secured, admitted);
      },
    };
  }

  #startTimers(): void {
    this.#sweep = setInterval(() => this.#enforceTimeouts(), this.#sweepIntervalMs()).unref();
    this.#trim = setInterval(() => this.#trimBuffers(), TRIM_INTERVAL_MS).unref();
  }

  /** Immediately closes the connections that match the predicate. */
  closeConnections(isMeant: (connection: ConnectionInfo) => boolean): void {
    for (const connection of [...this.#connections]) if (isMeant(connection.info)) connection.destroy();
  }

  /** Stops accepting connections, waits up to `drainMs` for in-flight requests, then closes all connections. */
  async stop(drainMs: number): Promise<void> {
    this.#isStopped = true;
    this.#server.close();
    this.options.admission.closePending();
    for (const connection of [...this.#connections]) connection.drain();
    if (this.#connections.size > 0) await this.#awaitClosed(drainMs);
    clearInterval(this.#sweep);
    clearInterval(this.#trim);
  }

  async #awaitClosed(drainMs: number): Promise<void> {
    const closed = new Promise<void>((resolve) => (this.#allClosed = resolve));
    const cutOff = setTimeout(() => this.closeConnections(() => true), drainMs);
    await closed;
    clearTimeout(cutOff);
  }

  #serve(accepted: Socket, secured: TlsConnection | undefined, admitted: AdmittedConnection): void {
    const stream = secured?.socket ?? accepted;
    const info = {
      id: this.#nextConnectionId++,
      listenerName: this.options.name,
      remoteAddress: endpointText({ host: admitted.ip, port: stream.remotePort ?? 0 }),
      principal: secured?.principal ?? ANONYMOUS,
    };
    const connection = this.#connection(info, admitted);
    this.#connections.add(connection);
    this.#accepted.add(1);
    const { socket, buffered } = attachReader(
      stream,
      this.#readBuffer,
      (chunk, isFull) => connection.receive(chunk, isFull),
      () => connection.nextReadTarget(this.#readBuffer),
    );
    admitted.moveTo(socket);
    connection.attach(socket, () => this.#forget(connection));
    if (buffered !== undefined) connection.receive(buffered);
  }

  #connection(info: ConnectionInfo, admitted: AdmittedConnection): ServedConnection {
    return new ServedConnection({
      info,
      authenticate: () => admitted.authenticate('client'),
      handle: this.options.handle,
      limits: this.#limits,
      buffers: this.#buffers,
      unfinished: this.#partialRequests,
      responses: this.#responses,
      logger: this.options.logger,
      now: () => performance.now(),
      onTraffic: this.#countTraffic,
      onStarved: (starved) => this.#starved.add(starved),
      onReleased: () => this.#resumeStarved(),
      onBadRequest: (rejected, error) =>
        this.#badRequestWarning.log(() => ({
          ...rejected,
          error: error instanceof Error ? error.message : String(error),
        })),
    });
  }

  #forget(connection: ServedConnection): void {
    this.#connections.delete(connection);
    this.#starved.delete(connection);
    if (this.#connections.size === 0) this.#allClosed?.();
  }

  /** Resumes reading on the connections that were waiting for memory. */
  #resumeStarved(): void {
    if (this.#starved.size === 0) return;
    if (this.#buffers.lentBytes - this.#partialRequests.heldBytes > this.#limits.heldBytesMax) return;
    const starved = [...this.#starved];
    this.#starved.clear();
    for (const connection of starved) connection.reconsider();
  }

  #trimBuffers(): void {
    this.#buffers.trim();
    this.#responses.buffers.trim();
  }

  #enforceTimeouts(): void {
    for (const connection of [...this.#connections]) connection.enforceTimeouts();
    for (const connection of this.#partialRequests.stalled(performance.now())) {
      connection.closeWithReason('partial request stalled while request memory is exhausted');
    }
    this.#partialRequests.resumeWaiting();
  }

  /** The interval of timeout checks: a quarter of the shortest timeout, but between 5 ms and 5 s. */
  #sweepIntervalMs(): number {
    const { idleTimeoutMs, firstByteTimeoutMs, frameTimeoutMs, frameStallTimeoutMs, responseStallTimeoutMs } =
      this.#limits;
    const timeouts = [idleTimeoutMs, firstByteTimeoutMs, frameTimeoutMs, frameStallTimeoutMs, responseStallTimeoutMs];
    const shortest = Math.min(...timeouts);
    return Math.min(5_000, Math.max(5, shortest / 4));
  }
}
