import type {
  ByteRange,
  ObjectBody,
  ObjectPage,
  ObjectStore,
  Platform,
  StoreErrorKind,
  StoreResult,
} from '@milena/platform';
import { FailureStreak } from '../failure-streak';
import type { LastError, StoreState } from '../remote-log-status';

type Operation = 'put' | 'get' | 'list' | 'delete' | 'copy';

/** A state of the store in which its requests fail. */
export type FailingState = Extract<StoreState, 'unreachable' | 'denied' | 'throttled' | 'rejected'>;

/** The state of the store that each error shows. The other errors say nothing about the store's health. */
export const STATE_BY_ERROR: Readonly<Partial<Record<StoreErrorKind, FailingState>>> = {
  unavailable: 'unreachable',
  denied: 'denied',
  throttled: 'throttled',
  rejected: 'rejected',
};

interface Failing {
  readonly state: FailingState;
  readonly streak: FailureStreak;
  readonly atMonotonicMs: number;
}

/** An object store that counts its requests and remembers whether they fail. */
export class ObservedStore implements ObjectStore {
  readonly url: string;
  /** By operation, because a store may allow reads and deny writes. The newest failure comes last. */
  readonly #failing = new Map<Operation, Failing>();

  /** After `forgetAfterMs`, any success clears a failure, because a request that still failed would have been retried. */
  constructor(
    private readonly store: ObjectStore,
    private readonly platform: Pick<Platform, 'clock' | 'random' | 'meter'>,
    private readonly forgetAfterMs: number,
  ) {
    this.url = store.url;
  }

  /** The newest failure that no success has cleared. */
  get failure(): { readonly state: FailingState; readonly lastError: LastError | undefined } | undefined {
    const newest = [...this.#failing.values()].at(-1);
    return newest === undefined ? undefined : { state: newest.state, lastError: newest.streak.lastError };
  }

  /** Like `failure`, but for the requests that an upload makes. A store may deny only deletions. */
  get uploadFailure(): FailingState | undefined {
    return [...this.#failing].findLast(([operation]) => operation === 'put' || operation === 'get')?.[1].state;
  }

  put(
    key: string,
    body: Uint8Array | ObjectBody,
    options: Parameters<ObjectStore['put']>[2],
  ): Promise<StoreResult<void>> {
    return this.#observe('put', this.store.put(key, body, options));
  }

  get(key: string, bytesMax: number, signal: AbortSignal): Promise<StoreResult<Buffer>> {
    return this.#observe('get', this.store.get(key, bytesMax, signal));
  }

  getRange(key: string, range: ByteRange, signal: AbortSignal): Promise<StoreResult<Buffer>> {
    return this.#observe('get', this.store.getRange(key, range, signal));
  }

  list(prefix: string, after: string | undefined, signal: AbortSignal): Promise<StoreResult<ObjectPage>> {
    return this.#observe('list', this.store.list(prefix, after, signal));
  }

  delete(keys: readonly string[], signal: AbortSignal): Promise<StoreResult<void>> {
    return this.#observe('delete', this.store.delete(keys, signal));
  }

  copyFrom(source: ObjectStore, key: string, signal: AbortSignal, newKey?: string): Promise<StoreResult<void>> {
    return this.#observe('copy', this.store.copyFrom(source, key, signal, newKey));
  }

  async #observe<T>(operation: Operation, request: Promise<StoreResult<T>>): Promise<StoreResult<T>> {
    const result = await request;
    const { clock, meter } = this.platform;
    const outcome = result.ok ? 'ok' : result.error.kind;
    const help = 'Number of requests to the object store, by operation and outcome.';
    meter.counter('milena_remote_store_requests_total', help, { operation, outcome }).add(1);
    if (outcome === 'aborted') return result;
    const nowMs = clock.monotonicMs();
    const state = result.ok ? undefined : STATE_BY_ERROR[result.error.kind];
    const streak = this.#failing.get(operation)?.streak;
    this.#failing.delete(operation);
    if (result.ok || state === undefined) {
      for (const [other, { atMonotonicMs }] of this.#failing)
        if (nowMs - atMonotonicMs > this.forgetAfterMs) this.#failing.delete(other);
    } else {
      const failing = { state, streak: streak ?? new FailureStreak(this.platform), atMonotonicMs: nowMs };
      failing.streak.failed(result.error.message);
      this.#failing.set(operation, failing);
    }
    return result;
  }
}
