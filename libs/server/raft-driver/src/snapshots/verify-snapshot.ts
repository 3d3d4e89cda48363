import type { PartitionLog } from '@milena/log-store';
import type { OffsetAndEpoch } from '@milena/model';
import type { Logger } from '@milena/platform';
import type { SnapshotStore } from './snapshot-store';
import { UnusableSnapshot } from './unusable-snapshot';

export interface SnapshotVerification {
  readonly log: PartitionLog;
  readonly snapshots: SnapshotStore;
  readonly logger: Logger;
  /** Whether unreadable records can be fetched again from the quorum. */
  readonly mayFetchAgain: boolean;
}

/**
 * Verifies a snapshot that a replica fetches, so that one corrupted on disk is not served forever. A corrupt snapshot
 * is deleted if an older one and the log cover it. Otherwise this node has lost the records before the log start
 * offset: this rejects with UnusableSnapshot, so that the node exits and fetches them again at its next startup
 * (decision 25). A node that cannot fetch them keeps running, because it still has the state for the next snapshot in
 * memory.
 */
export async function verifySnapshot(
  { log, snapshots, logger, mayFetchAgain }: SnapshotVerification,
  id: OffsetAndEpoch,
): Promise<void> {
  try {
    await snapshots.check(id);
  } catch (error) {
    // The snapshot may have been deleted or replaced meanwhile.
    if (!snapshots.has(id)) return;
    if (!(error instanceof UnusableSnapshot)) throw error;
    const isCovered = snapshots.ids.some(({ offset }) => offset >= log.logStartOffset && offset < id.offset);
    if (isCovered || log.logStartOffset === 0) {
      logger.error(
        'deleting corrupt metadata snapshot; the metadata log and any older snapshot still cover its records',
        { error },
      );
      snapshots.removeWhere(({ offset, epoch }) => offset === id.offset && epoch === id.epoch);
    } else if (mayFetchAgain) throw error;
    else
      logger.error(
        'a metadata snapshot is corrupt and cannot be fetched from another controller; continuing, but do not restart before the next snapshot',
        { error },
      );
  }
}
