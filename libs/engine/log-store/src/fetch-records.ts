import type { LazyBytes } from '@milena/bytes';
import { failure, success, type Offset, type Result } from '@milena/model';
import { DiskError } from '@milena/platform';
import { fetchAsync } from './disk-reads/read-batches';
import type { LogState } from './log-state';
import type { LogRead } from './partition-log-types';
import { abortedTransactions, isRecent, locateRecords, readLog } from './query-log';
import type { AbortedTransaction } from './segments/transaction-index';

/** The parameters of `PartitionLog.fetch`. */
export interface LogFetch extends LogRead {
  /** Whether to list the aborted transactions of the records. Only for ranges below the last stable offset. */
  readonly listsAborted?: boolean;
  /**
   * Set for a response that a client may be slow to receive. The records may then be `LazyBytes`, which stay in the page
   * cache or in bounded buffers until they are sent. At the tail, results of up to this many bytes are read at once.
   */
  readonly readNowMax?: number;
}

/** Zero or more complete batches of one segment. The first may start below the requested offset. */
export interface FetchedRecords<Records = Buffer | LazyBytes> {
  readonly records: Records;
  /** The offset to read next. Equals the requested offset if `records` is empty. */
  readonly nextOffset: Offset;
  /** The aborted transactions with records in `records`, if the fetch requested them. */
  readonly abortedTransactions?: readonly AbortedTransaction[];
}

/** A fetch that needs I/O off the event loop. It has not started, so that the caller can limit and order its reads. */
export interface DeferredFetch<Records = Buffer | LazyBytes> {
  /** Reads the records. `limits` replace those of the fetch. Never rejects. */
  run(limits?: Pick<LogRead, 'maxBytes' | 'minOneBatch'>): Promise<Result<FetchedRecords<Records>>>;
}

/** What `PartitionLog.fetch` returns: the result, or the means to get it. */
export type FetchAttempt<Records = Buffer | LazyBytes> = Result<FetchedRecords<Records>> | DeferredFetch<Records>;

/** Whether `PartitionLog.fetch` could not provide the records at once. */
export function isDeferred<Records>(attempt: FetchAttempt<Records>): attempt is DeferredFetch<Records> {
  return 'run' in attempt;
}

/** Returns the result of a fetch, for a caller that can wait for it. */
export async function awaitFetch<Records>(attempt: FetchAttempt<Records>): Promise<Result<FetchedRecords<Records>>> {
  return isDeferred(attempt) ? attempt.run() : attempt;
}

/** What a fetch uses of the `PartitionLog` that owns the state. */
interface FetchedLog {
  /** The error of every read from a log that has failed or is closed. */
  readonly unusable: Result<never> | undefined;
}

/** Implements `PartitionLog.fetch`. */
export function fetchRecords(log: LogState, read: LogFetch, owner: FetchedLog): FetchAttempt {
  return owner.unusable ?? (isRecent(log, read.from) ? fetchTail(log, read) : deferToDisk(log, read, owner));
}

function fetchTail(log: LogState, read: LogFetch): Result<FetchedRecords> {
  try {
    const found = read.readNowMax === undefined ? readLog(log, read) : locateRecords(log, read, read.readNowMax);
    if (!found.ok || read.listsAborted !== true || found.value.records.length === 0) return found;
    const { records, nextOffset } = found.value;
    return success({ records, nextOffset, abortedTransactions: abortedTransactions(log, read.from, nextOffset) });
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return failure('KAFKA_STORAGE_ERROR', error.message);
  }
}

function deferToDisk(log: LogState, read: LogFetch, owner: FetchedLog): DeferredFetch {
  // The caller's memory is valid only during its call.
  return {
    run: async (limits) => owner.unusable ?? fetchAsync(log, { ...read, ...limits, allocate: Buffer.allocUnsafe }),
  };
}
