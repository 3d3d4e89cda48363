import type { DeferredFetch, FetchAttempt, FetchedRecords, LogFetch, PartitionLog } from '@milena/log-store';
import type { Result } from '@milena/model';
import type { Clock } from '@milena/platform';
import { retriableIfCorrupt } from '../partition/read-records';
import type { FetchEntry, FetchRequest } from './fetch-request';

/** Bytes that one response reads from disk, divided among its partitions, so that responses fit the shared buffers. */
const RESPONSE_BYTES_MAX = 8 * 1024 * 1024;
const PARTITION_BYTES = { min: 16 * 1024, max: 2 * 1024 * 1024 } as const;
/** The time for which a fetch with a shorter `maxWaitMs` may read: the clients' default of `fetch.max.wait.ms`. */
const READ_MS_MIN = 500;
const NO_RECORDS = Buffer.alloc(0);

type FetchedLog = Pick<PartitionLog, 'fetch' | 'localLogStartOffset'>;

/**
 * The part of a consumer fetch that lies before the tail of its logs. A first pass over the partitions collects the
 * reads, `load` runs them off the event loop, and a second pass takes their results.
 */
export class DiskFetch {
  readonly #wanted = new Map<FetchEntry, { readonly deferred: DeferredFetch; readonly read: LogFetch }>();
  readonly #loaded = new Map<FetchEntry, Result<FetchedRecords>>();
  /** Whether a log has more records than were read, so that the response need not wait for `fetch.min.bytes`. */
  hasMore = false;

  get isNeeded(): boolean {
    return this.#wanted.size > 0;
  }

  /** Returns the loaded records if they fit `read`. If none were loaded, fetches, and notes a read that is `on-disk`. */
  take(entry: FetchEntry, log: FetchedLog, read: LogFetch): FetchAttempt {
    const loaded = this.#loaded.get(entry);
    // A read fails if local retention has deleted its segment meanwhile.
    if (loaded === undefined || (!loaded.ok && read.from < log.localLogStartOffset))
      return this.#fetch(entry, log, read);
    if (!loaded.ok) return { kind: 'failed', error: loaded.error };
    if (loaded.value.records.length > read.maxBytes && !read.minOneBatch)
      return { kind: 'ready', records: NO_RECORDS, nextOffset: read.from };
    this.#noteRest(loaded.value, read);
    return { kind: 'ready', ...loaded.value };
  }

  #fetch(entry: FetchEntry, log: FetchedLog, read: LogFetch): FetchAttempt {
    const attempt = log.fetch(read);
    if (attempt.kind === 'ready' && (attempt.isBeforeTail === true || read.from < log.localLogStartOffset))
      this.#noteRest(attempt, read);
    if (attempt.kind === 'on-disk') {
      // In the second pass, these records were left out or have only just left the tail. The next fetch reads them.
      this.hasMore ||= this.#loaded.size > 0;
      this.#wanted.set(entry, { deferred: attempt, read });
    }
    return attempt;
  }

  #noteRest({ records, nextOffset }: FetchedRecords, { upTo }: LogFetch): void {
    this.hasMore ||= records.length > 0 && nextOffset < upTo;
  }

  /**
   * Reads one partition at a time, so that a fetch with many partitions does not fill the queue of a directory. Stops
   * after `maxWaitMs` if it has records, so that the client does not time out and an abandoned fetch ends.
   */
  async load({ maxBytes, maxWaitMs }: FetchRequest, clock: Clock): Promise<void> {
    const deadlineMs = clock.monotonicMs() + Math.max(maxWaitMs, READ_MS_MIN);
    const served = this.#partitionsWithin(maxBytes);
    const share = Math.min(PARTITION_BYTES.max, Math.max(PARTITION_BYTES.min, Math.floor(RESPONSE_BYTES_MAX / served)));
    let bytes = 0;
    let sharesLeft = served;
    for (const [entry, { deferred, read }] of this.#wanted) {
      const left = Math.min(maxBytes, 2 * RESPONSE_BYTES_MAX) - bytes;
      if (bytes > 0 && (left <= 0 || sharesLeft <= 0 || clock.monotonicMs() >= deadlineMs)) return;
      const limited = { maxBytes: Math.min(read.maxBytes, share, left), minOneBatch: true };
      const loaded = retriableIfCorrupt(await deferred.run(limited));
      this.#loaded.set(entry, loaded);
      const loadedBytes = loaded.ok ? loaded.value.records.length : 0;
      bytes += loadedBytes;
      sharesLeft -= Math.min(1, loadedBytes / Math.max(1, limited.maxBytes));
    }
  }

  /**
   * Counts the partitions that Kafka would serve if each had enough records. Serving more of them would make the reads
   * smaller, and each read costs a thread hop.
   */
  #partitionsWithin(maxBytes: number): number {
    let count = 0;
    let bytes = 0;
    for (const { read } of this.#wanted.values()) {
      count += 1;
      bytes += read.maxBytes;
      if (bytes >= maxBytes) break;
    }
    return count;
  }
}
