import { createServer, type Server, type Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import { listenOn, type AdmittedConnection, type ConnectionAdmission } from '@milena/connection-admission';
import { endpointText, type Endpoint } from '@milena/model';
import type { Counter, Logger, Meter } from '@milena/platform';
import type { Handshake } from '@milena/tls';
import { AcceptedConnection } from './accepted-connection';
import { DEFAULT_LISTENER_LIMITS, type ListenerLimits } from './listener-limits';
import type { ZookeeperHandler } from './zookeeper-handler';

export interface ZookeeperListenerOptions {
  readonly host: string;
  /** Port to bind; 0 selects a free port. */
  readonly port: number;
  readonly handler: ZookeeperHandler;
  /** TLS handshake for new connections. Without it, the listener is plaintext. */
  readonly handshake: Handshake | undefined;
  /** Overrides of `DEFAULT_LISTENER_LIMITS`. */
  readonly limits?: Partial<ListenerLimits>;
  /** Admission control, shared by all listeners of a server so that connection limits apply across them. */
  readonly admission: ConnectionAdmission;
  /** If true, a connection counts as authenticated only after SASL; otherwise after its first packet. */
  readonly requiresSasl?: boolean;
  readonly logger: Logger;
  readonly meter: Meter;
}

/** A TCP listener for ZooKeeper's protocol. */
export class ZookeeperListener {
  readonly #limits: ListenerLimits;
  readonly #server: Server;
  readonly #connections = new Set<AcceptedConnection>();
  readonly #received: Counter;
  readonly #sent: Counter;
  #sweep: NodeJS.Timeout | undefined;

  /** Opens no socket; `start` does. */
  constructor(private readonly options: ZookeeperListenerOptions) {
    this.#limits = { ...DEFAULT_LISTENER_LIMITS, ...options.limits };
    this.#server = createServer({ allowHalfOpen: true, noDelay: true, keepAlive: true });
    this.#server.on('connection', (socket) => this.#admit(socket));
    const { meter } = options;
    this.#received = meter.counter('zookeeper_server_received_bytes_total', 'Bytes read from ZooKeeper clients.');
    this.#sent = meter.counter('zookeeper_server_sent_bytes_total', 'Bytes written to ZooKeeper clients.');
  }

  /** Starts listening and returns the bound endpoint. Rejects with the system error, such as EADDRINUSE. */
  async start(): Promise<Endpoint> {
    const { host, port, logger } = this.options;
    const endpoint = await listenOn(this.#server, { host, port });
    this.#server.on('error', (error) =>
      logger.warn('failed to accept connection; still listening', { error: error.message }),
    );
    this.#sweep = setInterval(() => this.#enforceTimeouts(), this.#sweepIntervalMs()).unref();
    logger.info('listening for zookeeper clients', { endpoint: endpointText(endpoint) });
    return endpoint;
  }

  /** Stops accepting, closes all connections gracefully, and destroys those still open after `lingerMs`. */
  async stop(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.options.admission.closePending();
    for (const connection of [...this.#connections]) connection.close();
    const cutOff = setTimeout(() => {
      for (const connection of [...this.#connections]) connection.destroy();
    }, this.#limits.lingerMs);
    await closed;
    clearTimeout(cutOff);
    clearInterval(this.#sweep);
  }

  #admit(socket: Socket): void {
    const { admission, handshake, handler } = this.options;
    const ip = socket.remoteAddress ?? '';
    const exceeded = admission.admit(socket, handshake, (admitted, secured) =>
      this.#serve(secured?.socket ?? socket, admitted, secured?.principal),
    );
    if (exceeded !== undefined)
      handler.limitExceeded(exceeded === 'max_connections' ? 'connections' : 'connectionsPerIp', ip);
  }

  #serve(socket: Socket, admitted: AdmittedConnection, principal: string | undefined): void {
    const connection = new AcceptedConnection(socket, {
      remoteAddress: endpointText({ host: admitted.ip, port: socket.remotePort ?? 0 }),
      principal,
      admitted,
      requiresSasl: this.options.requiresSasl ?? false,
      handler: this.options.handler,
      limits: this.#limits,
      logger: this.options.logger,
      now: () => performance.now(),
      onTraffic: (inBytes, outBytes) => {
        if (inBytes > 0) this.#received.add(inBytes);
        if (outBytes > 0) this.#sent.add(outBytes);
      },
      onClosed: () => this.#connections.delete(connection),
    });
    this.#connections.add(connection);
  }

  #enforceTimeouts(): void {
    for (const connection of [...this.#connections]) connection.enforceTimeouts();
  }

  /** Interval of the timeout check: a quarter of the shortest timeout, clamped to between 5 ms and 1 s. */
  #sweepIntervalMs(): number {
    const { firstBytesTimeoutMs, packetTimeoutMs, stallTimeoutMs, lingerMs } = this.#limits;
    return Math.min(1_000, Math.max(5, Math.min(firstBytesTimeoutMs, packetTimeoutMs, stallTimeoutMs, lingerMs) / 4));
  }
}
