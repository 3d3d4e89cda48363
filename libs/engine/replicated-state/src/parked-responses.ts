import { failure, type ErrorName, type Failure, type Offset, type Result } from '@milena/model';
import type { Timer, Timers } from '@milena/platform';
import type { LeadershipFailures } from './leadership-failures';

/** A response that is delayed until the log is committed up to an offset. */
interface ParkedResponse {
  /** The response may be sent once the log is committed up to this offset. */
  readonly offset: Offset;
  /** True if the request appended records; false if it only waits for uncommitted records that it read. */
  readonly appended: boolean;
  release(): void;
  abandon(error: Failure): void;
}

/** The conditions under which a response is delayed. */
export interface ParkOptions {
  readonly offset: Offset;
  /** True if the request appended records; false if it only waits for uncommitted records that it read. */
  readonly appended: boolean;
  readonly timeoutMs: number;
  /** Called just before the response is sent, with the error code, or undefined on success. */
  onEnd(error: ErrorName | undefined): void;
}

/**
 * The responses that wait for a commit, in offset order, each with a timeout (Kafka's DeferredEventQueue). After a
 * timeout, the caller gets an error that means "outcome unknown": its records are in the log and may still be
 * committed.
 */
export class ParkedResponses {
  readonly #timers: Timers;
  readonly #waiting = new Set<ParkedResponse>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** Waits until `offset` is committed, then resolves with `respond()`. Offsets must not decrease from call to call. */
  park<Response>(options: ParkOptions, respond: () => Response): Promise<Result<Response>> {
    const { offset, appended, timeoutMs } = options;
    return new Promise((resolve) => {
      const finish = (outcome: Result<Response>) => {
        if (!this.#waiting.delete(parked)) return;
        timer.cancel();
        options.onEnd(outcome.ok ? undefined : outcome.error.code);
        resolve(outcome);
      };
      const parked: ParkedResponse = {
        offset,
        appended,
        release: () => finish({ ok: true, value: respond() }),
        abandon: (error) => finish({ ok: false, error }),
      };
      this.#waiting.add(parked);
      const timer: Timer = this.#timers.after(timeoutMs, () =>
        finish(
          failure('REQUEST_TIMED_OUT', `the change was not committed within ${timeoutMs} ms; it may still take effect`),
        ),
      );
    });
  }

  /** Completes all responses that wait for an offset up to `committed`. */
  releaseUpTo(committed: Offset): void {
    for (const parked of this.#waiting) {
      if (parked.offset > committed) return;
      parked.release();
    }
  }

  /** Fails all waiting responses because this node is no longer the leader. */
  abandonAll({ notLeading, outcomeUnknown }: LeadershipFailures): void {
    for (const parked of this.#waiting) {
      parked.abandon(
        parked.appended
          ? { code: outcomeUnknown, message: 'leadership was lost before the commit; the change may still take effect' }
          : { code: notLeading, message: 'leadership was lost before the state that the request read was committed' },
      );
    }
  }
}
