import { TokenBucket, type TokenRate } from '@milena/model';
import type { Clock, Timer, Timers } from '@milena/platform';

/** The unused rate of at most this long can be spent at once. It makes up for timers that fire late. */
const BURST_MS = 100;
/** A grant is at most the rate of this long, so that a low rate is not spent in rare large fetches. */
const GRANT_MS = 500;
/** Bytes that were never delayed are forgotten after this long, as in Kafka's default quota window. */
const WINDOW_MS = 11_000;
/** Interval at which a replica that waits for a quota must retry, to show that it still needs the quota. */
export const QUOTA_RECHECK_MS = 1_000;
const ABANDONED_MS = 5 * QUOTA_RECHECK_MS;
/** Time without progress after which a quota counts as too low. */
const STALL_MS = 60_000;

/** A replica that waits for its turn. */
export interface QuotaWaiter {
  /** Ends the wait. `bytes` were charged to the quota and may be fetched; 0 means that the replica must retry. */
  grant(bytes: number): void;
}

export interface ReplicationQuotaOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Called once a minute while replicas wait for the quota and their total lag does not shrink. */
  readonly onStalled: (state: { readonly bytesPerSecond: number; readonly waitingReplicas: number }) => void;
}

/**
 * One rate that throttled replicas share: a token bucket with a first-in, first-out queue. A grant is charged in
 * advance and corrected afterwards. The balance may become negative, so a batch larger than the rate is replicated too,
 * and delays the next grant for as long as it takes at that rate.
 */
export class ReplicationQuota {
  readonly #queue = new Map<QuotaWaiter, { readonly bytesMax: number; readonly requestedMs: number }>();
  readonly #bucket = new TokenBucket();
  #rate: TokenRate;
  #timer: Timer | undefined;
  /** The records by which the replicas' total lag has shrunk since `sinceMs`, and when a replica last waited. */
  #progress = { records: 0, sinceMs: 0, waitedMs: -Infinity };
  #isStalled = false;

  constructor(
    private readonly options: ReplicationQuotaOptions,
    bytesPerSecond: number,
  ) {
    this.#rate = { perSecond: bytesPerSecond, burstMs: BURST_MS };
  }

  /** Whether replicas wait for this quota, and their total lag did not shrink in the last full minute. */
  get isStalled(): boolean {
    return this.#isStalled && this.options.clock.monotonicMs() - this.#progress.waitedMs < ABANDONED_MS;
  }

  setRate(bytesPerSecond: number): void {
    if (bytesPerSecond === this.#rate.perSecond) return;
    // The time so far counts at the former rate.
    this.#charge(0);
    this.#rate = { ...this.#rate, perSecond: bytesPerSecond };
    this.#schedule();
  }

  /** Grants up to `bytesMax` bytes now, or returns 0 and queues the waiter. A queued waiter keeps its place. */
  acquire(waiter: QuotaWaiter, bytesMax: number): number {
    if (this.#queue.size === 0 && this.#balanceBytes() > 0) return this.#take(bytesMax);
    this.#queue.set(waiter, { bytesMax, requestedMs: this.options.clock.monotonicMs() });
    if (this.#timer === undefined) this.#schedule();
    return 0;
  }

  /** Removes a waiter from the queue. */
  leave(waiter: QuotaWaiter): void {
    this.#queue.delete(waiter);
  }

  /** Corrects the charge of a grant by the bytes that were in fact replicated. */
  settle({ grantedBytes, bytes }: { readonly grantedBytes: number; readonly bytes: number }): void {
    this.#charge(bytes - grantedBytes);
    this.#schedule();
  }

  /** Charges bytes that were replicated without a grant, such as those of a replica in the ISR. */
  count(bytes: number): void {
    const bytesMax = Math.max(0, this.#balanceBytes() + this.#bytesIn(WINDOW_MS));
    this.#charge(Math.min(bytes, bytesMax));
  }

  /** Records that the lag of a throttled replica shrank by `records`, or grew if that is negative. */
  progressed(records: number): void {
    this.#progress.records += records;
  }

  /** Stops the timer and drops the waiters. */
  close(): void {
    this.#queue.clear();
    this.#schedule();
  }

  #bytesIn(ms: number): number {
    return (this.#rate.perSecond * ms) / 1000;
  }

  #balanceBytes(): number {
    return this.#bucket.balance(this.#rate, this.options.clock.monotonicMs());
  }

  #charge(bytes: number): void {
    this.#bucket.take(this.#rate, bytes, this.options.clock.monotonicMs());
  }

  #take(bytesMax: number): number {
    const bytes = Math.max(1, Math.min(bytesMax, Math.floor(this.#bytesIn(GRANT_MS))));
    this.#charge(bytes);
    return bytes;
  }

  #schedule(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#queue.size === 0) return;
    const debtMs = this.#bucket.debtMs(this.#rate, this.options.clock.monotonicMs());
    const delayMs = this.#rate.perSecond === 0 ? QUOTA_RECHECK_MS : Math.min(QUOTA_RECHECK_MS, Math.floor(debtMs) + 1);
    this.#timer = this.options.timers.after(delayMs, () => this.#serve());
  }

  #serve(): void {
    const nowMs = this.options.clock.monotonicMs();
    this.#checkProgress(nowMs);
    const grants: [QuotaWaiter, number][] = [];
    for (const [waiter, { bytesMax, requestedMs }] of this.#queue) {
      const isAbandoned = nowMs - requestedMs > ABANDONED_MS;
      if (!isAbandoned && this.#balanceBytes() <= 0) break;
      this.#queue.delete(waiter);
      grants.push([waiter, isAbandoned ? 0 : this.#take(bytesMax)]);
    }
    this.#schedule();
    // Last, because a waiter fetches at once and so calls this quota again.
    for (const [waiter, bytes] of grants) waiter.grant(bytes);
  }

  #checkProgress(nowMs: number): void {
    const { records, sinceMs, waitedMs } = this.#progress;
    const wasIdle = nowMs - waitedMs > ABANDONED_MS;
    this.#progress.waitedMs = nowMs;
    if (!wasIdle && nowMs - sinceMs < STALL_MS) return;
    this.#progress = { records: 0, sinceMs: nowMs, waitedMs: nowMs };
    this.#isStalled = !wasIdle && records <= 0;
    if (this.#isStalled)
      this.options.onStalled({ bytesPerSecond: this.#rate.perSecond, waitingReplicas: this.#queue.size });
  }
}
