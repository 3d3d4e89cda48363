import { allocateHoldable, freeBuffer, LARGE_BYTES } from '@milena/bytes';

/** Buffers below this size are not pooled, because Node's own slab allocator is just as cheap. */
const POOLED_BYTES_MIN = 16 * 1024;
/** Buffers above this size are freed immediately: such frames are rare, and pooling them would pin the memory. */
export const POOLED_BYTES_MAX = 2 * 1024 * 1024;

/** The pooled buffers of one size, and their lowest count since the last trim. */
interface SizeClass {
  readonly buffers: Buffer[];
  fewest: number;
}

/**
 * A buffer pool for requests and responses: allocating 128 KiB or more costs several times the CPU of reusing a buffer.
 * Pooled buffers have power-of-two sizes and a bounded total size, and are freed when unused for a while. The pool also
 * counts all bytes in use.
 */
export class FrameBufferPool {
  readonly #pooled = new Map<number, SizeClass>();
  #pooledBytes = 0;
  #lentBytes = 0;

  constructor(readonly pooledBytesMax = 32 * 1024 * 1024) {}

  /** Bytes of the buffers that are in use. */
  get lentBytes(): number {
    return this.#lentBytes;
  }

  /** Returns an uninitialized buffer of at least `size` bytes. */
  lend(size: number): Buffer {
    const buffer = this.#find(size);
    this.#lentBytes += buffer.length;
    return buffer;
  }

  /** Adds the size of a buffer that belongs to someone else to `lentBytes`. The returned function subtracts it. */
  count(bytes: number): () => void {
    this.#lentBytes += bytes;
    return () => void (this.#lentBytes -= bytes);
  }

  #find(size: number): Buffer {
    if (size < POOLED_BYTES_MIN) return Buffer.allocUnsafe(size);
    if (size > LARGE_BYTES) return allocateHoldable(size);
    if (size > POOLED_BYTES_MAX) return Buffer.allocUnsafeSlow(size);
    const rounded = 2 ** Math.ceil(Math.log2(size));
    const shelf = this.#pooled.get(rounded);
    const pooled = shelf?.buffers.pop();
    if (shelf === undefined || pooled === undefined) return Buffer.allocUnsafeSlow(rounded);
    shelf.fewest = Math.min(shelf.fewest, shelf.buffers.length);
    this.#pooledBytes -= rounded;
    return pooled;
  }

  /** Returns a buffer to the pool. The caller must not use it afterwards. */
  recycle(buffer: Buffer): void {
    const size = buffer.length;
    this.#lentBytes -= size;
    if (size < POOLED_BYTES_MIN) return;
    if (size > POOLED_BYTES_MAX || this.#pooledBytes + size > this.pooledBytesMax) return freeBuffer(buffer);
    const shelf = this.#pooled.get(size);
    if (shelf === undefined) this.#pooled.set(size, { buffers: [buffer], fewest: 0 });
    else shelf.buffers.push(buffer);
    this.#pooledBytes += size;
  }

  /** Frees the pooled buffers that have not been used since the last call. */
  trim(): void {
    for (const [size, shelf] of this.#pooled) {
      const unneeded = shelf.buffers.splice(0, shelf.fewest);
      this.#pooledBytes -= unneeded.length * size;
      unneeded.forEach(freeBuffer);
      shelf.fewest = shelf.buffers.length;
    }
  }
}
