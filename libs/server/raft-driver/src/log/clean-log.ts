import type { PartitionLog } from '@milena/log-store';
import { invariant, type OffsetAndEpoch, type TimestampMs } from '@milena/model';
import type { SnapshotStore } from '../snapshots/snapshot-store';
import { UnusableSnapshot } from '../snapshots/unusable-snapshot';

/** Retention limits for the metadata log and its snapshots (`metadata.max.retention.*`); undefined means no limit. */
export interface MetadataRetention {
  /** Maximum combined size of the log and the snapshots, in bytes. */
  readonly bytes: number | undefined;
  /** Maximum age of a snapshot, measured from its last record, in milliseconds. */
  readonly ms: number | undefined;
  /** Interval between retention checks, in milliseconds. Kafka has no config key for it. */
  readonly periodMs: number;
}

/** Kafka's default retention for the metadata log. */
export const DEFAULT_METADATA_RETENTION: MetadataRetention = {
  bytes: 100 * 1024 * 1024,
  ms: 7 * 24 * 3_600_000,
  periodMs: 60_000,
};

export interface Cleaning {
  readonly log: PartitionLog;
  readonly snapshots: SnapshotStore;
  readonly retention: MetadataRetention;
  readonly now: TimestampMs;
  /** Returns false to stop the cleaning early. */
  shouldContinue(): boolean;
}

/**
 * Enforces retention on the metadata log (KIP-630). Deletes the oldest snapshots while a limit is exceeded, but never
 * the last one, along with the segments before the next snapshot. The log then starts at the end offset of its oldest
 * snapshot. That snapshot is verified in full before the records it covers are deleted; if none is readable, nothing is
 * deleted. Resolves to the number of times that the log start offset advanced.
 */
export async function cleanLog(cleaning: Cleaning): Promise<number> {
  const { log, snapshots, shouldContinue } = cleaning;
  let removed = 0;
  for (let { oldest } = snapshots; oldest !== undefined; { oldest } = snapshots) {
    if (!(await shouldDelete(oldest, cleaning))) break;
    const next = await intactSnapshotAfter(oldest, cleaning);
    if (next === undefined || !shouldContinue()) break;
    // A snapshot from the leader may have replaced it meanwhile.
    if (!snapshots.has(next)) continue;
    const moved = log.deleteRecordsBefore(next.offset);
    invariant(moved.ok, "the snapshot's end offset must be within the log", { snapshot: next });
    snapshots.removeBefore(next.offset);
    removed += 1;
  }
  return removed;
}

async function intactSnapshotAfter(
  oldest: OffsetAndEpoch,
  { snapshots }: Cleaning,
): Promise<OffsetAndEpoch | undefined> {
  for (const id of snapshots.ids.filter(({ offset }) => offset > oldest.offset)) {
    try {
      await snapshots.check(id);
      return id;
    } catch (error) {
      if (!(error instanceof UnusableSnapshot) && snapshots.has(id)) throw error;
    }
  }
  return undefined;
}

async function shouldDelete(oldest: OffsetAndEpoch, { log, snapshots, retention, now }: Cleaning): Promise<boolean> {
  const { bytes, ms } = retention;
  if (snapshots.ids.length < 2) return false;
  if (ms !== undefined && now - (await writtenAt(oldest, snapshots)) > ms) return true;
  if (bytes === undefined) return false;
  const snapshotBytes = snapshots.ids.reduce((sum, id) => sum + (snapshots.size(id) ?? 0), 0);
  return log.sizeInBytes + snapshotBytes > bytes;
}

/** Returns a snapshot's timestamp, or -Infinity if the snapshot is unreadable. */
async function writtenAt(id: OffsetAndEpoch, snapshots: SnapshotStore): Promise<number> {
  try {
    return (await snapshots.readHead(id))?.timestamp ?? -Infinity;
  } catch (error) {
    if (error instanceof UnusableSnapshot) return -Infinity;
    throw error;
  }
}
