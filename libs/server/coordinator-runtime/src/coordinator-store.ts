import { ByteReader, ByteWriter } from '@milena/bytes';
import type { KeyedBytes } from '@milena/coordinator';
import { offset, uuidFromBytes, uuidToBytes, type Uuid } from '@milena/model';
import {
  MAX_RANGE_ENTRIES,
  StateStoreError,
  type Logger,
  type StateStore,
  type StateStores,
  type Timer,
  type Timers,
} from '@milena/platform';
import type { LogPosition } from './log-position';

/** The first byte of a key identifies its table. */
const RECORDS_TABLE = 1;
const APPLIED_TABLE = 2;
/** Delay before reopening the store after a failure. */
const REOPEN_MS = 10_000;

/** The log position up to which a partition has been applied to the store. */
export interface AppliedUpTo extends LogPosition {
  /** Distinguishes a topic that was re-created under the same name. */
  readonly topicId: Uuid;
}

export interface CoordinatorStoreOptions {
  readonly stateStores: StateStores;
  readonly dir: string;
  readonly logger: Logger;
  readonly timers: Timers;
}

/**
 * A broker's on-disk cache of its replicas of a coordinator topic: the last record of each key, and the applied
 * position of each log. It only avoids replaying entire logs, so failures are tolerated: calls return undefined or
 * false while the store is unavailable, and it is reopened later. It is opened lazily, because the storage engine uses
 * memory.
 */
export class CoordinatorStore {
  #store: Promise<StateStore | undefined> | undefined;
  #reopening: Timer | undefined;
  #isClosed = false;

  constructor(private readonly options: CoordinatorStoreOptions) {}

  /** Returns a partition's applied position: 'none' if nothing is stored, undefined if the store is unavailable. */
  async applied(partition: number): Promise<AppliedUpTo | 'none' | undefined> {
    const value = await this.#attempt('get', async (store) => ({ bytes: await store.get(appliedKey(partition)) }));
    if (value === undefined) return undefined;
    return value.bytes === undefined ? 'none' : decodeApplied(value.bytes);
  }

  /** Returns the partitions that have stored state; undefined if the store is unavailable. */
  async partitions(): Promise<readonly number[] | undefined> {
    const { stateStores, dir } = this.options;
    if (this.#store === undefined && !stateStores.has(dir)) return [];
    // One page is enough: a broker never has more partitions of one topic than that.
    const range = { gte: Buffer.of(APPLIED_TABLE), lt: Buffer.of(APPLIED_TABLE + 1) };
    const entries = await this.#attempt('range', (store) => store.range(range));
    return entries?.map(({ key }) => key.readUInt32BE(1));
  }

  /** Stores the records that follow the applied position, together with the new position. Returns false on failure. */
  async apply(partition: number, records: readonly KeyedBytes[], upTo: AppliedUpTo): Promise<boolean> {
    const changes = records.map(({ key, value }) => ({ key: recordKey(partition, key), value: value ?? undefined }));
    const applied = { key: appliedKey(partition), value: encodeApplied(upTo) };
    const done = await this.#attempt('write', async (store) => {
      await store.write([...changes, applied]);
      return true;
    });
    return done ?? false;
  }

  /** Reads one page of a partition's records after the given key. An empty page is the end; undefined is a failure. */
  async page(partition: number, after: Buffer | undefined): Promise<readonly KeyedBytes[] | undefined> {
    const gte = after === undefined ? recordKey(partition) : Buffer.concat([recordKey(partition, after), Buffer.of(0)]);
    const lt = recordKey(partition + 1);
    const prefix = recordKey(partition).length;
    const entries = await this.#attempt('range', (store) => store.range({ gte, lt, limit: MAX_RANGE_ENTRIES }));
    return entries?.map(({ key, value }) => ({ key: key.subarray(prefix), value }));
  }

  /** Deletes a partition's stored state. Returns false on failure; the next call finishes an interrupted deletion. */
  async deletePartition(partition: number): Promise<boolean> {
    // Without its applied position the partition's records are ignored, so they can be deleted page by page.
    const unmarked = await this.#attempt('write', async (store) => {
      await store.write([{ key: appliedKey(partition), value: undefined }]);
      return true;
    });
    for (let more = unmarked; more === true;) {
      const page = await this.page(partition, undefined);
      if (page === undefined) return false;
      if (page.length === 0) return true;
      more = await this.#attempt('write', async (store) => {
        await store.write(page.map(({ key }) => ({ key: recordKey(partition, key), value: undefined })));
        return true;
      });
    }
    return false;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#reopening?.cancel();
    const store = await this.#store;
    try {
      await store?.close();
    } catch (error) {
      this.options.logger.warn('failed to close coordinator store; continuing', { error });
    }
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
      this.#reopenLater();
      return undefined;
    }
  }

  #reopenLater(): void {
    if (this.#isClosed || this.#reopening !== undefined) return;
    this.#reopening = this.options.timers.after(REOPEN_MS, () => {
      this.#reopening = undefined;
      this.#store = this.#open();
    });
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
      this.#reopenLater();
      return undefined;
    }
  }
}

function recordKey(partition: number, key: Buffer = Buffer.alloc(0)): Buffer {
  const writer = new ByteWriter(5 + key.length);
  writer.uint8(RECORDS_TABLE);
  writer.uint32(partition);
  writer.bytes(key);
  return writer.finish();
}

function appliedKey(partition: number): Buffer {
  const writer = new ByteWriter(5);
  writer.uint8(APPLIED_TABLE);
  writer.uint32(partition);
  return writer.finish();
}

function encodeApplied({ topicId, nextOffset, epoch }: AppliedUpTo): Buffer {
  const writer = new ByteWriter(28);
  writer.bytes(uuidToBytes(topicId));
  writer.int64(nextOffset);
  writer.int32(epoch);
  return writer.finish();
}

function decodeApplied(bytes: Buffer): AppliedUpTo {
  const reader = new ByteReader(bytes);
  return { topicId: uuidFromBytes(reader.bytes(16)), nextOffset: offset(reader.int64()), epoch: reader.int32() };
}
