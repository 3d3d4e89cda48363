import { capacityFor } from '@milena/bytes';
import { POOLED_BYTES_MAX, type FrameBufferPool } from './frame-buffer-pool';

/** Initial allocation for a frame, regardless of its declared size. */
const FIRST_BYTES = 64 * 1024;

/** The received part of a frame, in a buffer of the pool. It grows as bytes arrive, because the declared size is untrusted. */
export class PartialFrame {
  /** The caller owns it once the frame is complete. Undefined until the first byte. */
  buffer: Buffer | undefined;
  /** Bytes received so far. */
  filled = 0;

  /** `provenBytes` is the size of a frame that the connection has sent. One of about that size gets its whole buffer at once. */
  constructor(
    private readonly buffers: FrameBufferPool,
    readonly size: number,
    private readonly provenBytes: number,
  ) {}

  /**
   * Copies the bytes of `chunk` from position `at` that belong to this frame. Returns their number. Bytes that were
   * read to their place cost nothing, because memmove returns at once.
   */
  add(chunk: Buffer, at: number): number {
    const count = Math.min(this.size - this.filled, chunk.length - at);
    if (count > 0) this.filled += chunk.copy(this.#bufferFor(this.filled + count), this.filled, at, at + count);
    return count;
  }

  /** Returns the buffer to the pool. */
  release(): void {
    if (this.buffer !== undefined) this.buffers.recycle(this.buffer);
    this.buffer = undefined;
  }

  #bufferFor(received: number): Buffer {
    const { buffer, size } = this;
    if (buffer !== undefined && buffer.length >= received) return buffer;
    const isSmall = received <= FIRST_BYTES && size > 2 * this.provenBytes;
    const capacity = isSmall ? FIRST_BYTES : Math.max(POOLED_BYTES_MAX, capacityFor({ received, size }));
    const grown = this.buffers.lend(Math.min(size, capacity));
    buffer?.copy(grown, 0, 0, this.filled);
    this.release();
    return (this.buffer = grown);
  }
}
