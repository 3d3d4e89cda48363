import { failure, type Result } from '@milena/model';
import type { ActingController } from '../acting-controller';
import { CONTROLLER_LIMITS } from '../controller-server-options';
import { RateLimitedWarning } from './rate-limited-warning';

/** An upper bound of what one call appends to the metadata log. */
export interface WriteSize {
  readonly changes: number;
  readonly bytes: number;
}

/**
 * Limits the ZooKeeper writes in flight. This leaves capacity in the metadata log for broker and admin operations, and
 * ensures that the cache of recent calls covers every call whose outcome a failover leaves unknown.
 */
export class WriteAdmission {
  #changes = 0;
  #bytes = 0;
  #throttledCalls = 0;
  readonly #warning: RateLimitedWarning;

  constructor(controller: Pick<ActingController, 'options' | 'nowMs'>) {
    this.#warning = new RateLimitedWarning(
      controller,
      'throttling ZooKeeper clients: too many znode changes in flight',
    );
  }

  /** The number of calls that were throttled. */
  get throttledCalls(): number {
    return this.#throttledCalls;
  }

  /** Runs a call, or rejects it with THROTTLING_QUOTA_EXCEEDED. A call is always admitted if no other is in flight. */
  async admit<T>({ changes, bytes }: WriteSize, submit: () => Promise<Result<T>>): Promise<Result<T>> {
    const { znodeChangesMax, znodeChangeBytesMax } = CONTROLLER_LIMITS;
    const isFull = this.#changes + changes > znodeChangesMax || this.#bytes + bytes > znodeChangeBytesMax;
    if (isFull && this.#changes > 0) {
      this.#throttledCalls += 1;
      this.#warning.log({ changes: this.#changes, bytes: this.#bytes });
      return failure('THROTTLING_QUOTA_EXCEEDED', 'too many znode changes are waiting to be committed');
    }
    this.#changes += changes;
    this.#bytes += bytes;
    try {
      return await submit();
    } finally {
      this.#changes -= changes;
      this.#bytes -= bytes;
    }
  }
}
