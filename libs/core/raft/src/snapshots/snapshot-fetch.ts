import type { OffsetAndEpoch } from '@milena/model';

/** The state of a snapshot download in progress. */
export interface SnapshotFetch {
  readonly id: OffsetAndEpoch;
  /**
   * The leader that the download comes from. Each replica writes its own snapshots, so the same id may have different
   * bytes on another replica.
   */
  readonly leaderId: number;
  readonly epoch: number;
  /** Number of bytes received, which is the position of the next chunk. */
  readonly position: number;
  /** Total size in bytes; undefined before the first chunk. */
  readonly size: number | undefined;
}
