const LEAST_BYTES = 16 * 1024;
/** Uses in a row that need a fraction of the buffer, after which it is let go: some seconds of an idle stream. */
const SMALL_USES_MAX = 16;

/** One buffer for message after message, because fresh memory costs several times what is copied into it. */
export class ReusedBuffer {
  bytes = Buffer.allocUnsafeSlow(LEAST_BYTES);
  #smallUses = 0;

  /** Makes it hold `size` bytes; the first `kept` stay as they are. */
  grow(size: number, kept = 0): void {
    if (size <= this.bytes.length) return;
    const larger = Buffer.allocUnsafeSlow(Math.max(size, 2 * this.bytes.length));
    this.bytes.copy(larger, 0, 0, kept);
    this.bytes = larger;
  }

  /** A message of that size is done with, and nothing else is in the buffer. */
  used(size: number): void {
    this.#smallUses = size <= LEAST_BYTES ? this.#smallUses + 1 : 0;
    if (this.#smallUses >= SMALL_USES_MAX && this.bytes.length > LEAST_BYTES)
      this.bytes = Buffer.allocUnsafeSlow(LEAST_BYTES);
  }
}
