// A low-level ZooKeeper connection that exposes every packet, and the order of watch events relative to replies.
import { connect } from 'node:net';
import { bytes, flag, Input, int, long, record, text, type Field } from './fields.ts';
import { ownXid, readResponse, writeRequest, type ResponseBody, type RequestBody } from './operations.ts';

const eventXid = -1;
const connectRequest = { protocol: int, zxid: long, timeoutMs: int, sessionId: long, password: bytes };
const connectResponse = record({ protocol: int, timeoutMs: int, sessionId: long, password: bytes });
const replyHeader = record({ xid: int, zxid: long, error: int });
const watchEvent = record({ type: int, state: int, path: text });
const newSession = { protocol: 0, zxid: 0, timeoutMs: 30_000, sessionId: 0, password: Buffer.alloc(16) };

/** A watch event. */
export interface ZookeeperEvent {
  zxid: bigint;
  type: number;
  state: number;
  path: string | null;
}

/** A parsed reply. `xid` and `rest` are set only for an unexpected xid or trailing bytes. */
export interface ZookeeperReply extends ResponseBody {
  error: number;
  zxid: bigint;
  xid?: number;
  rest?: string;
}

/** The response to a handshake. */
export type ZookeeperHandshake = ReturnType<typeof connectResponse.read> & { readOnly?: number };

/** The `events` that preceded a packet, with the fields of the packet, or with `closed` if the server disconnected. */
export type Exchanged<Packet> = { events: ZookeeperEvent[] } & (
  (Packet & { closed?: undefined }) | ({ closed: true } & { [Name in keyof Packet]?: undefined })
);

export class ZookeeperSession {
  /** Whether the server has closed the connection. */
  isClosed = false;
  /** Events that came after the last reply. */
  events: ZookeeperEvent[] = [];
  #socket;
  #pieces: Buffer[] = [];
  #size = 0;
  /** The callback of each request in flight. It gets the response, or undefined if the connection has closed. */
  #waiting: ((packet: Buffer | undefined) => void)[] = [];
  #xid = 0;

  constructor(address: string) {
    const split = address.lastIndexOf(':');
    this.#socket = connect({ host: address.slice(0, split), port: Number(address.slice(split + 1)), noDelay: true });
    this.#socket.on('data', (chunk: Buffer) => this.#take(chunk));
    this.#socket.on('error', () => {}); // 'close' follows
    this.#socket.on('close', () => {
      this.isClosed = true;
      for (const settle of this.#waiting.splice(0)) settle(undefined);
    });
  }

  /** Performs the handshake. `readOnly` adds the byte of later versions. A session ID and password resume a session. */
  async begin({ readOnly, ...more }: { readOnly?: number | undefined; [field: string]: unknown } = {}) {
    const fields: Record<string, Field<unknown>> = readOnly === undefined
      ? connectRequest
      : { ...connectRequest, readOnly: flag };
    const request = { ...newSession, ...more, ...(readOnly === undefined ? {} : { readOnly }) };
    return this.exchange(record(fields).write(request), (packet): ZookeeperHandshake => {
      const input = new Input(packet);
      const response = connectResponse.read(input);
      return input.rest.length > 0 ? { ...response, readOnly: flag.read(input) } : response;
    });
  }

  /** Sends a request. Returns the response with its `error` and `zxid`, and the `events` that preceded it. */
  request(operation: string, body: RequestBody = {}) {
    const xid = ownXid(operation) ?? (this.#xid += 1);
    return this.exchange(writeRequest(operation, body, xid), (packet) => readReply(packet, operation, xid));
  }

  /**
   * Sends an arbitrary packet and parses the next non-event packet with `read`. Returns `closed` if the server
   * disconnects.
   */
  exchange(payload: Buffer): Promise<Exchanged<ZookeeperReply>>;
  exchange<Packet extends object>(payload: Buffer, read: (packet: Buffer) => Packet): Promise<Exchanged<Packet>>;
  exchange(payload: Buffer, read: (packet: Buffer) => object = (packet) => readReply(packet)): Promise<object> {
    return this.exchangeBytes(Buffer.concat([int.write(payload.length), payload]), read);
  }

  /** Sends raw bytes without a length prefix, and parses the next non-event packet with `read`. */
  exchangeBytes(sent: Buffer): Promise<Exchanged<ZookeeperReply>>;
  exchangeBytes<Packet extends object>(sent: Buffer, read: (packet: Buffer) => Packet): Promise<Exchanged<Packet>>;
  exchangeBytes(sent: Buffer, read: (packet: Buffer) => object = (packet) => readReply(packet)): Promise<object> {
    if (this.isClosed) return Promise.resolve({ events: [], closed: true });
    this.#socket.write(sent);
    return new Promise((resolve) =>
      this.#waiting.push((packet) =>
        resolve({ events: this.events.splice(0), ...(packet === undefined ? { closed: true } : read(packet)) }),
      ),
    );
  }

  /** Ends the connection, not the session. */
  drop() {
    this.#socket.destroy();
  }

  #take(chunk: Buffer) {
    this.#pieces.push(chunk);
    this.#size += chunk.length;
    if (this.#size < 4) return;
    let all = this.#pieces.length === 1 ? chunk : Buffer.concat(this.#pieces);
    while (all.length >= 4 && all.length >= 4 + all.readInt32BE()) {
      const end = 4 + all.readInt32BE();
      this.#packet(all.subarray(4, end));
      all = all.subarray(end);
    }
    this.#pieces = [all];
    this.#size = all.length;
  }

  #packet(packet: Buffer) {
    if (packet.readInt32BE() === eventXid) {
      const input = new Input(packet);
      const { zxid } = replyHeader.read(input);
      this.events.push({ zxid, ...watchEvent.read(input) });
      return;
    }
    this.#waiting.shift()!(packet);
  }
}

/** Parses a reply. `xid` and `rest` are set only for an unexpected xid or trailing bytes. */
function readReply(packet: Buffer, operation?: string, expected?: number): ZookeeperReply {
  const input = new Input(packet);
  const { xid, zxid, error } = replyHeader.read(input);
  const body = error === 0 && operation !== undefined ? readResponse(operation, input) : {};
  const odd = {
    ...(xid === expected ? {} : { xid }),
    ...(input.rest.length === 0 ? {} : { rest: input.rest.toString('hex') }),
  };
  return { error, zxid, ...body, ...odd };
}
