import { Duplex } from 'node:stream';

const LENGTH_BYTES = 4;

/** The requests of a `ScriptedPeer`, and how its bytes reach the server. */
export interface ScriptedPeerOptions {
  /** The requests to send, each as one frame with a 4-byte length prefix. */
  readonly requests: readonly string[];
  /** The sizes of the server's reads in bytes, repeated cyclically. 0 reads to the end of the current frame. */
  readonly reads: readonly number[];
  /** Bytes of unsent responses at which the server's socket signals backpressure. */
  readonly highWaterMarkBytes: number;
}

/** The server's side of a fake connection. A write stays pending until the peer reads it. */
class ScriptedSocket extends Duplex {
  /** Completes the pending write; undefined if there is none. */
  takeWrite: (() => void) | undefined;

  constructor(
    highWaterMarkBytes: number,
    private readonly onTaken: (bytes: Buffer) => void,
  ) {
    super({ writableHighWaterMark: highWaterMarkBytes, allowHalfOpen: true });
  }

  override _read(): void {}

  override _write(bytes: Buffer, _encoding: string, done: () => void): void {
    this.takeWrite = () => {
      this.takeWrite = undefined;
      this.onTaken(bytes);
      done();
    };
  }

  destroySoon(): void {
    this.end(() => this.destroy());
  }
}

/**
 * A fake client of a framed protocol, driven step by step by a test. The test controls how the byte stream is split
 * into reads and when responses are consumed. `socket` is the server's side, and implements the part of `net.Socket`
 * that the listeners use.
 */
export class ScriptedPeer {
  readonly socket: ScriptedSocket;
  readonly #bytes: Buffer;
  /** The end offset of each frame in `#bytes`. */
  readonly #ends: readonly number[];
  readonly #reads: readonly number[];
  #sent = 0;
  #readCount = 0;
  #taken = Buffer.alloc(0);

  constructor({ requests, reads, highWaterMarkBytes }: ScriptedPeerOptions) {
    const frames = requests.map(framed);
    let end = 0;
    this.#ends = frames.map((frame) => (end += frame.length));
    this.#bytes = Buffer.concat(frames);
    this.#reads = reads;
    this.socket = new ScriptedSocket(highWaterMarkBytes, (bytes) => {
      this.#taken = Buffer.concat([this.#taken, bytes]);
    });
  }

  /** Delivers the next chunk to the server. Returns false if the server has paused reading or everything was sent. */
  sendNext(): boolean {
    if (this.socket.isPaused() || this.#sent === this.#bytes.length) return false;
    const size = this.#reads[this.#readCount++ % this.#reads.length] ?? 0;
    const border = this.#ends.find((end) => end > this.#sent) ?? this.#bytes.length;
    const end = size === 0 ? border : Math.min(this.#sent + size, this.#bytes.length);
    this.socket.push(this.#bytes.subarray(this.#sent, end));
    this.#sent = end;
    return true;
  }

  /** Consumes one pending write of the server. Returns false if there is none. */
  takeNext(): boolean {
    const { takeWrite } = this.socket;
    takeWrite?.();
    return takeWrite !== undefined;
  }

  /** The complete responses received so far. */
  responses(): readonly string[] {
    const responses: string[] = [];
    for (let at = 0; at + LENGTH_BYTES <= this.#taken.length;) {
      const end = at + LENGTH_BYTES + this.#taken.readInt32BE(at);
      if (end > this.#taken.length) break;
      responses.push(this.#taken.toString('utf8', at + LENGTH_BYTES, end));
      at = end;
    }
    return responses;
  }
}

function framed(text: string): Buffer {
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeInt32BE(Buffer.byteLength(text));
  return Buffer.concat([length, Buffer.from(text)]);
}
