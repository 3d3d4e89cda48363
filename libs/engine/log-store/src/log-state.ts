import type { Offset } from '@milena/model';
import type { LeaderEpochCache, ProducerState } from '@milena/replication';
import type { SupersededSegments } from './compaction/superseded-segments';
import type { LogConfig } from './log-config';
import type { LogFlusher } from './log-flusher';
import type { LogRecovery, PartitionLogOptions } from './partition-log';
import type { PartitionMetadata } from './checkpoints/partition-metadata';
import type { ProducerSnapshots } from './checkpoints/producer-snapshots';
import type { UnsyncedMarker } from './checkpoints/unsynced-marker';
import type { SegmentList } from './segments/segment-list';

/** Everything an open log is made of, shared by the files that implement its operations. */
export interface LogState {
  readonly options: PartitionLogOptions;
  readonly segments: SegmentList;
  readonly epochs: LeaderEpochCache;
  readonly producers: ProducerState;
  readonly snapshots: ProducerSnapshots;
  readonly unsyncedMarker: UnsyncedMarker;
  readonly metadata: PartitionMetadata;
  readonly flusher: LogFlusher;
  readonly recovery: LogRecovery;
  config: LogConfig;
  logStartOffset: Offset;
  logEndOffset: Offset;
  /** Where the part begins that was not compacted yet; below, each key stands once. */
  firstDirtyOffset: Offset;
  /** How often records were cut off at the end. */
  truncations: number;
  readonly superseded: SupersededSegments;
}
