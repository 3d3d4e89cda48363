import { ByteWriter } from '@milena/bytes';
import {
  BackgroundTask,
  StateStoreError,
  type Logger,
  type StateChange,
  type StateStore,
  type StateStores,
  type TaskPlatform,
} from '@milena/platform';
import { decodeManifest, encodeManifest, type PageChange, type StoreManifest } from './store-manifest';
import { checkedPage, type StorePage } from './store-page';

/** The first byte of a key identifies its table. */
const PAGES_TABLE = 1;
const MANIFESTS_TABLE = 2;
/** Delay before reopening the store after a failure. */
const REOPEN_MS = 10_000;
/** Pages read at a time. The event loop runs between reads, so this bounds how long a scan blocks it. */
const SCAN_PAGES = 4;
/** Entries deleted at a time. They are read first, with their values. */
const DELETE_ENTRIES = 200;

/** How a scan ended. `interrupted`: it was cancelled, or the store is unavailable. */
export type ScanResult = 'done' | 'corrupt' | 'interrupted';

export interface ScanOptions {
  /** The lowest page number to read. */
  readonly from: number;
  readonly isCancelled: () => boolean;
  /** Awaited between reads. */
  readonly pause: (() => Promise<void>) | undefined;
}

export interface CoordinatorStoreOptions extends TaskPlatform {
  readonly stateStores: StateStores;
  readonly dir: string;
  readonly logger: Logger;
}

/**
 * A broker's on-disk cache of its replicas of a coordinator topic: for each partition, the pages of its records
 * and their manifest. It only avoids replaying entire logs, so failures are tolerated: calls return undefined or
 * false while the store is unavailable, and it is reopened later. It is opened lazily, because the storage engine uses
 * memory.
 */
export class CoordinatorStore {
  readonly #reopening: BackgroundTask;
  #store: Promise<StateStore | undefined> | undefined;
  #isClosed = false;

  constructor(private readonly options: CoordinatorStoreOptions) {
    this.#reopening = new BackgroundTask(options, { name: 'coordinator-store-reopen', run: () => this.#reopen() });
  }

  /** Returns a partition's manifest: 'none' if nothing is stored, undefined if the store is unavailable. */
  async manifest(partition: number): Promise<StoreManifest | 'none' | 'unreadable' | undefined> {
    const value = await this.#attempt('get', async (store) => ({ bytes: await store.get(manifestKey(partition)) }));
    if (value === undefined) return undefined;
    return value.bytes === undefined ? 'none' : (decodeManifest(value.bytes) ?? 'unreadable');
  }

  /** Returns the partitions that have stored state; undefined if the store is unavailable. */
  async partitions(): Promise<readonly number[] | undefined> {
    const { stateStores, dir } = this.options;
    if (this.#store === undefined && !(await stateStores.has(dir))) return [];
    // One call is enough: a broker never has more partitions of one topic than that.
    const range = { gte: Buffer.of(MANIFESTS_TABLE), lt: Buffer.of(MANIFESTS_TABLE + 1) };
    const entries = await this.#attempt('range', (store) => store.range(range));
    return entries?.map(({ key }) => key.readUInt32BE(1));
  }

  /** Atomically changes a partition's pages and replaces its manifest. Returns false on failure. */
  write(partition: number, { removed, added }: PageChange, manifest: StoreManifest): Promise<boolean> {
    return this.#write([
      ...removed.map(({ number }) => ({ key: pageKey(partition, number), value: undefined })),
      ...added.map(({ number, bytes }) => ({ key: pageKey(partition, number), value: bytes })),
      { key: manifestKey(partition), value: encodeManifest(manifest) },
    ]);
  }

  /** Passes a partition's pages to `visit` in order, until they end or `visit` returns false. */
  async scan(
    partition: number,
    { from, isCancelled, pause }: ScanOptions,
    visit: (page: StorePage) => boolean | Promise<boolean>,
  ): Promise<ScanResult> {
    for (let next = from; ;) {
      const range = { gte: pageKey(partition, next), lt: pageKey(partition + 1), limit: SCAN_PAGES };
      const entries = await this.#attempt('range', (store) => store.range(range));
      if (entries === undefined || isCancelled()) return 'interrupted';
      for (const { key, value } of entries) {
        const page = checkedPage(value);
        if (page === undefined || !key.equals(pageKey(partition, page.number))) return 'corrupt';
        if (!(await visit(page))) return 'done';
        next = page.number + 1;
      }
      if (entries.length < SCAN_PAGES) return 'done';
      await pause?.();
    }
  }

  /**
   * Deletes a partition's stored state, in any format version. Returns false on failure or cancellation; the next call
   * finishes an interrupted deletion.
   */
  async deletePartition(partition: number, isCancelled = () => false): Promise<boolean> {
    // Without its manifest the partition's pages are ignored, so they can be deleted a few at a time.
    let isWritten = await this.#write([{ key: manifestKey(partition), value: undefined }]);
    for (let gte = pageKey(partition); isWritten && !isCancelled();) {
      const range = { gte, lt: pageKey(partition + 1), limit: DELETE_ENTRIES };
      const entries = await this.#attempt('range', (store) => store.range(range));
      if (entries === undefined) return false;
      const last = entries.at(-1);
      if (last === undefined) return true;
      isWritten = await this.#write(entries.map(({ key }) => ({ key, value: undefined })));
      gte = last.key;
    }
    return false;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#reopening.close();
    const store = await this.#store;
    try {
      await store?.close();
    } catch (error) {
      this.options.logger.warn('failed to close coordinator store; continuing', { error });
    }
  }

  async #write(changes: readonly StateChange[]): Promise<boolean> {
    return (await this.#attempt('write', (store) => store.write(changes).then(() => true))) ?? false;
  }

  async #open(): Promise<StateStore | undefined> {
    const { stateStores, dir, logger } = this.options;
    try {
      return await stateStores.open(dir);
    } catch (error) {
      logger.warn('failed to open coordinator store; coordinators will load from the full log', {
        directory: dir,
        error,
      });
      this.#reopening.trigger(REOPEN_MS);
      return undefined;
    }
  }

  async #reopen(): Promise<void> {
    this.#store = this.#open();
    if ((await this.#store) === undefined) this.#reopening.fail('failed to open coordinator store');
  }

  async #attempt<T>(operation: string, work: (store: StateStore) => Promise<T>): Promise<T | undefined> {
    if (this.#isClosed) return undefined;
    const opened = (this.#store ??= this.#open());
    const store = await opened;
    if (store === undefined || this.#isClosed) return undefined;
    try {
      return await work(store);
    } catch (error) {
      if (!(error instanceof StateStoreError)) throw error;
      if (this.#store !== opened || this.#isClosed) return undefined;
      this.options.logger.error('failed to access coordinator store; coordinators will load from the full log', {
        operation,
        error,
      });
      // After a failed write the store rejects all further writes, so it must be reopened.
      this.#store = Promise.resolve(undefined);
      store.close().catch(() => undefined);
      this.#reopening.trigger(REOPEN_MS);
      return undefined;
    }
  }
}

/** Returns the key of a page or, without a number, the prefix of all pages of the partition. */
function pageKey(partition: number, number?: number): Buffer {
  const writer = new ByteWriter(13);
  writer.uint8(PAGES_TABLE);
  writer.uint32(partition);
  if (number !== undefined) writer.int64(number);
  return writer.finish();
}

function manifestKey(partition: number): Buffer {
  const writer = new ByteWriter(5);
  writer.uint8(MANIFESTS_TABLE);
  writer.uint32(partition);
  return writer.finish();
}
