import type { Counter } from '@milena/platform';
import type { QuotaWaiter, ReplicationQuota } from './replication-quota';

/** What a throttled replica wants to fetch. */
export interface ThrottledFetch {
  readonly bytesMax: number;
  /** Records by which the replica is behind the high watermark; undefined while that is unknown. */
  readonly lag: number | undefined;
}

export interface ReplicaThrottleOptions {
  /** Returns the quota that applies to the replica now; undefined if it is not throttled. */
  readonly quota: () => ReplicationQuota | undefined;
  /** Counts the bytes to which a quota applied. */
  readonly throttledBytes: Counter;
  /** Called when a replica that had to wait may fetch, or must retry. */
  readonly onReady: () => void;
}

/** Throttles the replication of one partition to one follower, on the leader's or on the follower's side. */
export class ReplicaThrottle implements QuotaWaiter {
  #quota: ReplicationQuota | undefined;
  #grantedBytes = 0;
  #lag: number | undefined;

  constructor(private readonly options: ReplicaThrottleOptions) {}

  /** Whether a quota applies to the replica now. Call it before `allowance`. */
  refresh(): boolean {
    const quota = this.options.quota();
    if (quota !== this.#quota) {
      this.release();
      this.#quota = quota;
    }
    return quota !== undefined;
  }

  /**
   * Returns the bytes that a lagging replica may fetch now, or undefined if it must wait. A waiting replica must try
   * again every QUOTA_RECHECK_MS. A grant stays valid until `replicated` or `release`.
   */
  allowance({ bytesMax, lag }: ThrottledFetch): number | undefined {
    const quota = this.#quota;
    if (quota === undefined) return bytesMax;
    if (lag !== undefined) quota.progressed((this.#lag ?? lag) - lag);
    this.#lag = lag;
    if (this.#grantedBytes === 0) this.#grantedBytes = quota.acquire(this, bytesMax);
    return this.#grantedBytes === 0 ? undefined : this.#grantedBytes;
  }

  grant(bytes: number): void {
    this.#grantedBytes = bytes;
    this.options.onReady();
  }

  /** Charges the bytes of a fetch response to the quota, whether or not they were granted. */
  replicated(bytes: number): void {
    const grantedBytes = this.#grantedBytes;
    if (this.#quota === undefined) return;
    this.#grantedBytes = 0;
    this.options.throttledBytes.add(bytes);
    if (grantedBytes > 0) this.#quota.settle({ grantedBytes, bytes });
    else this.#quota.count(bytes);
  }

  /** Stops waiting and returns an unused grant, because the replica is no longer to be delayed. */
  release(): void {
    this.#quota?.leave(this);
    if (this.#grantedBytes > 0) this.#quota?.settle({ grantedBytes: this.#grantedBytes, bytes: 0 });
    this.#grantedBytes = 0;
    this.#lag = undefined;
  }
}
