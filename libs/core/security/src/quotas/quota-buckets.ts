import type { ServerConfig } from '@milena/config-schema';
import { LruCache, TokenBucket } from '@milena/model';
import type { ClientLimit } from './client-limit';

/** Maximum number of token buckets. Above it, the oldest bucket is evicted, which resets its usage. */
const BUCKETS_MAX = 10_000;

/**
 * Tracks client quota usage with token buckets. A bucket refills at the quota's rate, up to the amount that the quota
 * allows in one window. A client that was idle may therefore burst, as with Kafka's windowed rates.
 */
export class QuotaBuckets {
  readonly #buckets = new LruCache<string, TokenBucket>(BUCKETS_MAX);

  constructor(private readonly windowMs: number) {}

  /**
   * Records usage and returns the throttle time, in milliseconds, for the clients that share the quota. The throttle
   * time is at most one window; any remaining debt carries over.
   */
  spend({ sharedBy, perSecond }: ClientLimit, amount: number, nowMs: number): number {
    const rate = { perSecond, burstMs: this.windowMs };
    const bucket = this.#bucketOf(sharedBy);
    bucket.take(rate, amount, nowMs);
    return Math.min(this.windowMs, Math.ceil(bucket.debtMs(rate, nowMs)));
  }

  #bucketOf(sharedBy: string): TokenBucket {
    const known = this.#buckets.peek(sharedBy);
    if (known !== undefined) return known;
    const bucket = new TokenBucket();
    this.#buckets.set(sharedBy, bucket);
    return bucket;
  }
}

/** Creates the quota buckets for the window of `quota.window.num` times `quota.window.size.seconds`. */
export function createQuotaBuckets(server: ServerConfig): QuotaBuckets {
  return new QuotaBuckets(server.number('quota.window.num') * server.number('quota.window.size.seconds') * 1000);
}
