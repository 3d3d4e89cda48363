import { type GatewayOptions } from '@milena/cli-runtime';
import { printMessage, withGateway } from '@milena/cli-runtime/gateway';
import { BackupSchema, BackupService, type Backup } from '@milena/proto/admin/backup';
import { printWarnings } from '../print-warnings';

/** Longer than the gateway waits for the brokers. */
const CREATE_TIMEOUT_MS = 330_000;

/** `milena backup status`. */
export async function showBackup(options: GatewayOptions): Promise<void> {
  const { backup } = await withGateway(options, (gateway) => gateway.client(BackupService).getBackup({}));
  await printBackup(backup, options);
}

/** `milena backup create`. */
export async function createBackup(options: GatewayOptions): Promise<void> {
  const { backup } = await withGateway(options, (gateway) =>
    gateway.client(BackupService).createBackup({}, { timeoutMs: CREATE_TIMEOUT_MS }),
  );
  await printBackup(backup, options);
}

async function printBackup(backup: Backup | undefined, { output }: GatewayOptions): Promise<void> {
  if (backup === undefined) return;
  await printMessage(output, BackupSchema, backup);
  const warnings = [...backup.problems];
  if (backup.time === undefined && warnings.length === 0)
    warnings.push(
      'A broker has not uploaded its part since it started or became a leader. Try again in a few seconds.',
    );
  if (!backup.encrypted)
    warnings.push('Without remote.log.backup.encryption.key, the backup has no SCRAM users and no sensitive configs.');
  printWarnings(warnings);
}
