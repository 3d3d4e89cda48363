import { invariant, minOffset, ZERO_OFFSET } from '@milena/model';
import { DiskError } from '@milena/platform';
import { SupersededSegments } from '../state/superseded-segments';
import { loadLog } from '../recovery/load-log';
import { DiskReads } from '../base/disk-reads';
import { LogFlusher } from '../state/log-flusher';
import type { LogState } from '../state/log-state';
import { PartitionMetadata } from '../checkpoints/partition-metadata';
import { PartitionLog } from './partition-log';
import { OffsetMarker } from '../checkpoints/offset-marker';
import { parentDirectory } from '../checkpoints/small-file';
import type { SegmentList } from '../segments/segment-list';
import { undoInterruptedRestart } from '../tiering/restart-log';
import { UnwrittenAppends } from '../state/unwritten-appends';
import type { PartitionLogOptions } from '../base/log-options';

/**
 * Stores the checksums of the transaction indexes that recovery has rebuilt, or that had none. A full disk must not
 * prevent the start: the next one tries again.
 */
function sealTransactionIndexes(segments: SegmentList): void {
  try {
    for (const { transactionIndex } of segments.all) transactionIndex.seal();
  } catch (error) {
    if (!(error instanceof DiskError && error.isOutOfSpace)) throw error;
  }
}

/**
 * Opens the log in `options.dir`, creating it if necessary. After an unclean shutdown, the segments from the
 * recovery point on are validated and truncated at the first invalid batch; the log's `recovery` reports the outcome.
 * Throws DiskError on I/O errors, and Error if recovery finds a message format other than v2.
 */
export function openPartitionLog(options: PartitionLogOptions): PartitionLog {
  const { disk, queue, dir, topicId } = options;
  const parents = [parentDirectory(dir)];
  disk.makeDirectory(dir);
  const loaded = undoInterruptedRestart(disk, dir, (wasInterrupted) =>
    loadLog(wasInterrupted ? { ...options, recoveryPoint: ZERO_OFFSET, cleanShutdown: false } : options),
  );
  const metadata = PartitionMetadata.read(disk, dir, options.cleanShutdown);
  if (topicId !== undefined && metadata.topicId === undefined) {
    invariant(metadata.assign(topicId).ok, 'a partition without a topic id must accept any topic id', { dir });
  }
  const { segments, epochs } = loaded;
  sealTransactionIndexes(segments);
  const flushed = { disk, queue, dir, segments, epochs, metadata, logEndOffset: () => state.logEndOffset };
  const flusher = new LogFlusher(flushed, loaded.recoveryPoint, { parents, isAsLeft: loaded.isAsLeft });
  for (const segment of loaded.rebuilt) flusher.rolled(segment);
  const state: LogState = {
    ...loaded,
    options,
    config: options.config,
    metadata,
    flusher,
    purgeMarker: new OffsetMarker(options, 'purged', disk.list(dir)),
    writtenEndOffset: loaded.logEndOffset,
    firstDirtyOffset: minOffset(options.firstDirtyOffset ?? ZERO_OFFSET, loaded.logEndOffset),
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
