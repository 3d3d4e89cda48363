import { addOffset, type Endpoint, type Offset, type TimestampMs, ZERO_OFFSET, type Uuid } from '@milena/model';
import type { Disk } from '@milena/platform';
import { INITIAL_QUORUM_STATE, type QuorumState } from '@milena/raft';
import type { VoterEntry } from '@milena/record-batch';
import { readBootstrapCheckpoint } from './bootstrap-checkpoint';
import { metadataDir } from './format-storage';
import { ownMetaProperties } from './meta-properties';
import { readQuorumState } from './quorum-state-file';
import { storedRecords, UnreadableMetadataLog } from './stored-records';

/**
 * How far the recovered quorum's epoch is ahead of the last one this node knows. The lost voters may have elected
 * leaders in epochs that this node never saw, and no epoch may have two leaders.
 */
const EPOCH_STEP = 1_000;

/** The surviving controller whose log the quorum is recovered from, and its listener. */
export interface RecoverySubject {
  readonly nodeId: number;
  /** The log directory that contains `__cluster_metadata-0`. */
  readonly logDir: string;
  readonly listenerName: string;
  readonly endpoint: Endpoint;
  readonly configFile: string | undefined;
}

/** The plan of a quorum recovery, in which this node becomes the only voter with its current log. */
export interface RecoveryPlan {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly directoryId: Uuid;
  /** The metadata log's directory. */
  readonly dir: string;
  /**
   * Epoch of the last record. The survivor with the highest epoch, then the highest log end offset, has the most
   * complete log.
   */
  readonly lastEpoch: number;
  readonly logEndOffset: Offset;
  readonly lastTimestamp: TimestampMs | undefined;
  /**
   * Describes unreadable data after the log end offset, such as a tail torn by a power failure. Recovery truncates it.
   */
  readonly damage: string | undefined;
  readonly quorumState: QuorumState;
  /** The epoch in which the new voter set is written. */
  readonly newEpoch: number;
  readonly votersBefore: readonly VoterEntry[];
  /** The voters that the recovery removes. */
  readonly dropped: readonly VoterEntry[];
  /** The only voter after the recovery. */
  readonly voter: VoterEntry;
}

/**
 * Plans a quorum recovery without changing anything. Throws UnusableLogDirectory, UnreadableMetadataLog if there is no
 * log, UnusableQuorumState or UnusableBootstrapCheckpoint. Only `recoverQuorum` checks whether a corrupt log has lost
 * committed records.
 */
export function planRecovery(disk: Disk, subject: RecoverySubject): RecoveryPlan {
  const { nodeId, logDir, listenerName, endpoint } = subject;
  const { clusterId, directoryId } = ownMetaProperties(disk, logDir, subject);
  const dir = metadataDir(logDir);
  const quorumState = readQuorumState(disk, dir) ?? INITIAL_QUORUM_STATE;
  const end = endOfLog(disk, logDir);
  const votersBefore = end.voters ?? readBootstrapCheckpoint(disk, dir)?.voters ?? [];
  const listener = { name: listenerName, ...endpoint };
  const voter = { voterId: nodeId, directoryId, endpoints: [listener], kraftVersionMin: 0, kraftVersionMax: 1 };
  return {
    clusterId,
    nodeId,
    directoryId,
    dir,
    lastEpoch: end.lastEpoch,
    logEndOffset: end.logEndOffset,
    lastTimestamp: end.lastTimestamp,
    damage: end.damage,
    quorumState,
    newEpoch: Math.max(quorumState.leaderEpoch, end.lastEpoch) + EPOCH_STEP,
    votersBefore,
    dropped: votersBefore.filter((each) => each.voterId !== nodeId || each.directoryId !== directoryId),
    voter,
  };
}

function endOfLog(disk: Disk, logDir: string) {
  let logEndOffset = ZERO_OFFSET;
  let lastEpoch = 0;
  let lastTimestamp: TimestampMs | undefined;
  let voters: readonly VoterEntry[] | undefined;
  let corruption: string | undefined;
  try {
    for (const { offset: at, epoch, timestamp, content, snapshot } of storedRecords(disk, logDir)) {
      logEndOffset = snapshot?.offset ?? addOffset(at, 1);
      lastEpoch = snapshot?.epoch ?? epoch;
      lastTimestamp = timestamp;
      if (!Buffer.isBuffer(content) && content.type === 'voters') voters = content.voters;
    }
  } catch (error) {
    if (!(error instanceof UnreadableMetadataLog) || error.reason === 'missing') throw error;
    corruption = error.message;
  }
  return { logEndOffset, lastEpoch, lastTimestamp, voters, damage: corruption };
}
