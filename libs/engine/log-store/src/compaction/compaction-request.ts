import type { Offset, TimestampMs } from '@milena/model';
import type { Compressor } from '@milena/platform';

export interface CompactionRequest {
  /** The first offset that must not be compacted: records from there on may still be truncated, or are too recent. */
  readonly upTo: Offset;
  /** Start time of the compaction. The delete horizons of tombstones and transaction markers are compared with it. */
  readonly now: TimestampMs;
  /** `delete.retention.ms`: how long tombstones and transaction markers are retained after their first compaction. */
  readonly deleteRetentionMs: number;
  /** The lowest clean offset of all replicas. Tombstones and transaction markers from there on are retained. */
  readonly minCleanOffset: Offset;
  /** `log.cleaner.dedupe.buffer.size` and `log.cleaner.io.buffer.load.factor`, which limit the offset map. */
  readonly offsetMapBytesMax: number;
  readonly offsetMapLoadFactor: number;
  /** Secret per-process seed of the key hash in `OffsetMap`. */
  readonly hashSeed: number;
  readonly compressor: Compressor;
  /**
   * Called after each slice of work with the bytes read and written in it, to let other work run. Compaction continues
   * when the promise resolves to true and stops on false.
   */
  readonly pause: (bytes: number) => Promise<boolean>;
}

/** The result and statistics of one compaction. */
export interface Compaction {
  /**
   * False if the compaction was cancelled, or the log was truncated, deleted or closed meanwhile. Part of the work may
   * be done.
   */
  readonly isComplete: boolean;
  readonly bytesRead: number;
  readonly bytesWritten: number;
  /** Total size of the cleaned segments before compaction; `bytesAfter` is their size afterwards. */
  readonly bytesBefore: number;
  readonly bytesAfter: number;
  /** Offset of the last tombstone or marker that only `minCleanOffset` retained; undefined if there is none. */
  readonly lastOverdueOffset: Offset | undefined;
  /** Peak fraction of the offset map in use. */
  readonly offsetMapUtilization: number;
}
