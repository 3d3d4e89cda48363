import type { Endpoint } from '@milena/model';
import type { Channel, ChannelStream } from '@milena/platform';
import type { Operation, WatchEvent } from '@milena/zookeeper';
import {
  connectPacket,
  parseConnectResponse,
  readServerPacket,
  requestPacket,
  type ParsedConnectResponse,
  type ServerPacket,
  type WriteBody,
} from '@milena/zookeeper/testing';
import type { World } from '../world';
import { readSentPacket, ZOOKEEPER_CONNECTION, type SentPacket } from './serve-zookeeper-clients';

const PING_XID = -2;

/** A ZooKeeper server's reply to a request. */
export type ZookeeperReply = ServerPacket & { readonly kind: 'reply' };

/** Receives the watch events and signs of activity of a ZooKeeper connection. */
export interface ConnectionListener {
  onEvent(event: WatchEvent): void;
  /** Called for each packet from the shim, with its send time in virtual milliseconds. */
  onPacketReceived(sentMs: number): void;
}

interface InFlightRequest {
  readonly xid: number;
  readonly take: (reply: ZookeeperReply) => void;
  readonly done: (hasResponse: boolean) => void;
}

/**
 * A client's connection to one ZooKeeper shim. Like ZooKeeper's own client, it pings three times per session timeout
 * and disconnects if the shim is silent for two thirds of the timeout.
 */
export class ZookeeperConnection {
  /** Resolves when the connection is closed. */
  readonly over: Promise<void>;
  /** While true, the client sends nothing but keeps the connection open. */
  isSilent = false;
  readonly #channel: Channel;
  readonly #stream: ChannelStream;
  readonly #inFlight: InFlightRequest[] = [];
  #onHandshake: ((response: ParsedConnectResponse | undefined) => void) | undefined;
  #onOver: () => void = () => undefined;
  #isOver = false;
  #lastReceivedMs: number;
  #xid = 0;

  constructor(
    private readonly world: World,
    shim: Endpoint,
    private readonly listener: ConnectionListener,
  ) {
    this.#lastReceivedMs = world.time.nowMs();
    this.over = new Promise((resolve) => (this.#onOver = resolve));
    this.#channel = world.outside.connect(shim, 'zookeeper');
    this.#stream = this.#channel.openStream(ZOOKEEPER_CONNECTION, {
      onMessage: (message) => this.#receive(readSentPacket(message)),
      onClosed: () => this.end(),
    });
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /**
   * Performs the connect handshake. Resolves to undefined if no response arrives within a third of the session timeout.
   */
  async connect(
    request: Parameters<typeof connectPacket>[0] & { timeoutMs: number },
  ): Promise<ParsedConnectResponse | undefined> {
    this.world.time.timers.after(request.timeoutMs / 3, () => {
      if (this.#onHandshake !== undefined) this.end();
    });
    const response = await new Promise<ParsedConnectResponse | undefined>((resolve) => {
      this.#onHandshake = resolve;
      this.#stream.send(connectPacket(request));
    });
    if (response !== undefined && response.timeoutMs > 0) this.#keepAlive(response.timeoutMs);
    return response;
  }

  /**
   * Sends a request. `take` receives the reply before any later packet is handled. Resolves to false if the connection
   * closes first.
   */
  send(operation: Operation, body: WriteBody | undefined, take: InFlightRequest['take']): Promise<boolean> {
    if (this.#isOver) return Promise.resolve(false);
    const xid = (this.#xid += 1);
    return new Promise((done) => {
      this.#inFlight.push({ xid, take, done });
      this.#stream.send(requestPacket(xid, operation, body));
    });
  }

  end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#stream.cancel();
    this.#channel.close();
    this.#onHandshake?.(undefined);
    for (const { done } of this.#inFlight.splice(0)) done(false);
    this.#onOver();
  }

  #keepAlive(timeoutMs: number): void {
    if (this.#isOver) return;
    const { time } = this.world;
    if (time.nowMs() - this.#lastReceivedMs >= (2 * timeoutMs) / 3) return this.end();
    if (!this.isSilent) this.#stream.send(requestPacket(PING_XID, 'ping'));
    time.timers.after(timeoutMs / 3, () => this.#keepAlive(timeoutMs));
  }

  #receive({ packet, sentMs }: SentPacket): void {
    if (this.#isOver) return;
    this.#lastReceivedMs = this.world.time.nowMs();
    this.listener.onPacketReceived(sentMs);
    if (this.#onHandshake !== undefined) {
      const shaken = this.#onHandshake;
      this.#onHandshake = undefined;
      return shaken(parseConnectResponse(packet));
    }
    const received = readServerPacket(packet);
    if (received.kind === 'event') return this.listener.onEvent(received.event);
    if (received.xid === PING_XID) return;
    const first = this.#inFlight.shift();
    if (first?.xid !== received.xid) {
      this.world.violated('Z2 order in a session', `got the reply for xid ${received.xid}, expected ${first?.xid}`);
    }
    first.take(received);
    first.done(true);
  }
}
