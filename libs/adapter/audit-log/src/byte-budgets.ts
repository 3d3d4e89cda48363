import { TokenBucket, type TokenRate } from '@milena/model';

const HOUR_MS = 3_600_000;
/** Maximum number of keys with their own budget. Further keys share one budget. */
const KEYS_MAX = 10_000;
const SHARED_KEY = '';

/**
 * A token bucket of bytes for each key, which holds at most `bytesPerHour` and refills at that rate. A key with any balance may
 * overdraw it once, so that small records cannot starve a large one.
 */
export class ByteBudgets {
  /** The buckets, least recently charged first. A key without an entry has a full bucket. */
  readonly #buckets = new Map<string, TokenBucket>();
  readonly #rate: TokenRate;

  constructor(
    bytesPerHour: number,
    private readonly nowMs: () => number,
  ) {
    this.#rate = { perSecond: (bytesPerHour * 1000) / HOUR_MS, burstMs: HOUR_MS };
  }

  /** Whether the key has bytes left. */
  hasBalance(key: string): boolean {
    const bucket = this.#buckets.get(this.#bucketKey(key));
    return bucket === undefined || bucket.balance(this.#rate, this.nowMs()) > 0;
  }

  /** Takes bytes from the key's budget. */
  charge(key: string, bytes: number): void {
    const bucketKey = this.#bucketKey(key);
    const bucket = this.#buckets.get(bucketKey) ?? new TokenBucket();
    bucket.take(this.#rate, bytes, this.nowMs());
    this.#buckets.delete(bucketKey);
    this.#buckets.set(bucketKey, bucket);
  }

  #bucketKey(key: string): string {
    for (const [oldest, bucket] of this.#buckets) {
      if (!bucket.isFull(this.#rate, this.nowMs())) break;
      this.#buckets.delete(oldest);
    }
    return this.#buckets.has(key) || this.#buckets.size < KEYS_MAX ? key : SHARED_KEY;
  }
}
