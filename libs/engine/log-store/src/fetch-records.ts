import type { LazyBytes } from '@milena/bytes';
import { failure, success, type Result } from '@milena/model';
import { DiskError } from '@milena/platform';
import { fetchAsync } from './disk-reads/read-batches';
import { localLogStartOffset } from './log-start';
import type { LogState } from './log-state';
import type { FetchedRecords, LogFetch, LogRead } from './partition-log-types';
import { abortedTransactions, isRecent, locateRecords, readLog } from './query-log';
import type { RemoteMiss, RemoteReader, TieredLog } from './remote-reads/remote-reader';

const EMPTY = Buffer.alloc(0);
/** How long `DeferredFetch.run` waits for the object store. */
const REMOTE_WAIT_MS = 30_000;

/** A fetch that needs I/O off the event loop. A disk read has not started, so that the caller can limit and order its reads. */
export interface DeferredFetch<Records = Buffer | LazyBytes> {
  /** Set if the records are in the object store. A caller that must not wait for them uses this instead of `run`. */
  readonly remote?: RemoteMiss;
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

/** Implements `PartitionLog.fetch`. `owner` is the `PartitionLog` of `log`. */
export function fetchRecords(log: LogState, read: LogFetch, owner: TieredLog): FetchAttempt {
  const { unusable } = owner;
  if (unusable !== undefined) return unusable;
  const reader = log.remoteReader;
  if (reader !== undefined && read.from < localLogStartOffset(log) && read.from >= log.logStartOffset)
    return fetchRemote(log, read, { owner, reader });
  return isRecent(log, read.from) ? fetchTail(log, read) : deferToDisk(log, read, owner);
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
    if (!isDeferred(attempt) || attempt.remote === undefined) return awaitFetch(attempt);
    const waited = await attempt.remote.wait(deadlineMs);
    if (!waited.ok) return waited;
  }
}

function fetchRemote(
  log: LogState,
  read: LogFetch,
  { owner, reader }: { readonly owner: TieredLog; readonly reader: RemoteReader },
): FetchAttempt {
  if (read.from >= read.upTo) return success({ records: EMPTY, nextOffset: read.from });
  const found = reader.read(owner, read);
  if ('ok' in found) {
    const isGap = found.ok && found.value.records.length === 0 && found.value.nextOffset > read.from;
    if (!isGap || found.value.nextOffset >= read.upTo) return found;
    return fetchRecords(log, { ...read, from: found.value.nextOffset }, owner);
  }
  return {
    remote: found,
    async run(limits) {
      const deadlineMs = log.options.clock.monotonicMs() + REMOTE_WAIT_MS;
      const result = await fetchUntil(log, { ...read, ...limits, allocate: Buffer.allocUnsafe }, owner, deadlineMs);
      // Consumers do not expect REQUEST_TIMED_OUT for a partition.
      const isLate = !result.ok && result.error.code === 'REQUEST_TIMED_OUT';
      return isLate ? failure('KAFKA_STORAGE_ERROR', result.error.message) : result;
    },
  };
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

function deferToDisk(log: LogState, read: LogFetch, owner: TieredLog): DeferredFetch {
  // The caller's memory is valid only during its call.
  return {
    run: async (limits) => owner.unusable ?? fetchAsync(log, { ...read, ...limits, allocate: Buffer.allocUnsafe }),
  };
}
