import { exponentialBackoffMs, type Offset } from '@milena/model';
import type { Clock } from '@milena/platform';
import type { RemoteError } from '../remote-result';
import { covers, type OffsetRange } from './remote-catalog';

const RETRY_BACKOFF = { initialMs: 200, maxMs: 10_000 };
const FAILURES_MAX = 16;
/** A failure that no reader has met again is reported for this time. */
const RETAINED_MS = 15 * 60_000;

/** The last failure to read a range of offsets. */
export interface ReadFailure extends OffsetRange {
  readonly error: RemoteError;
  /** The number of failures in a row before this one. */
  readonly retries: number;
  /** Milliseconds since 1970. */
  readonly timeMs: number;
  /** The monotonic time before which the range is not downloaded again. */
  readonly retryAtMs: number;
}

/** The ranges of one remote log whose last download failed, each with an exponential backoff. */
export class ReadFailures {
  /** The oldest first. */
  #failures: ReadFailure[] = [];

  constructor(private readonly clock: Clock) {}

  get latest(): ReadFailure | undefined {
    return this.#failures.at(-1);
  }

  at(offset: Offset): ReadFailure | undefined {
    return this.#failures.findLast((each) => covers(each, offset));
  }

  add({ baseOffset, endOffset }: OffsetRange, error: RemoteError): void {
    const former = this.at(baseOffset);
    const nowMs = this.clock.monotonicMs();
    // Loads that were in flight together count as one failure.
    const retries = former === undefined ? 0 : former.retries + (nowMs < former.retryAtMs ? 0 : 1);
    const retryAtMs = nowMs + exponentialBackoffMs(RETRY_BACKOFF, retries);
    const others = this.#failures.filter((each) => each.baseOffset < baseOffset || each.endOffset > endOffset);
    const added = { baseOffset, endOffset, error, retries, retryAtMs, timeMs: this.clock.wallMs() };
    this.#failures = [...others.slice(1 - FAILURES_MAX), added];
  }

  /** Forgets the failures that overlap a range that has been read. */
  clear({ baseOffset, endOffset }: OffsetRange): void {
    this.#failures = this.#failures.filter((each) => each.endOffset <= baseOffset || each.baseOffset >= endOffset);
  }

  /** Forgets old failures, and those of records below the start of the remote log. */
  expire(startOffset: number): void {
    const beforeMs = this.clock.monotonicMs() - RETAINED_MS;
    this.#failures = this.#failures.filter((each) => each.endOffset > startOffset && each.retryAtMs > beforeMs);
  }
}
