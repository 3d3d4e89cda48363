import { failure, hasRemoteRecords, success, type Result } from '@milena/model';
import { batchesOf } from '@milena/record-batch';
import type { CompactedBackup } from '@milena/recovery-points';
import { isObjectLost, type RemoteError } from '@milena/remote-log';
import { readBackupObject } from '../format/backup-object';
import { backupSegmentKey } from '../format/point-keys';
import { storeFailure } from '../store-failure';
import type { PointLogQuery } from './find-point-log';
import type { FoundRemoteLog } from './find-remote-log';
import type { PlannedTopic } from './plan-topics';
import { checkedRun } from './restore-compacted';
import type { RestorePass } from './restore-pass';

const NO_OBJECTS =
  'It had remote records at the last backup, and has no objects now. Unless its records were deleted on purpose, the objects are lost.';

/** Returns the query for the remote log of a tiered partition. */
export function logQuery({ source, request }: RestorePass, topic: PlannedTopic, index: number): PointLogQuery {
  const backup = topic.backups.get(index);
  return {
    store: source,
    partition: { topicId: topic.sourceId, partition: index },
    known: topic.remoteLogs.get(index),
    point: backup?.kind === 'tiered' ? backup.state : undefined,
    isExact: request.asOfMs > 0,
  };
}

/** Whether a record with this timestamp exceeds the topic's `retention.ms`. */
export function isExpired({ platform }: RestorePass, { retentionMs }: PlannedTopic, timestamp: number): boolean {
  return retentionMs >= 0 && platform.clock.wallMs() - timestamp > retentionMs;
}

/** Whether a partition of this size exceeds the topic's `retention.bytes`. */
export function isOversized({ retentionBytes }: PlannedTopic, sizeBytes: number): boolean {
  return retentionBytes >= 0 && sizeBytes > retentionBytes;
}

/** Whether the first batch of a compacted partition exceeds `retention.ms`. Retention deletes nothing before that one. */
export async function startsExpired(
  pass: RestorePass,
  topic: PlannedTopic,
  backup: CompactedBackup,
): Promise<Result<boolean>> {
  const [first] = backup.segments;
  if (first === undefined || !topic.hasRetention || topic.retentionMs < 0) return success(false);
  let timestamp: number | undefined;
  const read = await readBackupObject(
    pass,
    { store: pass.source, key: backupSegmentKey(backup, first.name) },
    (run) => {
      const [batch] = batchesOf(run);
      timestamp ??= batch?.header.maxTimestamp;
    },
  );
  return read.ok ? success(timestamp !== undefined && isExpired(pass, topic, timestamp)) : storeFailure(read.error);
}

/** Reports what a tiered partition has lost. Returns whether its remote records have merely expired or were deleted since the backup. */
export function checkRemoteLog(
  pass: RestorePass,
  topic: PlannedTopic,
  { partition, known, point }: PointLogQuery,
  found: FoundRemoteLog,
): Result<boolean> {
  const last = (known?.version ?? -1) > (point?.version ?? -1) ? known : point;
  const isEmptied = !hasRemoteRecords(found.state) && hasRemoteRecords(last) && found.losses.length === 0;
  const liveStart = pass.image().remoteLog(topic.sourceId, partition.partition)?.startOffset ?? -1;
  const isDeleted = found.isDeleted === true || (pass.request.topic !== '' && liveStart >= found.state.endOffset);
  const isLost = isEmptied && !isDeleted && !isExpired(pass, topic, last?.maxTimestamp ?? -1);
  const losses = isLost ? [NO_OBJECTS] : found.losses;
  if (losses.length === 0) return success(isEmptied);
  const reported = reportLoss(pass, { name: `${topic.name}-${partition.partition}`, ...found.state }, losses);
  return reported.ok ? success(false) : reported;
}

/** Returns the backup of a compacted partition up to its first missing or corrupt segment, and reports such a loss. */
export async function checkCompacted(
  pass: RestorePass,
  topic: PlannedTopic,
  backup: CompactedBackup,
): Promise<Result<CompactedBackup>> {
  // The dry run has read every segment, and a restore that allows no loss fails at one that was lost since.
  if (!pass.isDryRun && !pass.request.allowDataLoss) return success(backup);
  const { intactCount, error } = await readCompacted(pass, backup);
  if (error === undefined) return success(backup);
  if (!isObjectLost(error)) return storeFailure(error);
  // The later segments would have transactions without their beginning, and lack tombstones.
  const segments = backup.segments.slice(0, intactCount);
  const intact = { ...backup, segments, endOffset: segments.at(-1)?.endOffset ?? backup.startOffset };
  const reported = reportLoss(pass, { name: `${topic.name}-${backup.partition}`, ...intact }, [error.message]);
  return reported.ok ? success(intact) : reported;
}

/** Downloads and checks the segments of a compacted partition, up to the first one that fails. */
export async function readCompacted(
  pass: RestorePass,
  backup: CompactedBackup,
): Promise<{ readonly intactCount: number; readonly error?: RemoteError }> {
  for (const [intactCount, { name }] of backup.segments.entries()) {
    const read = await readBackupObject(pass, { store: pass.source, key: backupSegmentKey(backup, name) }, checkedRun);
    if (!read.ok) return { intactCount, error: read.error };
  }
  return { intactCount: backup.segments.length };
}

function reportLoss(
  { report, request, isDryRun }: RestorePass,
  { name, startOffset, endOffset }: { readonly name: string; readonly startOffset: number; readonly endOffset: number },
  losses: readonly string[],
): Result<void> {
  const outcome = startOffset === endOffset ? 'without records' : `with the offsets ${startOffset} to ${endOffset - 1}`;
  const message = `Partition ${name} ${request.verify ? 'would be' : 'is'} restored ${outcome}. ${losses.slice(0, 3).join(' ')}`;
  report.warn(message, { dataLoss: true });
  // The dry run has found no loss, so the source has changed since.
  return isDryRun || request.allowDataLoss ? success(undefined) : failure('CORRUPT_MESSAGE', message);
}
