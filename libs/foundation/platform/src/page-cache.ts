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
