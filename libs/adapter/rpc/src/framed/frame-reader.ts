import { allocateHoldable, capacityFor, freeBuffer, LARGE_BYTES } from '@milena/bytes';
import { END, LENGTH_BYTES, PREFACE } from './framing';
import { ReusedBuffer } from './reused-buffer';

/** The events of a FrameReader. No event follows `onEnd`, `onProtocolMismatch` or `onTooLarge`. */
export interface FrameEvents {
  onPreface(): void;
  /** Called for each frame. `frame` is valid only during the call, unless `holdBuffer` succeeds for it. */
  onFrame(frame: Buffer): void;
  onEnd(): void;
  /** Called if the peer does not start with the preface, and so uses another protocol. */
  onProtocolMismatch(): void;
  onTooLarge(bytes: number): void;
}

/**
 * Parses frames in the buffer that a socket reads into. The buffer grows with the bytes received, not with the declared
 * size.
 */
export class FrameReader {
  readonly #buffer = new ReusedBuffer();
  /** Takes the place of `#buffer` for one large frame, so that its receiver can keep it. */
  #large: Buffer | undefined;
  #filled = 0;
  #state: 'preface' | 'frames' | 'over' = 'preface';

  constructor(
    private readonly events: FrameEvents,
    private readonly frameBytesMax: number,
  ) {}

  /** Returns the buffer into which the next bytes must be read; never empty. */
  writableBuffer(): Buffer {
    if (this.#filled === this.#bytes.length) this.#grow();
    return this.#filled === 0 ? this.#bytes : this.#bytes.subarray(this.#filled);
  }

  get #bytes(): Buffer {
    return this.#large ?? this.#buffer.bytes;
  }

  /** Call it when one incomplete frame fills the buffer. */
  #grow(): void {
    const full = this.#bytes;
    const size = LENGTH_BYTES + full.readUInt32BE();
    if (size <= LARGE_BYTES) return this.#buffer.grow(full.length + 1, full.length);
    const grown = allocateHoldable(capacityFor({ received: full.length, size }));
    full.copy(grown);
    this.#replaceLarge(grown);
  }

  #replaceLarge(next: Buffer | undefined): void {
    if (this.#large !== undefined) freeBuffer(this.#large);
    this.#large = next;
  }

  /** Processes `count` bytes that were read into the buffer returned by `writableBuffer`. */
  filled(count: number): void {
    const bytes = this.#bytes;
    const end = this.#filled + count;
    let at = 0;
    for (let taken = -1; taken !== 0; at += taken) taken = this.#take(bytes, at, end);
    if (at > 0 && at < end) bytes.copyWithin(0, at, end);
    this.#filled = end - at;
    if (this.#filled > 0) return;
    this.#buffer.used(end);
    this.#replaceLarge(undefined);
  }

  /** Processes bytes that were read into another buffer. */
  push(chunk: Buffer): void {
    for (let at = 0; at < chunk.length;) {
      const count = chunk.copy(this.writableBuffer(), 0, at);
      at += count;
      this.filled(count);
    }
  }

  /** Parses the next preface or frame in [at, end). Returns the number of bytes consumed. */
  #take(bytes: Buffer, at: number, end: number): number {
    if (this.#state === 'over') return end - at;
    if (end - at < LENGTH_BYTES) return 0;
    const length = bytes.readUInt32BE(at);
    if (this.#state === 'preface') {
      this.#state = length === PREFACE.readUInt32BE() ? 'frames' : 'over';
      if (this.#state === 'over') this.events.onProtocolMismatch();
      else this.events.onPreface();
      return LENGTH_BYTES;
    }
    if (length > this.frameBytesMax) {
      this.#state = 'over';
      if (length === END) this.events.onEnd();
      else this.events.onTooLarge(length);
      return LENGTH_BYTES;
    }
    if (end - at < LENGTH_BYTES + length) return 0;
    this.events.onFrame(bytes.subarray(at + LENGTH_BYTES, at + LENGTH_BYTES + length));
    return LENGTH_BYTES + length;
  }
}
