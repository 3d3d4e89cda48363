/**
 * An ordered key-value store for state that can be rebuilt from a log; the log, not the store, provides durability. A
 * batch is atomic, however the process ends. A power failure may lose the latest batches, but no batch survives an
 * earlier one that was lost. The applied log offset can therefore be an ordinary key, written in the same batch as the
 * state that it describes.
 *
 * Keys sort as unsigned bytes, and the first byte of a key identifies its table. The caller must not modify a buffer
 * before the promise settles. Methods reject with StateStoreError. After a failed write or flush, all further ones fail
 * so that no gap can form; close the store and open it again.
 */
export interface StateStore {
  /** The value of a key; undefined if the key does not exist. */
  get(key: Buffer): Promise<Buffer | undefined>;
  /**
   * The first entries of a range in key order, from a consistent snapshot. To continue, request the range after the
   * last returned key.
   */
  range(range: StateRange): Promise<readonly StateEntry[]>;
  /** Applies a batch atomically, after all earlier batches. If it changes a key several times, the last change wins. */
  write(batch: readonly StateChange[]): Promise<void>;
  /** Makes all earlier writes durable. Until then a power failure may lose them. */
  flush(): Promise<void>;
  /** Waits for in-flight calls, then releases the directory. Closing twice is not an error. */
  close(): Promise<void>;
}

/** A key and its value, as returned by `StateStore.range`. */
export interface StateEntry {
  readonly key: Buffer;
  readonly value: Buffer;
}

/** A write to one key. An undefined value deletes the key. */
export interface StateChange {
  readonly key: Buffer;
  readonly value: Buffer | undefined;
}

/** Keys from `gte` inclusive to `lt` exclusive. */
export interface StateRange {
  readonly gte: Buffer;
  readonly lt: Buffer;
  /** Maximum number of entries to return. MAX_RANGE_ENTRIES is both the default and the upper bound. */
  readonly limit?: number;
}

/** Maximum number of entries that one `StateStore.range` call returns. */
export const MAX_RANGE_ENTRIES = 1000;

/** Opens state stores, one per directory. */
export interface StateStores {
  /** Whether a store was opened in this directory before, and so may contain data. */
  has(dir: string): Promise<boolean>;
  /**
   * Opens the store in a directory, creating it if necessary. An unreadable store is deleted and re-created empty, and
   * the caller rebuilds it from the log. Rejects with LOCKED if the directory is already open.
   */
  open(dir: string): Promise<StateStore>;
}

/**
 * Why a state store call failed.
 * - LOCKED: this or another process has the directory open.
 * - CLOSED: the store was used after `close`.
 * - IO: the store or its disk failed, in this call or in an earlier write.
 */
export type StateStoreErrorCode = 'LOCKED' | 'CLOSED' | 'IO';

/** A failed state store operation, with its error code and the store's directory. */
export class StateStoreError extends Error {
  override readonly name = 'StateStoreError';

  constructor(
    readonly code: StateStoreErrorCode,
    readonly dir: string,
    operation: string,
    options?: ErrorOptions,
  ) {
    super(`${operation} ${dir}: ${code}`, options);
  }
}
