import { NO_NODE, ZERO_UUID, type OffsetAndEpoch } from '@milena/model';
import type { Platform } from '@milena/platform';
import type { QuorumRecovery } from '@milena/raft';
import type { VoterEntry } from '@milena/record-batch';
import { partialSnapshotFileName, snapshotFileName } from '../snapshots/snapshot-name';
import { SnapshotWriter } from '../snapshots/snapshot-writer';
import { writeQuorumState } from './quorum-state-file';

/** The state that a new quorum starts from. All initial voters must be given the same. */
export interface InitialSnapshot {
  /** Offset and epoch at which the log starts; both above 0. */
  readonly id: OffsetAndEpoch;
  /** The voters of a dynamic quorum (KIP-853); empty for a static quorum. */
  readonly voters: readonly VoterEntry[];
  /** The quorum recoveries from which the snapshot descends. Default: none. */
  readonly recoveries?: readonly QuorumRecovery[];
  /** Values of the metadata records. */
  readonly records: Iterable<Uint8Array>;
}

/**
 * Writes the first snapshot of a voter into the existing, empty directory of its metadata log; resolves when it is
 * durable. Unlike the records of the bootstrap checkpoint, a snapshot has no size limit and applies before any election.
 */
export async function writeInitialSnapshot(
  { disk, clock }: Pick<Platform, 'disk' | 'clock'>,
  dir: string,
  { id, voters, recoveries = [], records }: InitialSnapshot,
): Promise<void> {
  const path = `${dir}/${partialSnapshotFileName(id, 'made')}`;
  const now = clock.wallMs();
  const writer = new SnapshotWriter({ disk, path, id, now });
  try {
    const quorum = voters.length === 0 ? undefined : { kraftVersion: 1, voters };
    writer.begin({ timestamp: now, quorum, recoveries });
    for (const value of records) writer.append(value);
    await writer.finish();
  } finally {
    writer.close();
  }
  disk.rename(path, `${dir}/${snapshotFileName(id)}`);
  // The first election must be in an epoch after the snapshot's. This write also syncs the directory.
  const state = { leaderId: NO_NODE, leaderEpoch: id.epoch, votedId: NO_NODE, votedDirectoryId: ZERO_UUID };
  await writeQuorumState(disk, dir, state, { dataVersion: 1 });
}
