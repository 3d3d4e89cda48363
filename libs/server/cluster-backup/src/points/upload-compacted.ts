import { awaitFetch } from '@milena/log-store';
import { addOffset, failure, NO_EPOCH, success, type Offset, type Result } from '@milena/model';
import { continuedSegments, type BackupSegment, type CompactedBackup } from '@milena/recovery-points';
import type { Partition } from '@milena/replica-manager';
import type { BackupContext } from '../backup-context';
import type { BackupMetrics } from '../backup/backup-metrics';
import { writeBackupObject } from '../format/backup-object';
import { backupSegmentKey } from '../format/point-keys';

const READ_BYTES = 256 * 1024;

/** The upload of one compacted partition for one recovery point. */
interface CompactedUpload {
  readonly partition: Partition;
  /** The `pointRank` of the point. */
  readonly rank: string;
  /** What the last complete point has of the partition. */
  readonly previous: CompactedBackup | undefined;
  /** Whether the upload is still wanted, and this broker still leads the partition with the same log. */
  readonly isCurrent: () => boolean;
  readonly metrics: BackupMetrics;
}

/** Complete batches, and the offset up to which the log has been read with them. */
interface Run {
  readonly records: Buffer;
  readonly nextOffset: Offset;
}

/** Uploads what the previous backup lacks, up to the high watermark. Objects may remain after a failure. */
export async function uploadCompacted(
  context: BackupContext,
  upload: CompactedUpload,
): Promise<Result<CompactedBackup>> {
  const { partition, previous } = upload;
  const { log, topicId, topicPartition } = partition;
  const { logStartOffset: startOffset, firstDirtyOffset } = log;
  const limits = {
    nowMs: Math.floor(context.platform.clock.wallMs()),
    retentionMs: context.config.server.number('remote.log.backup.retention.ms'),
    segmentBytes: context.config.limits.backupSegmentBytes,
  };
  const continued = previous === undefined ? [] : continuedSegments(previous, log, limits);
  const from = continued.at(-1)?.endOffset;
  // A tombstone that is purged before it is read must have no record left in what was read or retained before.
  const purgeOffsetMax = from ?? Math.max(log.purgeOffset, firstDirtyOffset);
  const added = await uploadFrom(context, upload, from ?? startOffset);
  if (!added.ok) return added;
  if (log.purgeOffset > purgeOffsetMax || !upload.isCurrent()) return CHANGED;
  const segments = [...continued, ...added.value];
  const endOffset = segments.at(-1)?.endOffset ?? startOffset;
  const { fullUploadMs = limits.nowMs, compactedOffset = firstDirtyOffset } = (from !== undefined && previous) || {};
  return success({
    kind: 'compacted',
    topicId,
    partition: topicPartition.partition,
    startOffset,
    endOffset,
    lastEpoch: endOffset > startOffset ? log.epochAt(addOffset(endOffset, -1)) : NO_EPOCH,
    fullUploadMs,
    compactedOffset,
    segments,
  });
}

const CHANGED = failure('OPERATION_NOT_ATTEMPTED', 'The log has changed during the upload.');

async function uploadFrom(
  context: BackupContext,
  upload: CompactedUpload,
  from: Offset,
): Promise<Result<readonly BackupSegment[]>> {
  const segments: BackupSegment[] = [];
  const runs: Run[] = [];
  let bytes = 0;
  const flush = async (): Promise<Result<unknown>> => {
    const written = await writeSegment(context, upload, segments.at(-1)?.endOffset ?? from, runs.splice(0));
    if (written.ok) segments.push(written.value);
    bytes = 0;
    return written;
  };
  for await (const run of readRuns(upload, from)) {
    if (!run.ok) return run;
    runs.push(run.value);
    bytes += run.value.records.length;
    const flushed = bytes < context.config.limits.backupSegmentBytes ? run : await flush();
    if (!flushed.ok) return flushed;
  }
  const flushed = runs.length === 0 ? success(undefined) : await flush();
  return flushed.ok ? success(segments) : flushed;
}

/**
 * Reads up to the high watermark. A compaction meanwhile may have removed a record because of a later one, without which
 * its key would have no value at all. So it reads on until no segment was replaced since it took the high watermark.
 */
async function* readRuns({ partition, isCurrent }: CompactedUpload, start: Offset): AsyncGenerator<Result<Run>> {
  const { log } = partition;
  for (let from = start, removals = -1; removals !== log.segmentRemovals;) {
    removals = log.segmentRemovals;
    for (const upTo = partition.readableEnd('uncommitted'); from < upTo;) {
      const run = await awaitFetch(log.fetch({ from, upTo, maxBytes: READ_BYTES, minOneBatch: true }));
      if (!run.ok) return yield run;
      if (!isCurrent() || run.value.nextOffset <= from) return yield CHANGED;
      from = run.value.nextOffset;
      yield run;
    }
  }
}

async function writeSegment(
  context: BackupContext,
  { partition: { topicId, topicPartition }, rank, metrics }: CompactedUpload,
  baseOffset: Offset,
  runs: readonly Run[],
): Promise<Result<BackupSegment>> {
  const name = `${rank}-${Buffer.from(context.platform.random.bytes(8)).toString('hex')}`;
  const entries = runs.map(({ records }) => records);
  const batchBytes = entries.reduce((sum, { length }) => sum + length, 0);
  if (!(await context.remoteLogs.awaitUploadQuota(batchBytes))) return CHANGED;
  const key = backupSegmentKey({ topicId, partition: topicPartition.partition }, name);
  const written = await writeBackupObject(context, key, entries);
  if (!written.ok) return written;
  metrics.uploaded('compacted', written.value);
  const endOffset = runs.at(-1)?.nextOffset ?? baseOffset;
  return success({ name, baseOffset, endOffset, batchBytes, objectBytes: written.value });
}
