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
  /** Whether no write of these bytes is queued. Only then can the cache have them. */
  isWritten(position: number, length: number): boolean;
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
