import type { FrameBuffers } from './frame-buffers';
import { FramePieces } from './frame-pieces';
import type { PartialRequest } from './unfinished-requests';

/** A whole request without its size prefix. `bytes` is valid until `buffer` is given back. */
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
    super(`request of ${declaredBytes} bytes, at most ${limitBytes} are allowed`);
  }
}

/** Cuts a stream of bytes into frames: four bytes of size, then as many bytes (protocol guide, "Protocol Primitives"). */
export class FrameAssembler {
  readonly #prefix = Buffer.alloc(4);
  #prefixBytes = 0;
  #size = -1;
  /** What has come of a frame whose size is known. */
  #pieces: FramePieces | undefined;

  constructor(
    readonly buffers: FrameBuffers,
    public frameBytesMax: number,
  ) {}

  /** Whether a frame has begun and is not complete. */
  get midFrame(): boolean {
    return this.#prefixBytes > 0;
  }

  /** What there is of a frame that has begun; undefined between frames. */
  get partial(): PartialRequest | undefined {
    if (!this.midFrame) return undefined;
    const pieces = this.#pieces;
    if (pieces === undefined) return { heldBytes: 0, missingBytes: 0 };
    return { heldBytes: pieces.heldBytes, missingBytes: this.#size - pieces.filled };
  }

  /**
   * Copies from `chunk`, which may be reused afterwards. Calls `onFrame` with each frame that is complete, and stops
   * when it returns false. Gives the count of bytes consumed. Throws BadFrameSize before anything is kept.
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

  /** Gives back what an incomplete frame holds. */
  abandon(): void {
    this.#pieces?.release();
    this.#beginAnew();
  }

  #takePrefix(chunk: Buffer, at: number): number {
    const count = Math.min(4 - this.#prefixBytes, chunk.length - at);
    chunk.copy(this.#prefix, this.#prefixBytes, at, at + count);
    this.#prefixBytes += count;
    if (this.#prefixBytes === 4) {
      this.#size = this.#prefix.readInt32BE(0);
      if (this.#size <= 0 || this.#size > this.frameBytesMax) throw new BadFrameSize(this.#size, this.frameBytesMax);
      this.#pieces = new FramePieces(this.buffers, this.#size);
    }
    return count;
  }

  #takeFrame(pieces: FramePieces): AssembledFrame {
    const buffer = pieces.join();
    this.#beginAnew();
    return { bytes: buffer.subarray(0, this.#size), buffer };
  }

  #beginAnew(): void {
    this.#pieces = undefined;
    this.#prefixBytes = 0;
  }
}
