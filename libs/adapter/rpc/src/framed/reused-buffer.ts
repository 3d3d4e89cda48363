const LEAST_BYTES = 16 * 1024;
/** Consecutive small messages after which a large buffer is freed. On an idle stream this takes a few seconds. */
const SMALL_USES_MAX = 16;

/**
 * A buffer that is reused for successive messages, because allocating memory costs several times as much as copying
 * into it.
 */
export class ReusedBuffer {
  bytes = Buffer.allocUnsafeSlow(LEAST_BYTES);
  #smallUses = 0;

  /** Grows the buffer to at least `size` bytes and preserves its first `retainedLength` bytes. */
  grow(size: number, retainedLength = 0): void {
    if (size <= this.bytes.length) return;
    const larger = Buffer.allocUnsafeSlow(Math.max(size, 2 * this.bytes.length));
    this.bytes.copy(larger, 0, 0, retainedLength);
    this.bytes = larger;
  }

  /** Reports that a message of `size` bytes has been processed and that the buffer is now empty. */
  used(size: number): void {
    this.#smallUses = size <= LEAST_BYTES ? this.#smallUses + 1 : 0;
    if (this.#smallUses >= SMALL_USES_MAX && this.bytes.length > LEAST_BYTES)
      this.bytes = Buffer.allocUnsafeSlow(LEAST_BYTES);
  }
}
