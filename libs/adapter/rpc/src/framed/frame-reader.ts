import { END, LENGTH_BYTES, PREFACE } from './framing';
import { ReusedBuffer } from './reused-buffer';

/** What comes of the bytes of a connection. Nothing follows the last three. */
export interface FrameEvents {
  onPreface(): void;
  /** `frame` is valid during the call. */
  onFrame(frame: Buffer): void;
  onEnd(): void;
  /** The peer speaks another protocol. */
  onStranger(): void;
  onTooLarge(bytes: number): void;
}

/** Cuts frames out of the memory that a socket reads into. That grows with what has come, not with what is announced. */
export class FrameReader {
  readonly #buffer = new ReusedBuffer();
  #filled = 0;
  #state: 'preface' | 'frames' | 'over' = 'preface';

  constructor(
    private readonly events: FrameEvents,
    private readonly frameBytesMax: number,
  ) {}

  /** Where the next bytes are to be read to; never empty. */
  room(): Buffer {
    this.#buffer.grow(this.#filled + 1, this.#filled);
    return this.#buffer.bytes.subarray(this.#filled);
  }

  /** So many bytes were read to `room`. */
  filled(count: number): void {
    const { bytes } = this.#buffer;
    const end = this.#filled + count;
    let at = 0;
    for (let taken = -1; taken !== 0; at += taken) taken = this.#take(bytes.subarray(at, end));
    if (at > 0) bytes.copyWithin(0, at, end);
    this.#filled = end - at;
    if (this.#filled === 0) this.#buffer.used(end);
  }

  /** Takes bytes that were read elsewhere. */
  push(chunk: Buffer): void {
    for (let at = 0; at < chunk.length;) {
      const count = chunk.copy(this.room(), 0, at);
      at += count;
      this.filled(count);
    }
  }

  /** Bytes at the start of `rest` that are done with. */
  #take(rest: Buffer): number {
    if (this.#state === 'over') return rest.length;
    if (rest.length < LENGTH_BYTES) return 0;
    const length = rest.readUInt32BE();
    if (this.#state === 'preface') {
      this.#state = length === PREFACE.readUInt32BE() ? 'frames' : 'over';
      if (this.#state === 'over') this.events.onStranger();
      else this.events.onPreface();
      return LENGTH_BYTES;
    }
    if (length > this.frameBytesMax) {
      this.#state = 'over';
      if (length === END) this.events.onEnd();
      else this.events.onTooLarge(length);
      return LENGTH_BYTES;
    }
    if (rest.length < LENGTH_BYTES + length) return 0;
    this.events.onFrame(rest.subarray(LENGTH_BYTES, LENGTH_BYTES + length));
    return LENGTH_BYTES + length;
  }
}
