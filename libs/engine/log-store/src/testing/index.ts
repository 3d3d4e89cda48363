import { openDiskQueue } from '@milena/disk-queue';
import { sameThreadWriter, type FilePool } from '@milena/platform';
import { createVirtualTime } from '@milena/platform/testing';
import { parentDirectory } from '../checkpoints/small-file';
import { openPartitionLog } from '../log/open-partition-log';
import type { PartitionLog } from '../log/partition-log';
import type { PartitionLogOptions } from '../base/log-options';

/** Opens a log as its owner does: recovery runs on a new queue, which then starts. The same thread executes its changes. */
export function openQueuedLog(
  { pool, ...options }: Omit<PartitionLogOptions, 'queue'> & { readonly pool?: FilePool },
  openLog: (queued: PartitionLogOptions) => PartitionLog = openPartitionLog,
): PartitionLog {
  const { disk, dir, clock, logger, timers = createVirtualTime().timers } = options;
  const root = parentDirectory(dir);
  if (!disk.exists(root)) {
    disk.makeDirectory(root);
    void disk.fsyncDirectory(parentDirectory(root));
  }
  const ports = { disk, diskWriter: () => sameThreadWriter(root, disk, pool), clock, timers, logger };
  const queued = openDiskQueue(ports, { root, pageCache: undefined, bufferBytes: 1024 * 1024 });
  const log = openLog({ ...options, ...queued });
  queued.queue.start();
  return log;
}
