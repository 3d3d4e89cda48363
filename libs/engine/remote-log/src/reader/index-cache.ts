import { LruCache } from '@milena/model';
import type { Clock } from '@milena/platform';
import type { RemoteResult } from '../remote-result';

/** The estimated heap size of a decoded chunk, aborted transaction or segment, and of a cache entry itself. */
const ITEM_BYTES = 200;

interface Entry {
  readonly value: unknown;
  readonly bytes: number;
  usedAtMs: number;
}

/**
 * A cache of decoded manifests, pages and indexes, which evicts the least recently used. Objects never change, so an
 * entry is never stale. Concurrent readers share one download, and a failure is not cached.
 */
export class IndexCache {
  readonly #entries: LruCache<string, Entry>;
  readonly #loading = new Map<string, Promise<RemoteResult<unknown>>>();

  constructor(
    private readonly clock: Clock,
    bytesMax: () => number,
  ) {
    this.#entries = new LruCache<string, Entry>(Infinity, { of: ({ bytes }) => bytes, max: bytesMax });
  }

  get bytes(): number {
    return this.#entries.weight;
  }

  /** Returns the cached value of `key`, or else the result of `load`. `countItems` measures a value. */
  async get<T>(
    key: string,
    load: () => Promise<RemoteResult<T>>,
    countItems: (value: T) => number,
  ): Promise<RemoteResult<T>> {
    const entry = this.#entries.get(key);
    if (entry !== undefined) {
      entry.usedAtMs = this.clock.monotonicMs();
      return { ok: true, value: entry.value as T };
    }
    const shared = this.#loading.get(key) as Promise<RemoteResult<T>> | undefined;
    if (shared !== undefined) return shared;
    const loading = load();
    this.#loading.set(key, loading);
    const loaded = await loading;
    this.#loading.delete(key);
    if (loaded.ok) this.#add(key, loaded.value, (countItems(loaded.value) + 1) * ITEM_BYTES);
    return loaded;
  }

  /** Removes the entries that were last used before a monotonic time. */
  expire(beforeMs: number): void {
    this.#entries.evictWhile(({ usedAtMs }) => usedAtMs < beforeMs);
  }

  #add(key: string, value: unknown, bytes: number): void {
    // The new entry stays even if it exceeds the limit, or each chunk of its segment would download it again.
    this.#entries.set(key, { value, bytes, usedAtMs: this.clock.monotonicMs() });
  }
}
