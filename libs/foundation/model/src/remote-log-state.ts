import { NO_EPOCH, type Offset } from './numbers';

/**
 * What the controller has committed about the remote log of one partition (decision 86). The remote log holds every
 * batch of the offsets [startOffset, endOffset), and is empty if they are equal.
 */
export interface RemoteLogState {
  /** The number of commits so far. A commit is accepted only on top of the version that its sender has seen. */
  readonly version: number;
  /** The log start offset that the leader has committed. It never decreases, and may lie inside a segment. */
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  /** The leader epoch of the last batch, or -1 if the remote log is empty. */
  readonly lastEpoch: number;
  /** The total size of the segments that have records from `startOffset` on. */
  readonly sizeBytes: number;
  readonly segmentCount: number;
  /** No segment has a later retention timestamp, in milliseconds since 1970; -1 if the remote log is empty. */
  readonly maxTimestamp: number;
  /** The name of the object that lists the segments, within the partition's prefix; empty if the remote log is empty. */
  readonly manifest: string;
  /** Unset while tiering is on. */
  readonly localStarts?: ReportedLocalStarts;
}

/** What the replicas of a partition have reported about their disks since its tiering was turned off. */
export interface ReportedLocalStarts {
  /** The lowest local log start offset. No later record is dropped, even if its replica is moved away. */
  readonly lowest: Offset;
  /** The ids of the replicas of that time that have not reported. Each of them may have had all records. */
  readonly unreported: readonly number[];
}

/** How far a restore or a take-over raises the version of a remote log, so that it ranks above the former owner's. */
export const REMOTE_LOG_VERSION_STEP = 1_000_000;

/** Returns the state of a remote log that has no records, and continues at offset `at`. */
export function emptyRemoteLog(version: number, at: Offset): RemoteLogState {
  const noSegments = { lastEpoch: NO_EPOCH, sizeBytes: 0, segmentCount: 0, maxTimestamp: -1, manifest: '' };
  return { version, startOffset: at, endOffset: at, ...noSegments };
}

/** Whether a partition has a remote log that is not empty. */
export function hasRemoteRecords(state: Pick<RemoteLogState, 'startOffset' | 'endOffset'> | undefined): boolean {
  return state !== undefined && state.startOffset < state.endOffset;
}
