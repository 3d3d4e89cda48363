import { replaceFile } from '@milena/log-store';
import type { Disk } from '@milena/platform';

/**
 * Name of the marker file that exists next to the metadata log's segments while lost records are being fetched again.
 */
export const PENDING_REPAIR_FILE = 'pending-repair';

const TEXT = 'committed records are being fetched again; until then this node has no vote\n';

/**
 * Durably records that a repair of the metadata log has started. The log end offset cannot show whether a repair
 * finished: the committed mark lags behind the acknowledged offset, and a repair may be interrupted between the two.
 * Rejects with DiskError.
 */
export async function beginPendingRepair(disk: Disk, dir: string): Promise<void> {
  await replaceFile(disk, `${dir}/${PENDING_REPAIR_FILE}`, TEXT);
}

/** Whether a repair has begun and not ended. */
export function isRepairPending(disk: Disk, dir: string): boolean {
  return disk.exists(`${dir}/${PENDING_REPAIR_FILE}`);
}

/** Durably removes the repair marker. Call it once the repaired log is flushed. Rejects with DiskError. */
export async function endPendingRepair(disk: Disk, dir: string): Promise<void> {
  disk.removeFile(`${dir}/${PENDING_REPAIR_FILE}`);
  await disk.fsyncDirectory(dir);
}
