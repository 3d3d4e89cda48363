import { failure, type Result } from '@milena/model';
import type { RateLimitedWarning } from '@milena/platform';
import { CONTROLLER_LIMITS } from '../controller-server-options';

/** An upper bound of what one call appends to the metadata log. */
export interface WriteSize {
  readonly changes: number;
  readonly bytes: number;
}

/** A call that has been submitted to the controller. The wrapper tells that moment apart from the commit. */
export interface Submitted<T> {
  readonly outcome: Promise<Result<T>>;
}

/**
 * Limits the ZooKeeper writes in flight. This leaves capacity in the metadata log for broker and admin operations, and
 * ensures that the cache of recent calls covers every call whose outcome a failover leaves unknown.
 */
export class WriteAdmission {
  #changes = 0;
  #bytes = 0;
  #throttledCalls = 0;
  /** The call that is being decided in slices. Other calls wait, because they would make its decision obsolete. */
  #deciding: Promise<unknown> | undefined;

  constructor(private readonly warning: RateLimitedWarning) {}

  /** The number of calls that were throttled. */
  get throttledCalls(): number {
    return this.#throttledCalls;
  }

  /** Runs a call, or rejects it with THROTTLING_QUOTA_EXCEEDED. A call is always admitted if no other is in flight. */
  async admit<T>(
    { changes, bytes }: WriteSize,
    submit: () => Submitted<T> | Promise<Submitted<T>>,
  ): Promise<Result<T>> {
    const { znodeChangesMax, znodeChangeBytesMax } = CONTROLLER_LIMITS;
    const isFull = this.#changes + changes > znodeChangesMax || this.#bytes + bytes > znodeChangeBytesMax;
    if (isFull && this.#changes > 0) {
      this.#throttledCalls += 1;
      this.warning.log(() => ({ changes: this.#changes, bytes: this.#bytes }));
      return failure('THROTTLING_QUOTA_EXCEEDED', 'too many znode changes are waiting to be committed');
    }
    this.#changes += changes;
    this.#bytes += bytes;
    try {
      return await this.inTurn(submit);
    } finally {
      this.#changes -= changes;
      this.#bytes -= bytes;
    }
  }

  /** Runs a change of the znodes when no other is being decided in slices. No limit applies. */
  async inTurn<T>(submit: () => Submitted<T> | Promise<Submitted<T>>): Promise<Result<T>> {
    while (this.#deciding !== undefined) await this.#deciding;
    const submitted = submit();
    if (!(submitted instanceof Promise)) return submitted.outcome;
    const decided = submitted.finally(() => (this.#deciding = undefined));
    this.#deciding = decided;
    const { outcome } = await decided;
    return outcome;
  }
}
