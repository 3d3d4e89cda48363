import type { FrameBufferPool } from './frame-buffer-pool';
import { PartialFrame } from './partial-frame';
import type { PartialRequest } from './partial-request-tracker';

/** From this size on, a read of its own for the rest of a frame costs less than a copy. */
const UNCOPIED_BYTES_MIN = 96 * 1024;
/** The first read after such a frame. The next frame is probably as large, and its rest can then be read to its place. */
const HEAD_BYTES = 4096;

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
  /** The bytes received so far of the current frame, once its size is known. */
  #frame: PartialFrame | undefined;
  #previousSize = 0;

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
    const frame = this.#frame;
    if (frame === undefined) return { heldBytes: 0, missingBytes: 0 };
    return { heldBytes: frame.buffer?.length ?? 0, missingBytes: frame.size - frame.filled };
  }

  /**
   * Copies from `chunk`, which the caller may reuse afterwards. Calls `onFrame` for each complete frame and stops when
   * it returns false. Returns the number of bytes consumed. Throws BadFrameSize before it buffers any of an invalid
   * frame.
   */
  push(chunk: Buffer, onFrame: (frame: AssembledFrame) => boolean): number {
    let at = 0;
    while (at < chunk.length) {
      if (this.#frame === undefined) at += this.#takePrefix(chunk, at);
      const frame = this.#frame;
      if (frame === undefined) break;
      at += frame.add(chunk, at);
      const { buffer, filled, size } = frame;
      if (buffer === undefined || filled < size) break;
      this.#reset();
      this.#previousSize = size;
      if (!onFrame({ bytes: buffer.subarray(0, size), buffer })) break;
    }
    return at;
  }

  /**
   * Returns the memory for the bytes of the next `push`: their place in a large frame, or else `shared` or a part of it. It is
   * valid until the next `push` or `abandon`.
   */
  nextTarget(shared: Buffer): Buffer {
    if (this.#frame === undefined)
      return this.#previousSize < UNCOPIED_BYTES_MIN ? shared : shared.subarray(0, HEAD_BYTES);
    const { buffer, filled, size } = this.#frame;
    if (buffer === undefined || size < UNCOPIED_BYTES_MIN || filled === buffer.length) return shared;
    return buffer.subarray(filled, Math.min(size, filled + shared.length));
  }

  /** Discards the incomplete frame and returns its buffer to the pool. */
  abandon(): void {
    this.#frame?.release();
    this.#reset();
  }

  #takePrefix(chunk: Buffer, at: number): number {
    const count = Math.min(4 - this.#prefixBytes, chunk.length - at);
    chunk.copy(this.#prefix, this.#prefixBytes, at, at + count);
    this.#prefixBytes += count;
    if (this.#prefixBytes === 4) {
      const size = this.#prefix.readInt32BE(0);
      if (size <= 0 || size > this.frameBytesMax) throw new BadFrameSize(size, this.frameBytesMax);
      this.#frame = new PartialFrame(this.buffers, size, this.#previousSize);
    }
    return count;
  }

  #reset(): void {
    this.#frame = undefined;
    this.#prefixBytes = 0;
  }
}
