import {
  MAX_RANGE_ENTRIES,
  StateStoreError,
  type StateChange,
  type StateEntry,
  type StateRange,
  type StateStore,
} from '@milena/platform';
import type RocksDB from 'rocksdb-native';

/**
 * A state store on an open RocksDB database. Every batch is destroyed even on failure, because closing the database
 * waits forever for an open batch. Calls are submitted one at a time, because RocksDB's threads do not preserve the
 * order of batches, and so that a store on a stalled disk occupies only one thread of the pool.
 */
export class RocksDbStore implements StateStore {
  #calls: Promise<unknown> = Promise.resolve();
  #failure: unknown;
  #closed: Promise<void> | undefined;

  constructor(
    private readonly database: RocksDB,
    private readonly dir: string,
  ) {}

  get(key: Buffer): Promise<Buffer | undefined> {
    return this.#call('get', async () => (await this.database.get(key)) ?? undefined);
  }

  range({ gte, lt, limit = MAX_RANGE_ENTRIES }: StateRange): Promise<readonly StateEntry[]> {
    const count = Math.min(limit, MAX_RANGE_ENTRIES);
    return this.#call('range', async () => {
      if (count <= 0 || gte.compare(lt) >= 0) return [];
      const found: StateEntry[] = [];
      for await (const entry of this.database.iterator({ gte, lt }, { limit: count, capacity: count }))
        found.push(entry);
      return found;
    });
  }

  write(changes: readonly StateChange[]): Promise<void> {
    return this.#change('write', async () => {
      if (changes.length === 0) return;
      const batch = this.database.write({ capacity: changes.length, autoDestroy: true });
      for (const { key, value } of changes) {
        if (value === undefined) batch.tryDelete(key);
        else batch.tryPut(key, value);
      }
      await batch.flush();
    });
  }

  flush(): Promise<void> {
    return this.#change('flush', () => this.database.flush());
  }

  close(): Promise<void> {
    this.#closed ??= this.#calls.then(() => this.database.close());
    return this.#closed;
  }

  #call<T>(operation: string, run: () => Promise<T>): Promise<T> {
    if (this.#closed !== undefined) return Promise.reject(new StateStoreError('CLOSED', this.dir, operation));
    const done = this.#calls.then(run);
    this.#calls = done.catch(() => undefined);
    return done.catch((cause: unknown) => {
      throw new StateStoreError('IO', this.dir, operation, { cause });
    });
  }

  /**
   * Queues a write or flush. After one has failed, all later ones fail too, so that no batch survives an earlier one
   * that was lost.
   */
  #change(operation: string, run: () => Promise<void>): Promise<void> {
    return this.#call(operation, async () => {
      if (this.#failure !== undefined)
        throw new Error('an earlier write to the state store failed', { cause: this.#failure });
      await run().catch((error: unknown) => {
        this.#failure = error;
        throw error;
      });
    });
  }
}
