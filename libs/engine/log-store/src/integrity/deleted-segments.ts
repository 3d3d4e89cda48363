import { DiskError } from '@milena/platform';
import type { LogState } from '../state/log-state';
import { LogSegment } from '../segments/log-segment';
import { createPlaceholder } from '../segments/placeholder';
import { segmentFileName, type SegmentFileKind } from '../base/segment-files';
import { failLogOnError } from '../changes/truncate-log';
import { rewriteSegment } from './rewrite-segment';
import type { SegmentReader } from './segment-reader';

/** The segments of an open log whose log file another process has deleted, and the names that are still on disk. */
export interface DeletedSegments {
  readonly segments: readonly LogSegment[];
  readonly names: ReadonlySet<string>;
}

/** Lists the partition directory off the event loop. Finds nothing if the list may be behind the log. Rejects with DiskError. */
export async function findDeletedSegments({ segments, queue, options }: LogState): Promise<DeletedSegments> {
  const { dir } = options;
  const { removals } = segments;
  const { queued } = queue;
  const before = [...segments.all];
  await queue.drained();
  const isWritten = queue.written >= queued;
  const names = new Set(await queue.listOnDisk(dir));
  const isCurrent = isWritten && segments.removals === removals && options.dir === dir;
  const isDeleted = ({ baseOffset }: LogSegment): boolean => !names.has(segmentFileName(baseOffset, 'log'));
  return { segments: isCurrent ? before.filter(isDeleted) : [], names };
}

/**
 * Gives a closed segment a log file again. If the deleted one is still open, its batches are copied, because they may be the
 * last copy. Otherwise the segment becomes a placeholder. Rejects with ScanInterrupted or DiskError.
 */
export async function restoreSegmentFile(reader: SegmentReader, { names }: DeletedSegments): Promise<void> {
  const { log, segment } = reader;
  const { disk, dir, clock } = log.options;
  const { baseOffset } = segment;
  await log.staleState.lowerTo(baseOffset);
  const isOpen = await isReadable(segment);
  reader.check();
  const removeIfDeleted = (kind: SegmentFileKind): void => {
    if (!names.has(segmentFileName(baseOffset, kind))) disk.removeFile(`${dir}/${segmentFileName(baseOffset, kind)}`);
  };
  // The queue's disk still lists the files that were deleted with the log file, and the rebuild of the state would open them.
  for (const kind of ['txnindex', 'txncrc', 'snapshot'] as const) removeIfDeleted(kind);
  if (isOpen) return rewriteSegment(reader, [], []);
  failLogOnError(log, () => {
    removeIfDeleted('index');
    createPlaceholder(
      log.options,
      baseOffset,
      disk.exists(segment.path('log')) ? segment.lastModifiedMs : clock.wallMs(),
    );
    const placeholder = new LogSegment(disk, dir, baseOffset, segment.createdAt);
    placeholder.isPlaceholder = true;
    log.segments.replace([segment], placeholder);
    log.flusher.rolled(placeholder);
  });
  await segment.closeReplaced();
}

async function isReadable({ file }: LogSegment): Promise<boolean> {
  try {
    await file.read(Buffer.alloc(1), 0);
    return true;
  } catch (error) {
    if (error instanceof DiskError && error.code === 'ENOENT') return false;
    throw error;
  }
}
