import type { Disk, DiskLock } from '@milena/platform';
import { blocker, type Finding } from '../finding';
import type { PlannedNode } from '../plan/adoption-plan';
import { nodeDirectories } from './kept-files';

/**
 * Calls `use` while it holds the `.lock` of the nodes' directories, which Kafka and Milena both take when they start.
 * `use` gets a blocker for each directory that another process holds. Without `mayCreate`, no lock file is created.
 */
export async function withLocks(
  disk: Disk,
  nodes: readonly PlannedNode[],
  mayCreate: boolean,
  use: (inUse: readonly Finding[]) => Promise<void>,
): Promise<void> {
  const locks: DiskLock[] = [];
  const inUse: Finding[] = [];
  try {
    for (const node of nodes) {
      for (const dir of nodeDirectories(node)) {
        if (!disk.exists(mayCreate ? dir : `${dir}/.lock`)) continue;
        const lock = disk.lock(`${dir}/.lock`);
        if (lock === undefined) inUse.push(blocker(`node ${node.nodeId} is running: ${dir} is in use; stop the node`));
        else locks.push(lock);
      }
    }
    await use(inUse);
  } finally {
    for (const lock of locks) lock.release();
  }
}
