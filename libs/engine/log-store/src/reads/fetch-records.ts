import type { LazyBytes } from '@milena/bytes';
import { failure, success, type Result } from '@milena/model';
import { DiskError } from '@milena/platform';
import { fetchTrusted } from './fetch-trusted';
import { fetchAsync } from './read-batches';
import { reportIfCorruptIndex } from './run-read';
import { localLogStartOffset } from '../state/log-start';
import type { LogState } from '../state/log-state';
import type { FailedFetch, FetchedRecords, LogFetch, LogRead, ReadyFetch } from '../state/partition-log-types';
import { corruptLog, findAborted, findRecords, isRecent } from './query-log';
import type { RemoteMiss, RemoteReader, TieredLog } from '../state/remote-reader';
import { peekSteps, type ReadSteps } from '../base/read-steps';
import { CorruptTransactionIndex } from '../segments/transaction-index';

const EMPTY = Buffer.alloc(0);
/** How long `DeferredFetch.run` waits for the object store. */
const REMOTE_WAIT_MS = 30_000;

/**
 * What `PartitionLog.fetch` returns:
 * - `ready`: the records, from the tail of the log, from a trusted range of the page cache, or from the cache of the remote log.
 * - `on-disk`: the records are before the tail. Their read has not started, so that the caller can limit and order its reads.
 * - `remote`: the records are being downloaded. A caller that must not wait for them uses `watch` instead of `run`.
 * - `failed`: the error.
 */
export type FetchAttempt<Records = Buffer | LazyBytes> =
  | ReadyFetch<Records>
  | (DeferredFetch<Records> & { readonly kind: 'on-disk' })
  | (DeferredFetch<Records> & RemoteMiss)
  | FailedFetch;

/** A fetch that needs I/O off the event loop. */
export interface DeferredFetch<Records = Buffer | LazyBytes> {
  readonly kind: 'on-disk' | 'remote';
  /** Reads the records. `limits` replace those of the fetch. Never rejects. */
  run(limits?: Pick<LogRead, 'maxBytes' | 'minOneBatch'>): Promise<Result<FetchedRecords<Records>>>;
}

/** Converts a fetch that needs no I/O to the type that `DeferredFetch.run` resolves to. */
export function fetchResult<Records>(attempt: ReadyFetch<Records> | FailedFetch): Result<FetchedRecords<Records>> {
  return attempt.kind === 'ready' ? success(attempt) : { ok: false, error: attempt.error };
}

/** Returns the result of a fetch, for a caller that can wait for it. */
export async function awaitFetch<Records>(attempt: FetchAttempt<Records>): Promise<Result<FetchedRecords<Records>>> {
  return attempt.kind === 'ready' || attempt.kind === 'failed' ? fetchResult(attempt) : attempt.run();
}

/** Implements `PartitionLog.fetch`. `owner` is the `PartitionLog` of `log`. */
export function fetchRecords(log: LogState, read: LogFetch, owner: TieredLog): FetchAttempt {
  const { unusable } = owner;
  if (unusable !== undefined) return { kind: 'failed', error: unusable.error };
  const reader = log.remoteReader;
  if (reader !== undefined && read.from < localLogStartOffset(log) && read.from >= log.logStartOffset)
    return fetchRemote(log, read, { owner, reader });
  // A read of the tail can still miss, in the older entries of a transaction index.
  const fetched = (isRecent(log, read.from) ? peekSteps(fetchTail(log, read)) : undefined) ?? fetchTrusted(log, read);
  // Only the deferred read looks at the batches, and so can tell whether stale state affects them.
  const mayBeStale =
    log.staleState.offset !== undefined && fetched?.kind === 'ready' && 'abortedTransactions' in fetched;
  return fetched === undefined || mayBeStale ? deferToDisk(log, read, owner) : fetched;
}

/** Repeats a fetch until its remote records are cached, or the monotonic time `deadlineMs` has come. */
export async function fetchUntil(
  log: LogState,
  read: LogFetch,
  owner: TieredLog,
  deadlineMs: number,
): Promise<Result<FetchedRecords>> {
  for (;;) {
    const attempt = fetchRecords(log, read, owner);
    if (attempt.kind !== 'remote') return awaitFetch(attempt);
    const waited = await attempt.wait(deadlineMs);
    if (!waited.ok) return waited;
  }
}

function fetchRemote(
  log: LogState,
  read: LogFetch,
  { owner, reader }: { readonly owner: TieredLog; readonly reader: RemoteReader },
): FetchAttempt {
  if (read.from >= read.upTo) return { kind: 'ready', records: EMPTY, nextOffset: read.from };
  const found = reader.read(owner, read);
  if (found.kind === 'failed') return found;
  if (found.kind === 'ready') {
    const { records, nextOffset } = found;
    const isGap = records.length === 0 && nextOffset > read.from;
    return isGap && nextOffset < read.upTo ? fetchRecords(log, { ...read, from: nextOffset }, owner) : found;
  }
  return {
    ...found,
    async run(limits) {
      const deadlineMs = log.options.clock.monotonicMs() + REMOTE_WAIT_MS;
      const result = await fetchUntil(log, { ...read, ...limits, allocate: Buffer.allocUnsafe }, owner, deadlineMs);
      // Consumers do not expect REQUEST_TIMED_OUT for a partition.
      const isLate = !result.ok && result.error.code === 'REQUEST_TIMED_OUT';
      return isLate ? failure('KAFKA_STORAGE_ERROR', result.error.message) : result;
    },
  };
}

/** Finds records without verifying them, which is meant for the tail of the log. */
export function* fetchTail(log: LogState, read: LogFetch): ReadSteps<ReadyFetch | FailedFetch> {
  try {
    const found = yield* findRecords(log, read);
    if (!found.ok) return { kind: 'failed', error: found.error };
    if (found.value === undefined) return { kind: 'ready', records: EMPTY, nextOffset: read.from };
    const { records, nextOffset } = found.value;
    if (read.listsAborted !== true || records.length === 0) return { kind: 'ready', records, nextOffset };
    const abortedTransactions = yield* findAborted(log, read.from, nextOffset);
    return { kind: 'ready', records, nextOffset, abortedTransactions };
  } catch (error) {
    if (!(error instanceof DiskError || error instanceof CorruptTransactionIndex))
      return { kind: 'failed', error: corruptLog(log, read.from, error).error };
    reportIfCorruptIndex(log, error);
    return { kind: 'failed', error: { code: 'KAFKA_STORAGE_ERROR', message: error.message } };
  }
}

function deferToDisk(log: LogState, read: LogFetch, owner: TieredLog): FetchAttempt {
  // The caller's memory is valid only during its call.
  return {
    kind: 'on-disk',
    run: async (limits) => owner.unusable ?? fetchAsync(log, { ...read, ...limits, allocate: Buffer.allocUnsafe }),
  };
}
