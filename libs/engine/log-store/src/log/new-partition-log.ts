import { ZERO_OFFSET, type Uuid } from '@milena/model';
import { LeaderEpochCache, ProducerState } from '@milena/replication';
import { PartitionMetadata } from '../checkpoints/partition-metadata';
import { ProducerSnapshots } from '../checkpoints/producer-snapshots';
import { EpochMarker } from '../checkpoints/epoch-marker';
import { LogStartMarker } from '../checkpoints/log-start-marker';
import { MirrorMarker } from '../checkpoints/mirror-marker';
import { OffsetMarker } from '../checkpoints/offset-marker';
import { SegmentGaps } from '../segments/segment-gaps';
import { parentDirectory } from '../checkpoints/small-file';
import { StaleStateMarker } from '../checkpoints/stale-state-marker';
import { UnsyncedMarker } from '../checkpoints/unsynced-marker';
import { SupersededSegments } from '../state/superseded-segments';
import { DiskReads } from '../base/disk-reads';
import { LogFlusher } from '../state/log-flusher';
import type { LogState } from '../state/log-state';
import { PartitionLog } from './partition-log';
import { SegmentList } from '../segments/segment-list';
import { UnwrittenAppends } from '../state/unwritten-appends';
import type { PartitionLogOptions } from '../base/log-options';

/**
 * Creates the log of a partition that has no directory yet. The first append creates the directory, so thousands of
 * empty partitions cause no disk I/O at creation, shutdown or startup.
 */
export function newPartitionLog(options: PartitionLogOptions & { readonly topicId: Uuid }): PartitionLog {
  const { disk, queue, dir, logger, topicId, config } = options;
  const segments = new SegmentList();
  const epochs = new LeaderEpochCache();
  const metadata = new PartitionMetadata(disk, dir, { topicId, isDurable: false });
  const mirrorMarker = new MirrorMarker(options, []);
  const flushed = { disk, queue, dir, segments, epochs, metadata, logEndOffset: () => state.logEndOffset };
  const state: LogState = {
    options,
    config,
    segments,
    epochs,
    metadata,
    producers: new ProducerState(mirrorMarker),
    snapshots: new ProducerSnapshots(disk, dir, logger),
    unsyncedMarker: new UnsyncedMarker(options, []),
    purgeMarker: new OffsetMarker(options, 'purged', []),
    gapMarker: new OffsetMarker(options, 'gaps', []),
    segmentGaps: new SegmentGaps(options, []),
    startMarker: new LogStartMarker(options, []),
    mirrorMarker,
    epochMarker: new EpochMarker(options, []),
    doubtfulFrom: undefined,
    staleState: new StaleStateMarker(disk, dir),
    flusher: new LogFlusher(flushed, ZERO_OFFSET, { parents: [parentDirectory(dir)], isAsLeft: false }),
    recovery: { scannedSegments: 0, truncatedBytes: 0, lostDurableData: false },
    logStartOffset: ZERO_OFFSET,
    logEndOffset: ZERO_OFFSET,
    writtenEndOffset: ZERO_OFFSET,
    firstDirtyOffset: ZERO_OFFSET,
    queue,
    unwritten: new UnwrittenAppends(queue, (error) => state.flusher.fail(error)),
    truncations: 0,
    isRestarting: false,
    reads: options.reads ?? new DiskReads(),
    superseded: new SupersededSegments(options),
    onCorruption: undefined,
  };
  return new PartitionLog(state);
}
