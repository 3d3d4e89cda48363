import { BLOCKS_MAX } from './block-cache';
import type { RemoteLogReaderOptions } from './reader-options';

/** The most that one request downloads. Larger requests would save little, and their records would arrive later. */
const REQUEST_BYTES_MAX = 8 * 1024 * 1024;
/** A partition shares the memory for read-ahead until this long after its last sequential read. */
const ACTIVE_MS = 2_000;
/** A window has at most this many blocks per `remote.log.reader.threads`, so that one slow request idles no others. */
const BLOCKS_PER_THREAD = 4;

/** How far to download ahead of a reader. The window ends with the block that reaches `bytes` or `blocks`. */
export interface ReadAheadWindow {
  readonly bytes: number;
  readonly blocks: number;
  /** The size to download with one request; at least one chunk is. */
  readonly requestBytes: number;
}

/** Returns the part of a window that follows its first block, which has `length` bytes. */
export function windowAfter({ bytes, blocks, requestBytes }: ReadAheadWindow, length: number): ReadAheadWindow {
  return { bytes: bytes - length, blocks: blocks - 1, requestBytes };
}

/** Divides half of the cache among the partitions that are being read in sequence. */
export class ReadAhead {
  /** The monotonic time of each partition's last sequential read, the oldest first. */
  readonly #active = new Map<object, number>();

  constructor(private readonly options: Pick<RemoteLogReaderOptions, 'clock' | 'settings'>) {}

  /**
   * Returns how far to download ahead of a reader that has read `sequentialBytes` of a partition, and in what portions.
   * The window grows with what was read, so that a reader that stops wastes at most about twice as much.
   */
  plan(partition: object, sequentialBytes: number): ReadAheadWindow {
    const nowMs = this.options.clock.monotonicMs();
    this.#active.delete(partition);
    this.#active.set(partition, nowMs);
    for (const [each, readAtMs] of this.#active) {
      if (readAtMs > nowMs - ACTIVE_MS) break;
      this.#active.delete(each);
    }
    const { cacheBytes, bytesPerSecondMax, inFlightMax } = this.options.settings();
    const share = Math.min(cacheBytes / 2, bytesPerSecondMax) / this.#active.size;
    const bytes = Math.min(2 * sequentialBytes, share);
    const blocks = Math.min(BLOCKS_PER_THREAD * inFlightMax, BLOCKS_MAX / 2 / this.#active.size);
    return { bytes, blocks, requestBytes: Math.min(REQUEST_BYTES_MAX, bytes / 2) };
  }
}
