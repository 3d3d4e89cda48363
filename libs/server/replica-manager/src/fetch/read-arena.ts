const FIRST_BYTES = 64 * 1024;
/** Largest buffer that is retained between responses. It fits a 10 MiB replica fetch plus one large batch. */
const RETAINED_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Allocates buffers for records that are read from the log and then copied into a response. It reuses one buffer,
 * because touching fresh memory costs more than the copy. An allocated buffer is valid until the next `reset`.
 */
export class ReadArena {
  #buffer = Buffer.allocUnsafeSlow(FIRST_BYTES);
  #used = 0;

  /** Starts a new response. Buffers allocated earlier may be overwritten. */
  reset(): void {
    this.#used = 0;
    if (this.#buffer.length > RETAINED_BYTES_MAX) this.#buffer = Buffer.allocUnsafeSlow(FIRST_BYTES);
  }

  /** Allocates a buffer of exactly `bytes` bytes. */
  readonly take = (bytes: number): Buffer => {
    if (this.#used + bytes > this.#buffer.length) {
      this.#buffer = Buffer.allocUnsafeSlow(Math.max(this.#buffer.length * 2, bytes));
      this.#used = 0;
    }
    const taken = this.#buffer.subarray(this.#used, this.#used + bytes);
    this.#used += bytes;
    return taken;
  };
}
