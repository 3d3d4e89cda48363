import type { ByteReader } from '@milena/bytes';
import type { VirtualTime } from '@milena/platform/testing';
import type { Operation } from '@milena/zookeeper';
import {
  bodyOf,
  connectPacket,
  parseConnectResponse,
  readServerPacket,
  requestPacket,
  type ParsedConnectResponse,
  type WriteBody,
} from '@milena/zookeeper/testing';
import type { ClientChannel, ClientConnection } from '../client-channel';

/** A parsed reply header and its body, for assertions. */
export interface ShimTestReply {
  readonly xid: number;
  readonly zxid: number;
  readonly error: number;
  readonly body: ByteReader;
}

/** Options of `ShimTestClient`. */
export interface ShimTestClientOptions {
  readonly accept: (channel: ClientChannel) => ClientConnection;
  readonly remoteAddress: string;
  /** The principal of the client's certificate, such as `User:ann`. */
  readonly principal?: string | undefined;
  readonly time: VirtualTime;
}

/** A test client without a socket. It sends packets and records the received ones in order. */
export class ShimTestClient {
  readonly #packets: Buffer[] = [];
  readonly #connection: ClientConnection;
  #xid = 0;
  #waiting: Promise<void> = Promise.resolve();
  isClosed = false;

  constructor(private readonly options: ShimTestClientOptions) {
    const { accept, remoteAddress, principal } = options;
    this.#connection = accept({
      remoteAddress,
      principal,
      send: (packet) => void this.#packets.push(Buffer.from(packet)),
      close: () => (this.isClosed = true),
    });
  }

  /** Performs the handshake. Resolves to undefined if no response has arrived. */
  async connect(options: Parameters<typeof connectPacket>[0] = {}): Promise<ParsedConnectResponse | undefined> {
    this.sendPacket(connectPacket(options));
    await this.options.time.settle();
    return this.connected();
  }

  /** Takes a handshake response that arrived late. */
  connected(): ParsedConnectResponse | undefined {
    const response = this.#packets.shift();
    return response === undefined ? undefined : parseConnectResponse(response);
  }

  send(operation: Operation | number, body?: WriteBody, xid = ++this.#xid): void {
    this.sendPacket(requestPacket(xid, operation, body));
  }

  sendPacket(packet: Buffer): void {
    this.#waiting = this.#connection.receive(packet) ?? Promise.resolve();
  }

  /** Sends a write request and returns its reply. */
  async write(operation: Operation, body?: WriteBody): Promise<ShimTestReply> {
    this.send(operation, body);
    await this.options.time.settle();
    return this.#onlyReply();
  }

  /** Sends a request that is served synchronously, and returns its reply. */
  request(operation: Operation | number, body?: WriteBody, xid?: number): ShimTestReply {
    this.send(operation, body, xid);
    return this.#onlyReply();
  }

  #onlyReply(): ShimTestReply {
    const [reply, ...more] = this.replies();
    if (reply === undefined || more.length > 0) throw new Error(`${more.length} packets more than one reply`);
    return reply;
  }

  /** Sets a watch on a path and returns the reply's error code. */
  watch(operation: 'exists' | 'getData' | 'getChildren' | 'getChildren2', path: string): number {
    return this.request(operation, bodyOf.watchable(path, true)).error;
  }

  replies(): readonly ShimTestReply[] {
    return this.#packets.splice(0).flatMap((packet) => {
      const read = readServerPacket(packet);
      return read.kind === 'reply' ? [read] : [];
    });
  }

  /** Takes all received packets as text: events by type and path, replies by xid, zxid and error. */
  takeReceived(): readonly string[] {
    return this.#packets.splice(0).map((packet) => {
      const read = readServerPacket(packet);
      return read.kind === 'reply'
        ? `reply ${read.xid} zxid ${read.zxid} error ${read.error}`
        : `${read.event.type} ${read.event.path}`;
    });
  }

  /** Simulates the connection closing. */
  hangUp(): void {
    this.#connection.closed();
  }

  /** Resolves when the server would read the client's next packet. */
  settled(): Promise<void> {
    return this.#waiting;
  }
}
