import type { DiskFile } from './disk';

/** The operating system's cache of the files that a `DiskWriter` has opened. No call throws. */
export interface PageCache {
  /** The size of the pieces in which files are cached. */
  readonly pageBytes: number;
  /** Whether all of a range is cached now, and `peek` and `send` work for this file. Never waits, and caches nothing. */
  has(file: DiskFile, position: number, length: number): boolean;
  /** Fills `target` from a range that the cache `has`. Returns false if that would have to wait. */
  peek(file: DiskFile, target: Buffer, position: number): boolean;
  /**
   * Passes the start of a range that the cache `has` to the descriptor of a socket, without a copy. Returns the byte count,
   * which is short if the socket is full or has failed. On XFS, it waits for a change of the file on another thread.
   */
  send(file: DiskFile, socket: number, position: number, length: number): number;
}

/**
 * The written bytes of one file in the operating system's cache. They may have come from the disk, and nothing here verifies
 * them. No call waits for the disk or for a writer, and none throws.
 */
export interface CachedFile {
  readonly pageBytes: number;
  /** Grows with each read that may bring watched bytes from the disk into the cache, also by read-ahead. */
  readonly misses: number;
  /** Whether the file is being changed. `peek` may then fail for cached bytes, and `send` does. */
  readonly isBusy: boolean;
  /** Makes `misses` cover the bytes before position `end`. */
  watch(end: number): void;
  has(position: number, length: number): boolean;
  /** Fills `target`, or returns false. */
  peek(target: Buffer, position: number): boolean;
  /** Like `peek`, for any range. Also returns false if the kernel might then read watched bytes ahead. */
  peekWithoutMiss(target: Buffer, position: number): boolean;
  /**
   * Like `PageCache.send`, for a range that the file `has`; undefined if it is busy. The socket gets the bytes as they are
   * now, even if the file is truncated before they leave.
   */
  send(socket: number, position: number, length: number): number | undefined;
}
