import type { Failure, Offset, RemoteLogState, Result, TopicPartition, Uuid } from '@milena/model';
import type { FailedFetch, LogFetch, ReadyFetch } from './partition-log-types';

/** What a `RemoteReader` knows about the local log whose older records it reads. */
export interface TieredLog {
  readonly topicId: Uuid | undefined;
  readonly topicPartition: TopicPartition;
  readonly localLogStartOffset: Offset;
  readonly truncations: number;
  /** The error of every read from a log that has failed or is closed. */
  readonly unusable: { readonly ok: false; readonly error: Failure } | undefined;
}

/** Records that are not in the cache of a `RemoteReader`. Their download has been requested, and needs no caller. */
export interface RemoteMiss {
  readonly kind: 'remote';
  /** Why the last download of the records failed. It is set until a retry has succeeded. */
  readonly failure: Failure | undefined;
  /** Calls `onEnded` once, and never synchronously, when a download of the records has succeeded or failed. */
  watch(onEnded: () => void): { cancel(): void };
  /**
   * Resolves when the read should be repeated. Errors: KAFKA_STORAGE_ERROR while the download is not retried, and
   * REQUEST_TIMED_OUT at the monotonic time `deadlineMs`.
   */
  wait(deadlineMs: number): Promise<Result<void>>;
}

/** A search in the indexes of a remote log, for the offsets from `from` on. It ends at the monotonic time `deadlineMs`. */
export interface RemoteSearch {
  readonly from: Offset;
  readonly deadlineMs: number;
}

/**
 * The port through which a log reads its records below the local log start offset (decision 86). All its errors are
 * retriable: KAFKA_STORAGE_ERROR or REQUEST_TIMED_OUT.
 */
export interface RemoteReader {
  /** The committed state of the remote log, as far as this broker knows it. */
  stateOf(log: TieredLog): RemoteLogState | undefined;
  /**
   * Returns cached records. A result without records whose `nextOffset` is above `read.from` has crossed a gap that
   * compaction left.
   */
  read(log: TieredLog, read: LogFetch): ReadyFetch | RemoteMiss | FailedFetch;
  /** Returns an offset below which no record from `from` on has at least `timestamp`; the remote end if none has. */
  olderUntil(log: TieredLog, timestamp: number, search: RemoteSearch): Promise<Result<Offset>>;
  /**
   * Returns the largest timestamp, or -1, of the records from `after` on. `after` is the first offset after `from` at
   * which the indexes can separate the timestamps.
   */
  newest(log: TieredLog, search: RemoteSearch): Promise<Result<{ readonly timestamp: number; readonly after: Offset }>>;
}
