import type { DiskQueue } from '@milena/disk-queue';
import type { Offset } from '@milena/model';
import type { LeaderEpochCache, ProducerState } from '@milena/replication';
import type { SupersededSegments } from './superseded-segments';
import type { DiskReads } from '../base/disk-reads';
import type { LogConfig } from '../base/log-config';
import type { LogFlusher } from './log-flusher';
import type { LogRecovery } from './partition-log-types';
import type { PartitionMetadata } from '../checkpoints/partition-metadata';
import type { ProducerSnapshots } from '../checkpoints/producer-snapshots';
import type { EpochMarker } from '../checkpoints/epoch-marker';
import type { LogStartMarker } from '../checkpoints/log-start-marker';
import type { MirrorMarker } from '../checkpoints/mirror-marker';
import type { OffsetMarker } from '../checkpoints/offset-marker';
import type { SegmentGaps } from '../segments/segment-gaps';
import type { StaleStateMarker } from '../checkpoints/stale-state-marker';
import type { UnsyncedMarker } from '../checkpoints/unsynced-marker';
import type { RemoteReader } from './remote-reader';
import type { SegmentList } from '../segments/segment-list';
import type { UnwrittenAppends } from './unwritten-appends';
import type { PartitionLogOptions } from '../base/log-options';
import type { LogCorruption } from '../segments/corrupt-range';

/** The mutable state of an open log, shared by the modules that implement its operations. */
export interface LogState {
  readonly options: PartitionLogOptions;
  readonly segments: SegmentList;
  readonly epochs: LeaderEpochCache;
  readonly snapshots: ProducerSnapshots;
  readonly unsyncedMarker: UnsyncedMarker;
  /** Stores the log's purge offset (decision 74). */
  readonly purgeMarker: OffsetMarker;
  /** Covers every offset gap that compaction or replication has left, so that recovery accepts it (`hasMovedUp`). */
  readonly gapMarker: OffsetMarker;
  /** The offset gaps between segments, so that recovery accepts them (`#mayFollow`). */
  readonly segmentGaps: SegmentGaps;
  readonly startMarker: LogStartMarker;
  readonly mirrorMarker: MirrorMarker;
  readonly epochMarker: EpochMarker;
  readonly staleState: StaleStateMarker;
  readonly metadata: PartitionMetadata;
  readonly flusher: LogFlusher;
  /** The queue of `options.disk`. */
  readonly queue: DiskQueue;
  readonly unwritten: UnwrittenAppends;
  readonly recovery: LogRecovery;
  config: LogConfig;
  producers: ProducerState;
  /** Below the first segment if the log is tiered. Change it with `setLogStartOffset`. */
  logStartOffset: Offset;
  logEndOffset: Offset;
  /**
   * The offset after the last batch of the active segment, or its base offset if it is empty. It is below the log end offset
   * after a truncation inside an offset gap.
   */
  writtenEndOffset: Offset;
  /** The base offset of the last batch, if the start has found that its leader epoch may have a flipped bit. */
  doubtfulFrom: Offset | undefined;
  /** The first offset that has not been compacted. Below it, each key occurs at most once. */
  firstDirtyOffset: Offset;
  /** Number of times the log was truncated. Compaction uses it to detect a concurrent truncation. */
  truncations: number;
  /** Whether a restart at the end of the remote log is not yet durable. */
  isRestarting: boolean;
  readonly superseded: SupersededSegments;
  readonly reads: DiskReads;
  /** Reads the records below the local log start offset. Undefined in a broker without tiered storage. */
  remoteReader?: RemoteReader | undefined;
  onCorruption: ((corruption: LogCorruption) => void) | undefined;
  /** The offset of the corruption that was logged last. */
  lastCorruptOffset?: Offset;
}
