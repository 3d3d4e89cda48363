import { DiskError, type Disk, type DiskFile } from '@milena/platform';

/**
 * Stands in a log's folder from a failed sync until the next start. Linux takes pages that it could not write for clean: the next
 * process reads them from the cache, and its syncs succeed without them. The file is empty and never synced: when the machine
 * goes down, so does the cache.
 */
const FAILED_SYNC_FILE = 'sync-failed';
const CHUNK_BYTES = 1024 * 1024;

/** As far as a disk that fails still takes a name. */
export function noteFailedSync(disk: Disk, folder: string): void {
  try {
    disk.open(`${folder}/${FAILED_SYNC_FILE}`, { create: true }).close();
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
}

/** Where a failed sync is noted, writes the files over with what they hold, so that the next sync has it. Throws DiskError. */
export function mendFailedSync(disk: Disk, folder: string, unsynced: readonly DiskFile[]): void {
  const path = `${folder}/${FAILED_SYNC_FILE}`;
  if (unsynced.length === 0 || !disk.exists(path)) return;
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  for (const file of unsynced) {
    for (let position = 0; position < file.size(); position += CHUNK_BYTES) {
      file.pwrite(chunk.subarray(0, file.pread(chunk, position)), position);
    }
  }
  disk.removeFile(path);
}
