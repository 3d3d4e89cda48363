import type { FrameBufferPool } from './frame-buffer-pool';
import { FrameChunks } from './frame-chunks';
import type { PartialRequest } from './partial-request-tracker';

/** A complete request without its size prefix. `bytes` is valid until `buffer` is returned to the pool. */
export interface AssembledFrame {
  readonly bytes: Buffer;
  readonly buffer: Buffer;
}

/** A size prefix that is not positive or above the limit: framing is lost and the connection must be closed. */
export class BadFrameSize extends Error {
  override readonly name = 'BadFrameSize';

  constructor(
    readonly declaredBytes: number,
    readonly limitBytes: number,
  ) {
    super(`invalid request size ${declaredBytes}: must be between 1 and ${limitBytes} bytes`);
  }
}

/** Splits a byte stream into frames: a four-byte size, then that many bytes (protocol guide, "Protocol Primitives"). */
export class FrameAssembler {
  readonly #prefix = Buffer.alloc(4);
  #prefixBytes = 0;
  #size = -1;
  /** The bytes received so far of the current frame, once its size is known. */
  #pieces: FrameChunks | undefined;

  constructor(
    readonly buffers: FrameBufferPool,
    public frameBytesMax: number,
  ) {}

  /** Whether a frame is partly received. */
  get midFrame(): boolean {
    return this.#prefixBytes > 0;
  }

  /** The progress of the partly received frame; undefined between frames. */
  get partial(): PartialRequest | undefined {
    if (!this.midFrame) return undefined;
    const pieces = this.#pieces;
    if (pieces === undefined) return { heldBytes: 0, missingBytes: 0 };
    return { heldBytes: pieces.heldBytes, missingBytes: this.#size - pieces.filled };
  }

  /**
   * Copies from `chunk`, which the caller may reuse afterwards. Calls `onFrame` for each complete frame and stops when
   * it returns false. Returns the number of bytes consumed. Throws BadFrameSize before it buffers any of an invalid
   * frame.
   */
  push(chunk: Buffer, onFrame: (frame: AssembledFrame) => boolean): number {
    let at = 0;
    while (at < chunk.length) {
      if (this.#pieces === undefined) at += this.#takePrefix(chunk, at);
      const pieces = this.#pieces;
      if (pieces === undefined) break;
      at += pieces.add(chunk, at);
      if (pieces.filled === this.#size && !onFrame(this.#takeFrame(pieces))) break;
    }
    return at;
  }

  /** Discards the incomplete frame and returns its buffers to the pool. */
  abandon(): void {
    this.#pieces?.release();
    this.#reset();
  }

  #takePrefix(chunk: Buffer, at: number): number {
    const count = Math.min(4 - this.#prefixBytes, chunk.length - at);
    chunk.copy(this.#prefix, this.#prefixBytes, at, at + count);
    this.#prefixBytes += count;
    if (this.#prefixBytes === 4) {
      this.#size = this.#prefix.readInt32BE(0);
      if (this.#size <= 0 || this.#size > this.frameBytesMax) throw new BadFrameSize(this.#size, this.frameBytesMax);
      this.#pieces = new FrameChunks(this.buffers, this.#size);
    }
    return count;
  }

  #takeFrame(pieces: FrameChunks): AssembledFrame {
    const buffer = pieces.join();
    this.#reset();
    return { bytes: buffer.subarray(0, this.#size), buffer };
  }

  #reset(): void {
    this.#pieces = undefined;
    this.#prefixBytes = 0;
  }
}
