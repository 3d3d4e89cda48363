import { readAtStartup } from '@milena/log-store';
import { addOffset, type Offset, type OffsetAndEpoch, type TimestampMs, ZERO_OFFSET } from '@milena/model';
import type { Disk } from '@milena/platform';
import type { QuorumRecovery } from '@milena/raft';
import { COMMITTED_MARK_FILE, decodeCommittedMark } from '../log/committed-mark';
import { readLogId } from '../log/log-id';
import { parseSnapshotFileName, snapshotFileName } from '../snapshots/snapshot-name';
import { readSnapshotHead, snapshotBatches } from '../snapshots/snapshot-reader';
import { UnusableSnapshot } from '../snapshots/unusable-snapshot';
import { metadataDir } from '../storage/format-storage';
import { readMetaProperties, UnusableLogDirectory, type MetaProperties } from '../storage/meta-properties';
import { readQuorumState, UnusableQuorumState } from '../storage/quorum-state-file';
import { readBoundedFile } from '../storage/read-bounded-file';
import { storedBatches, storedFiles, UnreadableMetadataLog, type StoredRecord } from '../storage/stored-records';

const MARK_BYTES_MAX = 64 * 1024;
const EMPTY: OffsetAndEpoch = { offset: ZERO_OFFSET, epoch: 0 };

/** The readable part of one node's metadata log, or of a copy of it. */
export interface InspectedLog extends MetaProperties {
  /** The directory that contains `meta.properties` and `__cluster_metadata-0`. */
  readonly logDir: string;
  /** The id that all copies of one log share (decision 72), if the node has stored it. */
  readonly logId: number | undefined;
  /** The newest intact snapshot, with which the readable part begins. */
  readonly snapshot: OffsetAndEpoch | undefined;
  /** End offset and last epoch of the readable part. */
  readonly end: OffsetAndEpoch;
  readonly lastTimestamp: TimestampMs | undefined;
  /** Describes unreadable data after `end`, such as a tail torn by a power failure. */
  readonly corruption: string | undefined;
  /** The offset up to which the node knew the log to be committed; 0 on a node that does not store it. */
  readonly committed: Offset;
  /** The highest epoch that the node has seen. */
  readonly quorumEpoch: number;
  readonly recoveries: readonly QuorumRecovery[];
}

/**
 * Reads and validates a metadata log without changing it. A log directory without one has an empty log. Throws
 * UnusableLogDirectory if `meta.properties` is missing or corrupt.
 */
export function inspectLog(disk: Disk, logDir: string): InspectedLog {
  const identity = readMetaProperties(disk, logDir);
  if (identity === undefined) {
    throw new UnusableLogDirectory(`${logDir} has no meta.properties; copy it together with __cluster_metadata-0`);
  }
  const dir = metadataDir(logDir);
  const snapshot = snapshotIds(disk, dir).find((id) => isIntact(disk, dir, id));
  const head = snapshot && readAtStartup(readSnapshotHead(disk, `${dir}/${snapshotFileName(snapshot)}`, snapshot));
  let end = snapshot ?? EMPTY;
  let lastTimestamp = head?.timestamp;
  let corruption: string | undefined;
  try {
    for (const record of recordsAfter(disk, dir, end)) {
      end = { offset: addOffset(record.offset, 1), epoch: record.epoch };
      lastTimestamp = record.timestamp;
    }
  } catch (error) {
    if (!(error instanceof UnreadableMetadataLog)) throw error;
    if (error.reason === 'corrupt') corruption = error.message;
  }
  const mark = readBoundedFile(disk, `${dir}/${COMMITTED_MARK_FILE}`, MARK_BYTES_MAX);
  return {
    ...identity,
    logDir,
    logId: readLogId(disk, dir),
    snapshot,
    end,
    lastTimestamp,
    corruption,
    committed: mark === undefined ? ZERO_OFFSET : decodeCommittedMark(mark),
    quorumEpoch: Math.max(end.epoch, storedEpoch(disk, dir)),
    recoveries: head?.recoveries ?? [],
  };
}

/** The records of the readable part of a log: those of its snapshot, then the later ones. */
export function* inspectedRecords(disk: Disk, { logDir, snapshot, end }: InspectedLog): Generator<StoredRecord> {
  const dir = metadataDir(logDir);
  if (snapshot !== undefined) {
    const file = { path: `${dir}/${snapshotFileName(snapshot)}`, offset: snapshot.offset, snapshot };
    for (const { records } of storedBatches(disk, file)) yield* records;
  }
  const start = snapshot ?? EMPTY;
  if (start.offset === end.offset) return;
  for (const record of recordsAfter(disk, dir, start)) {
    yield record;
    if (record.offset + 1 === end.offset) return;
  }
}

/**
 * Reads the segments from `start` on. No CRC covers a batch's offset and epoch, and a flipped bit there would make a
 * log look like the most complete one. So offsets must have no gaps, and each epoch must begin with a control record.
 */
function* recordsAfter(disk: Disk, dir: string, start: OffsetAndEpoch): Generator<StoredRecord> {
  let next = start;
  const segments = storedFiles(disk, dir).filter(({ snapshot }) => snapshot === undefined);
  for (const [index, file] of segments.entries()) {
    if ((segments[index + 1]?.offset ?? Infinity) <= start.offset) continue;
    for (const { records } of storedBatches(disk, file, start.offset)) {
      for (const record of records) {
        const { offset, epoch, content } = record;
        const beginsEpoch = epoch > next.epoch && !Buffer.isBuffer(content) && content.type === 'leader-change';
        if (offset !== next.offset || (epoch !== next.epoch && !beginsEpoch)) {
          const found = `offset ${offset} in epoch ${epoch}`;
          throw new UnreadableMetadataLog('corrupt', `${file.path}: ${found} is where offset ${next.offset} should be`);
        }
        next = { offset: addOffset(offset, 1), epoch };
        yield record;
      }
    }
  }
}

/** The ids of the snapshots other than the bootstrap checkpoint, newest first. */
function snapshotIds(disk: Disk, dir: string): readonly OffsetAndEpoch[] {
  const names = disk.list(dir).map(parseSnapshotFileName);
  const ids = names.flatMap((name) => (name?.kind === 'complete' && name.id.offset > 0 ? [name.id] : []));
  return ids.sort((left, right) => right.offset - left.offset);
}

function isIntact(disk: Disk, dir: string, id: OffsetAndEpoch): boolean {
  try {
    const batches = snapshotBatches(disk, `${dir}/${snapshotFileName(id)}`, id);
    while (batches.next().done !== true);
    return true;
  } catch (error) {
    if (error instanceof UnusableSnapshot) return false;
    throw error;
  }
}

/** The epoch in quorum-state. A corrupt file must not block a recovery, which raises the epoch by a wide margin anyway. */
function storedEpoch(disk: Disk, dir: string): number {
  try {
    return readQuorumState(disk, dir)?.leaderEpoch ?? 0;
  } catch (error) {
    if (error instanceof UnusableQuorumState) return 0;
    throw error;
  }
}
