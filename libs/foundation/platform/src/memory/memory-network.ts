import { endpointText, invariant, type Endpoint } from '@milena/model';
import type { Connector, ServiceHost, StreamAcceptor, UnaryHandler } from '../channel';
import type { Clock } from '../clock';
import type { Timers } from '../timers';
import { createMemoryConnector, type MemoryListener, type NetworkCore } from './memory-connector';
import type { Delivery, MemoryExchange, ProcessIncarnation } from './memory-exchange';
import type { MemoryWire } from './memory-wire';
import { createSeededRandom, type SeededRandom } from './seeded-random';

/** Options of `createMemoryNetwork`. Times are in milliseconds. */
export interface MemoryNetworkOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random?: SeededRandom;
  /** Latency of one message, drawn uniformly. Default: 0 to 1. */
  readonly latencyMs?: { readonly min: number; readonly max: number };
  /** How long a connection survives while one direction is blocked. Default: 5000. */
  readonly keepAliveMs?: number;
  /** How long a stream waits for its connection to be established. Default: 5000. */
  readonly connectTimeoutMs?: number;
  /** Maximum bytes queued in one direction of a stream. Default: 64 MiB. */
  readonly maxQueuedBytes?: number;
  /** Called for every message when it is delivered. */
  readonly observe?: (delivery: Delivery) => void;
  /** Called just before a host sends a message. */
  readonly onSend?: (from: string) => void;
}

/** The handle of one process on the memory network. */
export interface NetworkProcess {
  readonly connector: Connector;
  /** Creates a server on `port` of this host. It does not listen until it is started. */
  server(port: number): MemoryServer;
  /**
   * Crashes the process: its ports refuse connections, its connections are reset, and none of its handlers runs again.
   */
  crash(): void;
}

/** An RPC server on one port of the memory network. Register its methods before starting it. */
export interface MemoryServer extends ServiceHost {
  readonly endpoint: Endpoint;
  start(): void;
  /** Stops listening and resets the connections. */
  stop(): void;
}

/**
 * An in-memory network that behaves like TCP.
 * - Messages are ordered within a stream, but not across streams.
 * - A blocked link delays messages until it is healed or the connection times out.
 * - A lost message resets its connection, and the caller cannot know whether the request was executed.
 * - A port without a listener refuses connections, and a crashed process resets its connections.
 * - Messages are copied on delivery, so processes never share bytes, and a sender that modifies a sent buffer corrupts
 * the message as on a real network.
 */
export class MemoryNetwork implements NetworkCore {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly maxQueuedBytes: number;
  readonly connectTimeoutMs: number;
  readonly listeners = new Map<string, MemoryListener>();
  readonly exchanges = new Set<MemoryExchange>();
  readonly #random: SeededRandom;
  readonly #keepAliveMs: number;
  readonly #observe: (delivery: Delivery) => void;
  /** The blocked links, by `from>to`. The value's identity distinguishes one block from a later one. */
  readonly #blocked = new Map<string, object>();
  /** The links, by `from>to`, on which new connections are refused. */
  readonly #rejected = new Set<string>();
  #stalled = new Set<MemoryWire>();
  #latency: { readonly min: number; readonly max: number };
  #lossRate = 0;
  readonly straggling = new Set<MemoryWire>();
  #stragglers = { rate: 0, maxMs: 0 };
  #duplicates: { readonly rate: number; readonly concerns: (method: string) => boolean } | undefined;
  readonly #paused = new Map<string, (() => void)[]>();
  readonly #onSend: ((from: string) => void) | undefined;

  constructor(options: MemoryNetworkOptions) {
    this.clock = options.clock;
    this.timers = options.timers;
    this.#random = options.random ?? createSeededRandom(0);
    this.#latency = options.latencyMs ?? { min: 0, max: 1 };
    this.#keepAliveMs = options.keepAliveMs ?? 5000;
    this.connectTimeoutMs = options.connectTimeoutMs ?? 5000;
    this.maxQueuedBytes = options.maxQueuedBytes ?? 64 * 1024 * 1024;
    this.#observe = options.observe ?? (() => {});
    this.#onSend = options.onSend;
  }

  /** Adds a process with the given host name. Several processes may share a host if they use different ports. */
  join(host: string): NetworkProcess {
    const incarnation: ProcessIncarnation = { host, alive: true };
    return {
      connector: createMemoryConnector(this, incarnation),
      server: (port) => this.#server(incarnation, { host, port }),
      crash: () => {
        incarnation.alive = false;
        this.#stopListening((listener) => listener.incarnation === incarnation);
        for (const exchange of [...this.exchanges]) exchange.processDied(incarnation);
      },
    };
  }

  /** Blocks the link from one host to another, in that direction only. */
  block(from: string, to: string): void {
    const key = `${from}>${to}`;
    const cut = {};
    this.#blocked.set(key, cut);
    this.timers.after(this.#keepAliveMs, () => {
      if (this.#blocked.get(key) === cut) this.resetConnections(from, to);
    });
  }

  /** Resets the connections that one host has opened to another and refuses new ones, as a firewall's REJECT does. */
  reject(from: string, to: string): void {
    this.#rejected.add(`${from}>${to}`);
    for (const exchange of [...this.exchanges]) {
      if (exchange.serverIncarnation === undefined) continue;
      if (exchange.callerIncarnation.host === from && exchange.serverHost === to) exchange.reset();
    }
  }

  isRejected(from: string, to: string): boolean {
    return this.#rejected.size > 0 && this.#rejected.has(`${from}>${to}`);
  }

  /** Unblocks a link, and delivers the messages that were delayed. */
  heal(from: string, to: string): void {
    this.#blocked.delete(`${from}>${to}`);
    this.#rejected.delete(`${from}>${to}`);
    this.#pumpStalled();
  }

  healAll(): void {
    this.#blocked.clear();
    this.#rejected.clear();
    this.#pumpStalled();
  }

  /** Resets every connection between two hosts. */
  resetConnections(left: string, right: string): void {
    for (const exchange of [...this.exchanges]) {
      if (exchange.serverIncarnation === undefined) continue;
      const hosts = [exchange.callerIncarnation.host, exchange.serverHost];
      if (hosts.includes(left) && hosts.includes(right)) exchange.reset();
    }
  }

  /** Sets the fraction of messages, 0 to 1, that are lost. Each loss resets its connection. */
  setLossRate(rate: number): void {
    this.#lossRate = rate;
  }

  /**
   * Sets the fraction of unary requests, 0 to 1, that are delivered twice, for the methods that `concerns` selects.
   * Every RPC must tolerate duplicates.
   */
  setDuplicates(rate: number, concerns: (method: string) => boolean): void {
    this.#duplicates = rate === 0 ? undefined : { rate, concerns };
  }

  isDuplicated(method: string): boolean {
    const duplicates = this.#duplicates;
    return duplicates !== undefined && duplicates.concerns(method) && this.#random.chance(duplicates.rate);
  }

  /** Pauses a host. Its connections stay open, and messages to it wait until it is resumed. */
  pause(host: string): void {
    if (!this.#paused.has(host)) this.#paused.set(host, []);
  }

  resume(host: string): void {
    const waiting = this.#paused.get(host);
    if (waiting === undefined) return;
    this.#paused.delete(host);
    for (const run of waiting) this.timers.after(0, run);
    this.#pumpStalled();
  }

  whenAwake(host: string, run: () => void): void {
    const waiting = this.#paused.get(host);
    if (waiting === undefined) run();
    else waiting.push(run);
  }

  sending(from: string): void {
    this.#onSend?.(from);
  }

  /** Changes the latency of messages sent from now on. */
  setLatency(latencyMs: { readonly min: number; readonly max: number }): void {
    this.#latency = latencyMs;
  }

  /**
   * Sets the fraction of messages, 0 to 1, that take up to `maxMs` and delay later messages of their stream. A unary
   * call may time out meanwhile, and its request still arrives.
   */
  setStragglers(rate: number, maxMs: number): void {
    this.#stragglers = { rate, maxMs };
  }

  /** Delivers all straggling messages within the normal latency. */
  hurryStragglers(): void {
    for (const wire of this.straggling) wire.hurry();
    this.straggling.clear();
  }

  latencyMs(): number {
    const { rate, maxMs } = this.#stragglers;
    if (rate > 0 && this.#random.chance(rate)) return this.#random.fraction() * maxMs;
    return this.#usualMs();
  }

  isBlocked(from: string, to: string): boolean {
    if (this.#blocked.size === 0 && this.#paused.size === 0) return false;
    return this.#paused.has(to) || this.#blocked.has(`${from}>${to}`);
  }

  stalled(wire: MemoryWire): void {
    this.#stalled.add(wire);
  }

  isLost(): boolean {
    return this.#lossRate > 0 && this.#random.chance(this.#lossRate);
  }

  delivered(delivery: Delivery): void {
    this.#observe(delivery);
  }

  #pumpStalled(): void {
    const wires = this.#stalled;
    this.#stalled = new Set();
    for (const wire of wires) this.timers.after(this.#usualMs(), () => wire.pump());
  }

  #usualMs(): number {
    const { min, max } = this.#latency;
    return min + this.#random.fraction() * (max - min);
  }

  #server(incarnation: ProcessIncarnation, endpoint: Endpoint): MemoryServer {
    const key = endpointText(endpoint);
    const listener = {
      incarnation,
      unary: new Map<string, UnaryHandler>(),
      streams: new Map<string, StreamAcceptor>(),
    };
    return {
      endpoint,
      unary: (method, handler) => void listener.unary.set(method, handler),
      stream: (method, accept) => void listener.streams.set(method, accept),
      start: () => {
        invariant(incarnation.alive, 'a process must be alive to listen', { key });
        invariant(!this.listeners.has(key), 'the port must be free', { key });
        this.listeners.set(key, listener);
      },
      stop: () => {
        this.#stopListening((other) => other === listener);
        for (const exchange of [...this.exchanges]) if (exchange.serverIncarnation === incarnation) exchange.reset();
      },
    };
  }

  #stopListening(isConcerned: (listener: MemoryListener) => boolean): void {
    for (const [key, listener] of [...this.listeners]) if (isConcerned(listener)) this.listeners.delete(key);
  }
}

/** Creates an empty in-memory network. */
export function createMemoryNetwork(options: MemoryNetworkOptions): MemoryNetwork {
  return new MemoryNetwork(options);
}
