import { DiskError } from '@milena/platform';
import type { LogState } from './log-state';

/**
 * Resolves when the writer thread has executed the changes that are queued now. A rewrite of a segment awaits it between its
 * slices, or it would queue the entire segment in memory. Rejects with DiskError if the disk is full or has failed.
 */
export async function awaitWrites({ queue, options }: LogState): Promise<void> {
  const { queued } = queue;
  await queue.drained();
  if (queue.written < queued) throw queue.failure ?? new DiskError('ENOSPC', options.dir, 'pwrite');
}
