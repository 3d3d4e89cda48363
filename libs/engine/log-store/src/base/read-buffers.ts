import { freeBuffer } from '@milena/bytes';

/** Memory for records that wait to be sent, per log directory. */
const HELD_BYTES_MAX = 32 * 1024 * 1024;
/** Buffer sizes are multiples of this, so that reads of similar size can reuse a buffer. */
const SIZE_STEP_BYTES = 16 * 1024;

/** A buffer whose content waits to be sent. */
export interface HeldBuffer {
  /** Undefined after the buffer was taken away. Its holder must then read the content again. */
  buffer: Buffer | undefined;
  /** The part of `buffer` that is to be sent. A holder must not retain it, or taking the buffer away would free no memory. */
  content: Buffer | undefined;
}

/**
 * The buffers for records between their read and their transmission. They are reused, because touching fresh memory
 * costs more than the read. At the memory limit the oldest holder loses its buffer, so no read waits for a slow client.
 */
export class ReadBuffers {
  /** In the order of their reads. */
  readonly #unsent = new Set<HeldBuffer>();
  readonly #sent = new Set<HeldBuffer>();
  #heldBytes = 0;

  /**
   * Provides the memory for one read. Each `allocate` invalidates the previous one. `hold` returns the last buffer to
   * the pool, which preserves `content`, a part of that buffer, as long as it can.
   */
  forOneRead(): { readonly allocate: (bytes: number) => Buffer; readonly hold: (content: Buffer) => HeldBuffer } {
    let buffer: Buffer | undefined;
    return {
      allocate: (bytes) => {
        if (buffer !== undefined && buffer.length >= bytes) return buffer;
        if (buffer !== undefined) this.release(this.#hold(buffer));
        return (buffer = this.#take(bytes));
      },
      hold: (content) => this.#hold(buffer, content),
    };
  }

  #take(bytes: number): Buffer {
    const size = Math.ceil(bytes / SIZE_STEP_BYTES) * SIZE_STEP_BYTES;
    const fits = ({ length }: Buffer): boolean => length >= size && length <= 2 * size;
    for (const held of this.#sent) {
      const { buffer } = held;
      if (buffer === undefined || !fits(buffer)) continue;
      this.#evict(held);
      return buffer;
    }
    for (const holders of [this.#sent, this.#unsent]) {
      for (const held of holders) {
        if (this.#heldBytes + size <= HELD_BYTES_MAX) break;
        const { buffer } = held;
        this.#evict(held);
        if (buffer === undefined) continue;
        if (fits(buffer)) return buffer;
        freeBuffer(buffer);
      }
    }
    return Buffer.allocUnsafeSlow(size);
  }

  #hold(buffer: Buffer | undefined, content?: Buffer): HeldBuffer {
    const held = { buffer, content };
    this.#unsent.add(held);
    this.#heldBytes += buffer?.length ?? 0;
    return held;
  }

  /** Allows the next read to reuse the buffer. */
  release(held: HeldBuffer): void {
    if (this.#unsent.delete(held)) this.#sent.add(held);
  }

  /** Takes a buffer out of the pool, so that no read can take it away. The returned function releases it. */
  pin(held: HeldBuffer): () => void {
    const { buffer } = held;
    this.#evict(held);
    return () => this.release(this.#hold(buffer));
  }

  /** Frees the released buffers. */
  trim(): void {
    for (const held of this.#sent) this.#evict(held);
  }

  #evict(held: HeldBuffer): void {
    this.#unsent.delete(held);
    this.#sent.delete(held);
    this.#heldBytes -= held.buffer?.length ?? 0;
    held.buffer = held.content = undefined;
  }
}
