import type { RaftDriverOptions, SnapshotTriggers } from '@milena/raft-driver';
import type { World } from '../world';

/** A node's snapshot and retention settings for the metadata log. */
export interface StorageSettings {
  readonly triggers: SnapshotTriggers;
  /** Segment size, retention, and the chunk size of FetchSnapshot. */
  readonly driver: Required<Pick<RaftDriverOptions, 'logConfig' | 'retention' | 'settings'>>;
}

const INDEX_BYTES = 1024;

/** The production snapshot triggers, which no run is long enough to reach. */
export const NO_SNAPSHOTS: StorageSettings = {
  triggers: { recordBytesMax: 20 * 1024 * 1024, intervalMs: 3_600_000 },
  driver: { logConfig: { segmentBytes: 16 * 1024, segmentIndexBytes: INDEX_BYTES }, retention: {}, settings: {} },
};

/**
 * Chooses the storage settings of all nodes in a run. Five runs in eight have snapshots, from one every few records to
 * a few per run, with random retention and FetchSnapshot chunk sizes.
 */
export function drawStorageSettings({ random: root, choices }: World): StorageSettings {
  const random = root.fork('storage habits');
  const recordBytesMax = [0, 0, 0, 300, 1000, 4000, 12_000, 12_000][random.below(8)] ?? 0;
  // No node can fetch a snapshot that is deleted sooner than its transfer completes.
  const intervalMs = random.chance(0.3) ? 1000 + random.below(3000) : 0;
  const segmentBytes = 512 * 2 ** random.below(6);
  const retentionBytes = random.chance(0.5) ? 1 : 2000 * 2 ** random.below(4);
  const periodMs = 50 + random.below(random.chance(0.5) ? 300 : 4000);
  const pieceBytes = random.chance(0.5) ? 500 + random.below(2000) : 1024 * 1024;
  const bytesBetween = choices.setting('bytes between snapshots', recordBytesMax, [0]);
  if (bytesBetween === 0) return NO_SNAPSHOTS;
  return {
    triggers: { recordBytesMax: bytesBetween, intervalMs: choices.setting('snapshot interval ms', intervalMs, [0]) },
    driver: {
      logConfig: {
        segmentBytes: choices.setting('segment bytes', segmentBytes, [512]),
        segmentIndexBytes: INDEX_BYTES,
      },
      retention: {
        bytes: choices.setting('bytes kept', retentionBytes, [1]),
        periodMs: choices.setting('cleaning period ms', periodMs, [50, 500]),
      },
      settings: { fetchSnapshotMaxBytes: choices.setting('snapshot piece bytes', pieceBytes, [1024 * 1024]) },
    },
  };
}
