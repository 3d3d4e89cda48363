import { MalformedInput } from '@milena/bytes';
import { failure, maxOffset, minOffset, success, type Offset, type Result } from '@milena/model';
import { DiskError } from '@milena/platform';
import { findAborted } from '../reads/query-log';
import { CorruptBatch } from '../reads/read-verified';
import { reportCorruption, reportIfCorruptIndex } from '../reads/run-read';
import type { LogState } from '../state/log-state';
import type { LogSegment } from '../segments/log-segment';
import { AbortedRecords, stableOffsetUpTo } from './aborted-records';
import { BatchFilter } from './batch-filter';
import { cleanSegments } from './clean-segments';
import type { Compaction, CompactionRequest } from './compaction-request';
import { CompactionInterrupted, CompactionRun } from './compaction-run';
import { groupSegments } from './group-segments';
import { findLatestOffsets } from './latest-offsets';
import { swapIn } from './swap-segments';

/**
 * Implements `PartitionLog.compact`. It builds the offset map from the dirty records, then rewrites all closed segments
 * up to the end of the map, oldest first. Each group of segments is durable before the next one starts, because a
 * tombstone must not disappear before the records that it deletes.
 */
export async function compactLog(
  log: LogState,
  request: CompactionRequest,
  isOpen: () => boolean,
): Promise<Result<Compaction>> {
  const run = new CompactionRun(log, request, isOpen);
  const progress = { bytesBefore: 0, bytesAfter: 0, offsetMapUtilization: 0 };
  let filter: BatchFilter | undefined;
  const outcome = (isComplete: boolean): Result<Compaction> => {
    const { bytesRead, bytesWritten } = run;
    return success({ ...progress, isComplete, bytesRead, bytesWritten, lastOverdueOffset: filter?.lastOverdueOffset });
  };
  log.superseded.expire();
  if (log.segments.isEmpty) return outcome(true);
  try {
    const from = maxOffset(log.firstDirtyOffset, log.logStartOffset);
    const upTo = stableOffsetUpTo(log, minOffset(request.upTo, log.segments.active.baseOffset));
    if (upTo <= from) return outcome(true);
    // The clean segments lose their index entries too, and a repair from another replica may have left aborted records there.
    const aborted = new AbortedRecords(await run.read(log.segments.all, findAborted(log, log.logStartOffset, upTo)));
    const latest = await findLatestOffsets(run, aborted, { from, upTo });
    progress.offsetMapUtilization = latest.map.utilization;
    filter = new BatchFilter({
      ...request,
      latest,
      aborted,
      producer: (producerId) => log.producers.entry(producerId),
    });
    for (const group of groupsBelow(log, latest.end)) {
      const bytesBefore = sizeOf(group);
      const changedBefore = filter.changedBatchCount;
      const cleaned = await cleanSegments(run, group, filter);
      progress.bytesBefore += bytesBefore;
      progress.bytesAfter += cleaned.size;
      // The size would not show that nothing has changed, because a delete horizon can add as many bytes as were removed.
      if (group.length === 1 && filter.changedBatchCount === changedBefore) await cleaned.abandon();
      else {
        try {
          // The log may have changed between the last check of `cleanSegments` and this continuation.
          run.check(group);
          log.purgeMarker.raiseTo(filter.purgeOffset);
          const last = log.segments.all.findLastIndex((each) => group.includes(each));
          const end = log.segments.endOf(last, log.logEndOffset);
          log.gapMarker.raiseTo(end);
          log.segmentGaps.add({ from: cleaned.endOffset, to: end });
        } catch (error) {
          await cleaned.abandon();
          throw error;
        }
        swapIn(log, group, cleaned);
        await syncPartitionDirectory(log, isOpen);
      }
    }
    run.check([]);
    log.firstDirtyOffset = latest.end;
    return outcome(true);
  } catch (error) {
    // The caller that closed the log may also have renamed or deleted its directory.
    if (error instanceof CompactionInterrupted || !isOpen()) return outcome(false);
    if (error instanceof CorruptBatch) reportCorruption(log, error.corruption);
    reportIfCorruptIndex(log, error);
    if (error instanceof MalformedInput || error instanceof CorruptBatch) {
      return failure('CORRUPT_MESSAGE', `the log in ${log.options.dir} is corrupt: ${error.message}`);
    }
    throw error;
  }
}

/**
 * Makes a segment swap durable. If the directory fsync fails, the file names on disk are unknown and the log is marked
 * as failed. A full disk only delays the queued renames, which keep their order.
 */
async function syncPartitionDirectory(
  { options: { disk, dir }, flusher }: LogState,
  isOpen: () => boolean,
): Promise<void> {
  try {
    await disk.fsyncDirectory(dir);
  } catch (error) {
    if (error instanceof DiskError && !error.isOutOfSpace && isOpen()) flusher.fail(error);
    throw error;
  }
}

function sizeOf(segments: readonly LogSegment[]): number {
  return segments.reduce((sum, { size }) => sum + size, 0);
}

/** Groups the closed segments that start below `end`. Each group is compacted into one segment. */
function groupsBelow({ segments, config }: LogState, end: Offset): readonly (readonly LogSegment[])[] {
  const closed = segments.all.filter((segment) => segment !== segments.active && segment.baseOffset < end);
  const next = segments.all[closed.length]?.baseOffset ?? end;
  return groupSegments(closed, next, config);
}
