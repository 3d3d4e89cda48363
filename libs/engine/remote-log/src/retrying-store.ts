import { exponentialBackoffMs } from '@milena/model';
import { pause, type ObjectStore, type Platform, type StoreResult } from '@milena/platform';

const BACKOFF = { initialMs: 200, maxMs: 10_000 };

/**
 * Returns a store that repeats a request while `store` throttles it or is unavailable, with a growing backoff, for at most
 * `timeoutMs`. It repeats no streamed `put`, whose body is consumed, and no `delete`, whose caller must check the owner
 * first.
 */
export function retryingStore(
  store: ObjectStore,
  { clock, timers, random, meter }: Pick<Platform, 'clock' | 'timers' | 'random' | 'meter'>,
  timeoutMs: number,
): ObjectStore {
  const retries = meter.counter(
    'milena_remote_store_retries_total',
    'Number of requests to the object store that were repeated.',
  );
  const retry = async <T>(signal: AbortSignal, request: () => Promise<StoreResult<T>>): Promise<StoreResult<T>> => {
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    for (let failures = 0; ; failures += 1) {
      const result = await request();
      if (result.ok || (result.error.kind !== 'throttled' && result.error.kind !== 'unavailable')) return result;
      // The jitter keeps the requests that were throttled together from returning together.
      const backoffMs = (exponentialBackoffMs(BACKOFF, failures) * (500 + random.below(501))) / 1000;
      if (clock.monotonicMs() + backoffMs > deadlineMs) return result;
      await pause(timers, backoffMs, signal);
      retries.add(1);
    }
  };
  return {
    url: store.url,
    put: (key, body, options) =>
      'sizeBytes' in body ? store.put(key, body, options) : retry(options.signal, () => store.put(key, body, options)),
    get: (key, bytesMax, signal) => retry(signal, () => store.get(key, bytesMax, signal)),
    getRange: (key, range, signal) => retry(signal, () => store.getRange(key, range, signal)),
    list: (prefix, after, signal) => retry(signal, () => store.list(prefix, after, signal)),
    delete: (keys, signal) => store.delete(keys, signal),
    copyFrom: (source, key, signal, newKey) => retry(signal, () => store.copyFrom(source, key, signal, newKey)),
  };
}
