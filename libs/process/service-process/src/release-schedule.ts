/** A process is idle if its event loop utilization is below this value. */
const IDLE_UTILIZATION = 0.1;
/** Minimum heap growth that is worth a GC pause. The young generation alone grows by 14 MiB under load. */
const EXCESS_BYTES = 12 * 1024 * 1024;
/**
 * Maximum old generation size for a forced GC. The pause grows with live data, to seconds at a few hundred MiB, so
 * larger heaps are left to V8's incremental GC.
 */
const OLD_BYTES_MAX = 96 * 1024 * 1024;
/** Minimum time between two forced GCs, as a multiple of the last pause: pauses take at most 1% of the time. */
const INTERVAL_PER_PAUSE = 100;
/**
 * Minimum time between two releases with no burst in between. Doubles each time, because memory that grows back
 * immediately is in use.
 */
const QUIET_WAIT_MS = 30_000;
const QUIET_WAIT_MS_MAX = 600_000;

/** A sample of the load and heap size of the process. */
export interface HeapSample {
  /** Time of the sample, on a monotonic clock. */
  readonly nowMs: number;
  /** Event loop utilization since the previous sample, 0 to 1. */
  readonly utilization: number;
  /** Total heap size, used or not. */
  readonly heapBytes: number;
  /** Bytes used outside the young generation: an upper bound on long-lived data. */
  readonly oldBytes: number;
}

/** Decides when a process that is idle after a burst forces a GC to release memory. */
export class ReleaseSchedule {
  #notBeforeMs = -Infinity;
  #quietWaitMs = QUIET_WAIT_MS;
  #quietUntilMs = -Infinity;
  /** The largest heap since the last release. V8 may shrink the heap itself, but then returns less memory than a release. */
  #peakBytes = 0;

  constructor(
    /** The heap size at start-up or after the last release. */
    private restBytes: number,
  ) {}

  /** Whether to force a GC now. */
  isDue({ nowMs, utilization, heapBytes, oldBytes }: HeapSample): boolean {
    this.#peakBytes = Math.max(this.#peakBytes, heapBytes);
    if (utilization >= IDLE_UTILIZATION) {
      this.#quietWaitMs = QUIET_WAIT_MS;
      this.#quietUntilMs = -Infinity;
      return false;
    }
    if (nowMs < this.#notBeforeMs || nowMs < this.#quietUntilMs) return false;
    return this.#peakBytes > this.restBytes + EXCESS_BYTES && oldBytes <= OLD_BYTES_MAX;
  }

  /** Records a forced GC that has just finished. */
  released({ nowMs, pauseMs, heapBytes }: { nowMs: number; pauseMs: number; heapBytes: number }): void {
    this.restBytes = heapBytes;
    this.#peakBytes = heapBytes;
    this.#notBeforeMs = nowMs + INTERVAL_PER_PAUSE * pauseMs;
    this.#quietUntilMs = nowMs + this.#quietWaitMs;
    this.#quietWaitMs = Math.min(QUIET_WAIT_MS_MAX, 2 * this.#quietWaitMs);
  }
}
