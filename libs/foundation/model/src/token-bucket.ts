/** The rate at which a `TokenBucket` fills, and how much it holds. */
export interface TokenRate {
  /** Tokens that are added per second. Finite, and not negative. */
  readonly perSecond: number;
  /** The bucket holds at most the tokens of this many milliseconds, which may then be taken at once. */
  readonly burstMs: number;
}

/**
 * A token bucket that starts full and may be overdrawn. The caller decides whether a debt means delay or rejection.
 * Every call names the rate, so that it can be reconfigured: it applies to the time since the previous call. `nowMs`
 * is monotonic time.
 */
export class TokenBucket {
  #tokens = Infinity;
  #refilledMs = 0;

  /** Returns the tokens in the bucket, which are negative while it is overdrawn. */
  balance({ perSecond, burstMs }: TokenRate, nowMs: number): number {
    const added = (perSecond * (nowMs - this.#refilledMs)) / 1000;
    this.#tokens = Math.min((perSecond * burstMs) / 1000, this.#tokens + added);
    this.#refilledMs = nowMs;
    return this.#tokens;
  }

  /** Takes tokens, even if that overdraws the bucket. A negative number gives tokens back. */
  take(rate: TokenRate, tokens: number, nowMs: number): void {
    this.#tokens = this.balance(rate, nowMs) - tokens;
  }

  /** Returns the milliseconds until the debt is repaid: 0 without a debt, and Infinity for a debt at a rate of 0. */
  debtMs(rate: TokenRate, nowMs: number): number {
    const balance = this.balance(rate, nowMs);
    return balance >= 0 ? 0 : (-balance * 1000) / rate.perSecond;
  }

  /** Whether the bucket is as full as a new one, so that discarding it loses nothing. */
  isFull(rate: TokenRate, nowMs: number): boolean {
    return this.balance(rate, nowMs) >= (rate.perSecond * rate.burstMs) / 1000;
  }
}
