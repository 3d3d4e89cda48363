import {
  isObjectKey,
  OBJECT_KEYS_MAX,
  type ByteRange,
  type ObjectBody,
  type ObjectPage,
  type ObjectStore,
  type StoreResult,
} from '@milena/platform';
import { objectContent } from './object-content';
import { StoreFailure, type StoreBackend, type StoreCall } from './store-backend';

const OBJECT_BYTES_MAX = 5 * 1024 ** 3;
/**
 * How many timeouts a call gets whose progress the client cannot see: S3 copies an object of several GiB within one
 * request, and a listing may have any number of empty pages.
 */
const LONG_CALL_TIMEOUTS = 10;
const TIMER_MS_MAX = 2 ** 31 - 1;
const REASON_LENGTH_MAX = 300;

function check(condition: boolean, reason: string): void {
  if (!condition) throw new StoreFailure('rejected', reason);
}

function checkKey(key: string): void {
  check(isObjectKey(key), 'the key is invalid');
}

function reasonOf(error: unknown): string {
  // A failed connection to a host with several addresses is an AggregateError, which has a code but no message.
  const { message, code } = Object(error) as { message?: string; code?: string };
  return ((message ?? '').split('\n')[0] || (code ?? String(error))).slice(0, REASON_LENGTH_MAX);
}

/** Makes an `ObjectStore` of a backend: validates the arguments, ends every call in time, and returns errors as values. */
export class GuardedStore implements ObjectStore {
  constructor(
    readonly url: string,
    private readonly backend: StoreBackend,
    private readonly timeoutMs: number,
  ) {}

  put(
    key: string,
    body: Uint8Array | ObjectBody,
    { signal, ifAbsent = false }: Parameters<ObjectStore['put']>[2],
  ): Promise<StoreResult<void>> {
    return this.#run('put', key, signal, async (call) => {
      checkKey(key);
      const content = objectContent(body, call);
      check(content.sizeBytes <= OBJECT_BYTES_MAX, 'the object is larger than 5 GiB');
      await this.backend.put(key, content, { ifAbsent }, call);
      // A proxy, or a service other than S3, may respond with 200 to the headers alone.
      if (content.unreadBytes !== 0) throw new Error('the store confirmed the object before it was sent');
    });
  }

  get(key: string, bytesMax: number, signal: AbortSignal): Promise<StoreResult<Buffer>> {
    return this.#run('get', key, signal, (call) => {
      checkKey(key);
      return this.backend.get(key, bytesMax, call);
    });
  }

  getRange(key: string, range: ByteRange, signal: AbortSignal): Promise<StoreResult<Buffer>> {
    return this.#run('get', key, signal, async (call) => {
      checkKey(key);
      const isValid = [range.position, range.length].every((bytes) => Number.isSafeInteger(bytes) && bytes >= 0);
      check(isValid, 'the range is invalid');
      // HTTP cannot express an empty range, and a missing object must still be an error.
      const bytes = await this.backend.getRange(key, { ...range, length: Math.max(1, range.length) }, call);
      return bytes.subarray(0, range.length);
    });
  }

  list(prefix: string, after: string | undefined, signal: AbortSignal): Promise<StoreResult<ObjectPage>> {
    return this.#run('list', prefix, signal, async (call) =>
      // No valid key begins with another prefix, and such a prefix may lead out of the store.
      isObjectKey(`${prefix}x`) ? this.backend.list(prefix, after, call) : { objects: [], hasMore: false },
    );
  }

  delete(keys: readonly string[], signal: AbortSignal): Promise<StoreResult<void>> {
    const subject = `${keys[0] ?? ''}${keys.length > 1 ? ` and ${keys.length - 1} more` : ''}`;
    return this.#run('delete', subject, signal, async (call) => {
      check(keys.length <= OBJECT_KEYS_MAX, `one call may delete at most ${OBJECT_KEYS_MAX} objects`);
      keys.forEach(checkKey);
      if (keys.length > 0) await this.backend.delete(keys, call);
    });
  }

  copyFrom(source: ObjectStore, key: string, signal: AbortSignal, newKey = key): Promise<StoreResult<void>> {
    return this.#run('copy to', newKey, signal, (call) => {
      checkKey(key);
      checkKey(newKey);
      check(source.url.split(':')[0] === this.url.split(':')[0], `${source.url} is a store of another kind`);
      return this.backend.copyFrom(source.url, { key, newKey }, call);
    });
  }

  /** Does not wait for a backend after a timeout or an abort, because the backend may never return. */
  async #run<T>(
    operation: 'put' | 'get' | 'list' | 'delete' | 'copy to',
    key: string,
    signal: AbortSignal,
    work: (call: StoreCall) => Promise<T>,
  ): Promise<StoreResult<T>> {
    const timeoutMs = Math.min(TIMER_MS_MAX, this.timeoutMs * (operation === 'copy to' ? LONG_CALL_TIMEOUTS : 1));
    const controller = new AbortController();
    let onAbort = () => {};
    let timer: NodeJS.Timeout | undefined;
    try {
      const value = await new Promise<T>((resolve, reject) => {
        const end = (failure: StoreFailure) => {
          reject(failure);
          controller.abort(failure);
        };
        onAbort = () => end(new StoreFailure('aborted', 'the call was aborted'));
        if (signal.aborted) return onAbort();
        signal.addEventListener('abort', onAbort);
        timer = setTimeout(() => end(new StoreFailure('unavailable', `no progress for ${timeoutMs} ms`)), timeoutMs);
        const reportProgress = () => void timer?.refresh();
        const lastStepMs = performance.now() + LONG_CALL_TIMEOUTS * this.timeoutMs;
        const reportOpenEndedStep = () => (performance.now() < lastStepMs ? reportProgress() : undefined);
        work({ signal: controller.signal, reportProgress, reportOpenEndedStep }).then(resolve, reject);
      });
      return { ok: true, value };
    } catch (error) {
      controller.abort(error);
      const kind = error instanceof StoreFailure ? error.kind : 'unavailable';
      return { ok: false, error: { kind, message: `failed to ${operation} ${this.url}/${key}: ${reasonOf(error)}` } };
    } finally {
      clearTimeout(timer);
      timer = undefined;
      signal.removeEventListener('abort', onAbort);
    }
  }
}
