import type { ServerConfig } from '@milena/config-schema';
import type { ClientLimit } from './client-limit';

/** The token bucket of one quota. `left` is negative while the quota is exceeded. */
interface QuotaBucket {
  left: number;
  atMs: number;
}

/** Maximum number of token buckets. Above it, the oldest bucket is evicted, which resets its usage. */
const BUCKETS_MAX = 10_000;

/**
 * Tracks client quota usage with token buckets. A bucket refills at the quota's rate, up to the amount that the quota
 * allows in one window. A client that was idle may therefore burst, as with Kafka's windowed rates.
 */
export class QuotaBuckets {
  readonly #budgets = new Map<string, QuotaBucket>();

  constructor(private readonly windowMs: number) {}

  /**
   * Records usage and returns the throttle time, in milliseconds, for the clients that share the quota. The throttle
   * time is at most one window; any remaining debt carries over.
   */
  spend({ sharedBy, perSecond }: ClientLimit, amount: number, nowMs: number): number {
    const most = (perSecond * this.windowMs) / 1000;
    const budget = this.#budget(sharedBy, most, nowMs);
    const earned = ((nowMs - budget.atMs) * perSecond) / 1000;
    budget.left = Math.min(most, budget.left + earned) - amount;
    budget.atMs = nowMs;
    if (budget.left >= 0) return 0;
    return Math.min(this.windowMs, Math.ceil((-budget.left * 1000) / perSecond));
  }

  #budget(sharedBy: string, left: number, atMs: number): QuotaBucket {
    const known = this.#budgets.get(sharedBy);
    if (known !== undefined) return known;
    const [oldest] = this.#budgets.keys();
    if (this.#budgets.size >= BUCKETS_MAX && oldest !== undefined) this.#budgets.delete(oldest);
    const budget = { left, atMs };
    this.#budgets.set(sharedBy, budget);
    return budget;
  }
}

/** Creates the quota buckets for the window of `quota.window.num` times `quota.window.size.seconds`. */
export function createQuotaBuckets(server: ServerConfig): QuotaBuckets {
  return new QuotaBuckets(server.number('quota.window.num') * server.number('quota.window.size.seconds') * 1000);
}
