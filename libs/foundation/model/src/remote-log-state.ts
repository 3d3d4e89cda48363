import type { Offset } from './numbers';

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
}
