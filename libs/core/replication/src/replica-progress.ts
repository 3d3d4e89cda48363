import { NO_OFFSET, ZERO_OFFSET, type Offset } from '@milena/model';

/** One fetch of a follower as its leader sees it. */
export interface FollowerFetch {
  readonly replicaId: number;
  /** Broker epoch the follower fetched with. */
  readonly brokerEpoch: number;
  /** The follower's log end offset. */
  readonly fetchOffset: Offset;
  /** The follower's log start offset. Default: 0. */
  readonly logStartOffset?: Offset;
  /** The offset below which the follower's log is compacted and fsynced. Default: 0. */
  readonly cleanOffset?: Offset;
  /** See `ReplicaFetchPartition.localLogStartOffset`. */
  readonly localLogStartOffset?: Offset | undefined;
  /** Monotonic time of the fetch in milliseconds. */
  readonly nowMs: number;
}

/**
 * The progress of one follower in the current leader epoch. `lastCaughtUpMs` is the last time at which the follower had
 * all of the leader's records. As in Kafka, a fetch at the leader's log end offset sets it to now, and a fetch that
 * reaches the log end offset as of the previous fetch sets it to the time of that fetch.
 */
export class ReplicaProgress {
  #logEndOffset: Offset = NO_OFFSET;
  #logStartOffset = 0;
  #cleanOffset = ZERO_OFFSET;
  #localLogStartOffset: Offset | undefined;
  #brokerEpoch = -1;
  #isStalled = false;
  #lastCaughtUpMs: number;
  #lastFetchMs = Number.NEGATIVE_INFINITY;
  #leaderEndAtLastFetch = Number.POSITIVE_INFINITY;

  /** An ISR member starts as caught up at `nowMs`; any other replica starts as never caught up. */
  constructor(
    readonly replicaId: number,
    inSync: boolean,
    nowMs: number,
  ) {
    this.#lastCaughtUpMs = inSync ? nowMs : Number.NEGATIVE_INFINITY;
  }

  /** NO_OFFSET until the follower's first fetch in this leader epoch. */
  get logEndOffset(): Offset {
    return this.#logEndOffset;
  }

  /** The follower's log start offset as of its last fetch; 0 until the first. */
  get logStartOffset(): number {
    return this.#logStartOffset;
  }

  /** The clean offset of the follower's last fetch; 0 until its first in this leader epoch. */
  get cleanOffset(): Offset {
    return this.#cleanOffset;
  }

  /** The local log start offset of the follower's last fetch; undefined if that fetch had none. */
  get localLogStartOffset(): Offset | undefined {
    return this.#localLogStartOffset;
  }

  /** The broker epoch of the follower's last fetch; -1 until the first. */
  get brokerEpoch(): number {
    return this.#brokerEpoch;
  }

  /**
   * Whether the follower has reported a stalled log directory, and has not caught up since. A fetch alone proves nothing: a
   * disk that has stalled because it was full may take no further records.
   */
  get isStalled(): boolean {
    return this.#isStalled;
  }

  /** Records that the follower's log directory is stalled. */
  stalled(): void {
    this.#isStalled = true;
    this.#leaderEndAtLastFetch = Number.POSITIVE_INFINITY;
  }

  /** Whether a read from `offset` is within the follower's log, as of its last fetch. */
  canServe(offset: Offset): boolean {
    return this.#logStartOffset <= offset && offset <= this.#logEndOffset;
  }

  /** Records a fetch. */
  fetched(fetch: FollowerFetch, leaderEndOffset: Offset): void {
    if (fetch.fetchOffset >= leaderEndOffset) {
      this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, fetch.nowMs);
    } else if (fetch.fetchOffset >= this.#leaderEndAtLastFetch) {
      this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, this.#lastFetchMs);
    }
    if (fetch.fetchOffset >= Math.min(leaderEndOffset, this.#leaderEndAtLastFetch)) this.#isStalled = false;
    this.#logEndOffset = fetch.fetchOffset;
    this.#logStartOffset = fetch.logStartOffset ?? 0;
    this.#cleanOffset = fetch.cleanOffset ?? ZERO_OFFSET;
    this.#localLogStartOffset = fetch.localLogStartOffset;
    this.#brokerEpoch = fetch.brokerEpoch;
    this.#leaderEndAtLastFetch = leaderEndOffset;
    this.#lastFetchMs = fetch.nowMs;
  }

  /** Whether the follower is at the leader's log end offset, or was caught up within the last `lagTimeMaxMs`. */
  isCaughtUp(leaderEndOffset: Offset, nowMs: number, lagTimeMaxMs: number): boolean {
    return this.#logEndOffset === leaderEndOffset || nowMs - this.#lastCaughtUpMs <= lagTimeMaxMs;
  }
}
