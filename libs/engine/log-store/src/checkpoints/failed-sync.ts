import { DiskError, type Disk, type DiskFile } from '@milena/platform';

/**
 * Name of the marker that stays in a partition directory from a failed fsync until the next start. Linux marks pages
 * that it failed to write as clean: the next process reads them from the page cache, and its fsync succeeds without
 * writing them. The marker is empty and never fsynced, because a reboot clears the page cache too.
 */
const FAILED_SYNC_FILE = 'sync-failed';
const CHUNK_BYTES = 1024 * 1024;

/** Creates the `sync-failed` marker. Best effort: the failing disk may reject this too. */
export function markFailedSync(disk: Disk, dir: string): void {
  try {
    disk.open(`${dir}/${FAILED_SYNC_FILE}`, { create: true }).close();
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
}

/**
 * If the `sync-failed` marker exists, rewrites the files with their own contents, so that the next fsync writes every
 * page, and deletes the marker. Throws DiskError.
 */
export function rewriteAfterFailedSync(disk: Disk, dir: string, unsynced: readonly DiskFile[]): void {
  const path = `${dir}/${FAILED_SYNC_FILE}`;
  if (unsynced.length === 0 || !disk.exists(path)) return;
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  for (const file of unsynced) {
    for (let position = 0; position < file.size(); position += CHUNK_BYTES) {
      file.pwrite(chunk.subarray(0, file.pread(chunk, position)), position);
    }
  }
  disk.removeFile(path);
}
