import { POOLED_BYTES_MAX, type FrameBufferPool } from './frame-buffer-pool';

/** Initial allocation for a frame, regardless of its declared size. */
const FIRST_BYTES = 64 * 1024;

/**
 * The received part of a frame, in pooled buffers. Memory is allocated as bytes arrive, because the declared size is
 * untrusted. A large frame is stored in chunks that are joined once, when it is complete: growing a single buffer would
 * block the event loop repeatedly for frames that never complete.
 */
export class FrameChunks {
  #chunks: Buffer[] = [];
  #filled = 0;
  /** Bytes used in the last chunk. */
  #filledOfLast = 0;
  #heldBytes = 0;

  constructor(
    private readonly buffers: FrameBufferPool,
    private readonly size: number,
  ) {}

  /** Bytes received so far. */
  get filled(): number {
    return this.#filled;
  }

  /** Total size of the allocated buffers. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** Copies the bytes of `chunk` from position `at` that belong to this frame. Returns their number. */
  add(chunk: Buffer, at: number): number {
    const count = Math.min(this.size - this.#filled, chunk.length - at);
    for (let copied = 0; copied < count;) {
      const piece = this.#writableChunk();
      const part = Math.min(count - copied, piece.length - this.#filledOfLast);
      chunk.copy(piece, this.#filledOfLast, at + copied, at + copied + part);
      copied += part;
      this.#filled += part;
      this.#filledOfLast += part;
    }
    return count;
  }

  /** Returns one pooled buffer with all received bytes. The caller then owns it, and this object is empty. */
  join(): Buffer {
    const [first] = this.#chunks;
    if (first !== undefined && this.#chunks.length === 1) {
      this.#chunks = [];
      return first;
    }
    const complete = this.buffers.lend(this.#filled);
    let at = 0;
    for (const piece of this.#chunks) at += piece.copy(complete, at, 0, Math.min(piece.length, this.#filled - at));
    this.release();
    return complete;
  }

  /** Returns the buffers to the pool. */
  release(): void {
    for (const piece of this.#chunks) this.buffers.recycle(piece);
    this.#chunks = [];
  }

  #writableChunk(): Buffer {
    const last = this.#chunks.at(-1);
    if (last === undefined) return this.#lend(Math.min(this.size, FIRST_BYTES));
    if (this.#filledOfLast < last.length) return last;
    // Allocate as much as has been received, which doubles the capacity.
    if (this.size > POOLED_BYTES_MAX) return this.#lend(Math.min(this.#filled, POOLED_BYTES_MAX));
    this.#chunks = [];
    const grown = this.#lend(this.size);
    this.#filledOfLast = last.copy(grown);
    this.#heldBytes -= last.length;
    this.buffers.recycle(last);
    return grown;
  }

  #lend(bytes: number): Buffer {
    const piece = this.buffers.lend(bytes);
    this.#chunks.push(piece);
    this.#heldBytes += piece.length;
    this.#filledOfLast = 0;
    return piece;
  }
}
