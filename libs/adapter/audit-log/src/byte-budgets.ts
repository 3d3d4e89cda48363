const HOUR_MS = 3_600_000;
/** Maximum number of keys with their own budget. Further keys share one budget. */
const KEYS_MAX = 10_000;
const SHARED_KEY = '';

/**
 * A token bucket of bytes for each key, which holds at most `bytesPerHour` and refills at that rate. A key with any balance may
 * overdraw it once, so that small records cannot starve a large one.
 */
export class ByteBudgets {
  /**
   * The time at which each bucket will be full again, least recently charged first. A key without an entry has a full
   * bucket.
   */
  readonly #fullAtMs = new Map<string, number>();

  constructor(
    private readonly bytesPerHour: number,
    private readonly nowMs: () => number,
  ) {}

  /** Whether the key has bytes left. */
  hasBalance(key: string): boolean {
    return (this.#fullAtMs.get(this.#bucketOf(key)) ?? 0) - this.nowMs() < HOUR_MS;
  }

  /** Takes bytes from the key's budget. */
  charge(key: string, bytes: number): void {
    const bucket = this.#bucketOf(key);
    const nowMs = this.nowMs();
    const fullAtMs = Math.max(nowMs, this.#fullAtMs.get(bucket) ?? 0) + (bytes * HOUR_MS) / this.bytesPerHour;
    this.#fullAtMs.delete(bucket);
    this.#fullAtMs.set(bucket, fullAtMs);
  }

  #bucketOf(key: string): string {
    for (const [oldest, fullAtMs] of this.#fullAtMs) {
      if (fullAtMs > this.nowMs()) break;
      this.#fullAtMs.delete(oldest);
    }
    return this.#fullAtMs.has(key) || this.#fullAtMs.size < KEYS_MAX ? key : SHARED_KEY;
  }
}
