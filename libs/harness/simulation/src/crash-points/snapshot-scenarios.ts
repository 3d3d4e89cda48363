import type { StorageSettings } from '../nodes/storage-settings';
import { followerOf, settled, startAll, type CrashScenario, type Stage } from './scenario';

/**
 * Storage settings that take a snapshot every few records, delete the log that it covers, and fetch it in many chunks.
 * A node is idle while it fetches a snapshot, so the snapshot lasts long enough for the transfer.
 */
export const SMALL_SNAPSHOTS: StorageSettings = {
  triggers: { recordBytesMax: 1_000, intervalMs: 0 },
  driver: {
    logConfig: { segmentBytes: 512, segmentIndexBytes: 1024 },
    retention: { bytes: 1, periodMs: 50 },
    settings: { fetchSnapshotMaxBytes: 500 },
  },
};

/** Produces a first snapshot, so that the next one causes it and the covered log to be deleted. */
async function firstSnapshotIsThere(stage: Stage): Promise<void> {
  await settled(stage);
  stage.burst(4);
  await stage.run(100);
}

/** Crash-point scenarios for generating and fetching snapshots, and for deleting the log that they cover. */
export const SNAPSHOT_SCENARIOS: readonly CrashScenario[] = [
  {
    // With one voter, no other node has what a power loss destroys.
    name: 'a single voter makes snapshots and cleans its log',
    quorum: { voters: 1, habits: SMALL_SNAPSHOTS },
    setUp: firstSnapshotIsThere,
    act: async ({ burst, run }) => (burst(4), await run(120)),
  },
  {
    name: 'snapshots are made and logs cleaned',
    quorum: { voters: 3, habits: SMALL_SNAPSHOTS },
    setUp: firstSnapshotIsThere,
    act: async ({ burst, run }) => (burst(4), await run(120)),
  },
  {
    name: 'a follower fetches a snapshot',
    quorum: { voters: 3, habits: SMALL_SNAPSHOTS },
    setUp: async (stage) => {
      await settled(stage);
      followerOf(stage).machine.crash('keep');
      stage.burst(20);
      await stage.run(500);
    },
    act: async (stage) => {
      startAll(stage);
      await stage.run(300);
    },
  },
  {
    name: 'an observer fetches a snapshot',
    quorum: { voters: 3, observers: 1, habits: SMALL_SNAPSHOTS },
    setUp: async (stage) => {
      await settled(stage);
      for (const { machine } of stage.quorum.observers) machine.crash('keep');
      stage.burst(20);
      await stage.run(500);
    },
    act: async (stage) => {
      for (const { machine } of stage.quorum.observers) machine.start();
      await stage.run(300);
    },
  },
];
