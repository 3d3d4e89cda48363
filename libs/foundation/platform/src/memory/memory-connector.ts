import { MalformedInput } from '@milena/bytes';
import { endpointText, type Endpoint } from '@milena/model';
import {
  statusOf,
  type CallContext,
  type CallOptions,
  type Channel,
  type ChannelFailure,
  type ChannelStream,
  type Connector,
  type StreamAcceptor,
  type StreamHandlers,
  type UnaryHandler,
  type UnaryOutcome,
} from '../channel';
import { invalidRequest, MemoryExchange, type ExchangeRules, type ProcessIncarnation } from './memory-exchange';

/** A server that listens on an endpoint of the memory network, with its RPC handlers. */
export interface MemoryListener {
  readonly incarnation: ProcessIncarnation;
  readonly unary: ReadonlyMap<string, UnaryHandler>;
  readonly streams: ReadonlyMap<string, StreamAcceptor>;
}

/** The part of the memory network that connectors use. */
export interface NetworkCore extends ExchangeRules {
  /** Whether the unary request about to be sent will be delivered twice. */
  isDuplicated(method: string): boolean;
  /** Whether a firewall refuses connections from one host to another. */
  isRejected(from: string, to: string): boolean;
  /** The listening servers, by `host:port`. */
  readonly listeners: ReadonlyMap<string, MemoryListener>;
  /** All calls and streams that are still open on at least one side. */
  readonly exchanges: Set<MemoryExchange>;
  readonly connectTimeoutMs: number;
}

/** A simulated connection from a process to one endpoint, for one purpose. Its calls and streams break together. */
class MemoryChannel implements Channel {
  readonly #exchanges = new Set<MemoryExchange>();
  #established = false;
  #closed = false;

  constructor(
    readonly network: NetworkCore,
    readonly incarnation: ProcessIncarnation,
    readonly endpoint: Endpoint,
    readonly peer: string,
  ) {}

  unary(method: string, request: Uint8Array, { timeoutMs, ...origin }: CallOptions): Promise<UnaryOutcome> {
    const context: CallContext = { ...origin, peer: this.peer };
    return new Promise((resolve) => this.#call(method, request, context, timeoutMs, resolve));
  }

  #call(
    method: string,
    request: Uint8Array,
    context: CallContext,
    timeoutMs: number,
    resolve: (outcome: UnaryOutcome) => void,
  ): void {
    let response: Uint8Array | undefined;
    const exchange = this.#exchange(method, {
      onMessage: (message) => void (response = message),
      onClosed: (failure) => {
        deadline.cancel();
        if (failure !== undefined) resolve({ ok: false, error: failure });
        else resolve({ ok: true, value: response ?? new Uint8Array() });
      },
    });
    const late: ChannelFailure = { reason: 'timeout', message: `no response within ${timeoutMs} ms` };
    const deadline = this.network.timers.after(timeoutMs, () => exchange.closeCaller(late));
    this.network.sending(this.incarnation.host);
    if (!this.incarnation.alive || this.network.isLost()) return;
    this.#duplicate(method, request, context);
    this.#open(exchange, (listener) => {
      const bytes = Buffer.from(request);
      this.network.delivered({ from: this.incarnation.host, to: this.endpoint.host, method, bytes });
      this.#handleUnary(exchange, listener, method, bytes, context);
    });
  }

  /**
   * Simulates a transport that resends a request after a lost response: the server handles it again, and the extra
   * response is discarded.
   */
  #duplicate(method: string, request: Uint8Array, context: CallContext): void {
    if (!this.network.isDuplicated(method)) return;
    const again = this.#exchange(method, { onMessage() {}, onClosed() {} });
    const bytes = Buffer.from(request);
    this.#open(again, (listener) => this.#handleUnary(again, listener, method, bytes, context));
  }

  openStream(method: string, handlers: StreamHandlers): ChannelStream {
    const exchange = this.#exchange(method, handlers);
    this.#open(exchange, (listener) => {
      const accept = listener.streams.get(method);
      if (accept === undefined) return exchange.complete(unimplemented(method));
      exchange.accepted(listener.incarnation);
      exchange.accepted(listener.incarnation, accept(exchange.serverStream, { peer: this.peer }));
    });
    this.network.timers.after(this.network.connectTimeoutMs, () => {
      if (exchange.serverIncarnation !== undefined) return;
      exchange.cancelByCaller({ reason: 'timeout', message: 'connection attempt timed out' });
    });
    return exchange.callerStream;
  }

  /** Always true, because the memory network routes each message independently. */
  readonly isConnected = true;

  close(): void {
    this.#closed = true;
    for (const exchange of [...this.#exchanges]) exchange.callerStream.cancel();
  }

  #exchange(method: string, handlers: StreamHandlers): MemoryExchange {
    const { exchanges } = this.network;
    const watched: StreamHandlers = {
      onMessage(message) {
        handlers.onMessage(message);
        // Overwrite a borrowed buffer, as a real socket eventually would, to expose callers that retain it.
        if (handlers.borrowsMessages === true) message.fill(0xa5);
      },
      onClosed: (failure) => {
        if (failure?.reason === 'reset') this.#established = false;
        handlers.onClosed(failure);
      },
    };
    const { host } = this.endpoint;
    const exchange: MemoryExchange = new MemoryExchange(this.network, method, this.incarnation, host, watched, () => {
      this.#exchanges.delete(exchange);
      exchanges.delete(exchange);
    });
    this.#exchanges.add(exchange);
    exchanges.add(exchange);
    if (this.#closed) exchange.callerStream.cancel();
    return exchange;
  }

  #open(exchange: MemoryExchange, accept: (listener: MemoryListener) => void): void {
    if (this.#closed || !this.incarnation.alive) return;
    exchange.open(!this.#established, () => {
      const isRejected = this.network.isRejected(this.incarnation.host, this.endpoint.host);
      const listener = isRejected ? undefined : this.network.listeners.get(endpointText(this.endpoint));
      this.#established = listener !== undefined;
      if (listener === undefined) {
        exchange.complete({ reason: 'refused', message: `connection refused by ${endpointText(this.endpoint)}` });
      } else {
        accept(listener);
      }
    });
  }

  #handleUnary(
    exchange: MemoryExchange,
    listener: MemoryListener,
    method: string,
    request: Uint8Array,
    context: CallContext,
  ): void {
    const handler = listener.unary.get(method);
    exchange.accepted(listener.incarnation);
    if (handler === undefined) return exchange.complete(unimplemented(method));
    const run = async (): Promise<void> => {
      try {
        const result = await handler(request, context);
        if (result.ok) exchange.serverStream.send(result.value);
        exchange.complete(result.ok ? undefined : statusOf(result.error));
      } catch (error) {
        if (error instanceof MalformedInput) return exchange.complete(invalidRequest(error));
        this.network.timers.after(0, () => {
          if (listener.incarnation.alive) throw error;
        });
      }
    };
    void run();
  }
}

function unimplemented(method: string): ChannelFailure {
  return { reason: 'status', status: 'UNIMPLEMENTED', message: `unknown method ${method}` };
}

/** Creates the `Connector` of one process on the memory network. */
export function createMemoryConnector(network: NetworkCore, incarnation: ProcessIncarnation): Connector {
  let lastPort = 40_000;
  return {
    connect: (endpoint) =>
      new MemoryChannel(network, incarnation, endpoint, endpointText({ host: incarnation.host, port: ++lastPort })),
  };
}
