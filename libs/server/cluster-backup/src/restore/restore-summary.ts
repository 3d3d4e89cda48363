import type { MessageInitShape } from '@bufbuild/protobuf';
import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { failure, success, type Result } from '@milena/model';
import type { RestoreSummarySchema } from '@milena/proto/admin/backup';
import { pointTimeMs } from '../format/point-keys';
import type { LoadedBackup, TopicsBackup } from './load-backup';
import type { RestorePass } from './restore-pass';

export type Summary = MessageInitShape<typeof RestoreSummarySchema>;

/** Returns the fields of the summary that describe the backup. */
export function backupSummary(
  { source, report }: RestorePass,
  { metadata, timeMs, point, schemas }: TopicsBackup & Partial<Pick<LoadedBackup, 'schemas'>>,
) {
  return {
    sourceUrl: source.url,
    backupTime: timestampFromMs(timeMs),
    ...(point !== undefined && { recoveryPointTime: timestampFromMs(pointTimeMs(point.name)) }),
    ...(schemas !== undefined && { schemasTime: timestampFromMs(schemas.timeMs) }),
    encrypted: metadata.isEncrypted,
    dataLossCount: report.dataLossCount,
  };
}

/** Fails if a pass that changes something follows a report of data loss that the administrator has not allowed. */
export function checkDataLoss({ isDryRun, request, report }: RestorePass): Result<void> {
  if (isDryRun || request.allowDataLoss || report.dataLossCount === 0) return success(undefined);
  const message = `Objects of the backup are missing or corrupt; see the warnings. Repair them, or restore what is intact with --allow-data-loss.`;
  return failure('CORRUPT_MESSAGE', message);
}
