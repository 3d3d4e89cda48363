import { MalformedInput } from '@milena/bytes';
import { readAtStartup, type PartitionLog, type ReadSteps } from '@milena/log-store';
import { invariant, NO_EPOCH, offset, OFFSET_MAX, type Offset, type OffsetAndEpoch } from '@milena/model';
import type { RaftLog } from '@milena/raft';
import { batchesOf, verifyCrc } from '@milena/record-batch';
import { voterSet } from './metadata-raft-batches';
import type { SnapshotStore } from '../snapshots/snapshot-store';
import { UnusableMetadataLog } from './unusable-metadata-log';

/** A RaftLog whose reads can also run without blocking, which they must once the node has started. */
export interface MetadataRaftLog extends RaftLog {
  /** Like `read`. Returns undefined if the log start offset has passed `from`. */
  records(from: Offset, maxBytes: number): ReadSteps<Buffer | undefined>;
  /** Like `readSnapshot`. Returns undefined if the snapshot has been deleted. */
  snapshotChunk(id: OffsetAndEpoch, position: number, maxBytes: number): ReadSteps<Buffer | undefined>;
}

/**
 * Adapts a log-store partition log and its snapshots to the RaftLog interface. Any storage error throws. Records that
 * were corrupted on disk are neither applied nor sent to other replicas: the node exits, and fetches the lost records
 * again at its next startup. `onSnapshotRequested` is called when a replica fetches the first chunk of a snapshot.
 */
export function createMetadataRaftLog(
  log: PartitionLog,
  snapshots: SnapshotStore,
  onSnapshotRequested: (id: OffsetAndEpoch) => void = () => {},
): MetadataRaftLog {
  function* records(from: Offset, maxBytes: number): ReadSteps<Buffer | undefined> {
    const read = yield* log.read({ from, upTo: offset(OFFSET_MAX), maxBytes, minOneBatch: true });
    if (from < log.logStartOffset) return undefined;
    if (!read.ok) throw new UnusableMetadataLog(log.dir, `failed to read from offset ${from}: ${read.error.message}`);
    if (!isValid(log, from, read.value.records))
      throw new UnusableMetadataLog(log.dir, `a batch at or after offset ${from} is corrupt`);
    return read.value.records;
  }
  function snapshotChunk(id: OffsetAndEpoch, position: number, maxBytes: number): ReadSteps<Buffer | undefined> {
    if (position === 0 && snapshots.has(id)) onSnapshotRequested(id);
    return snapshots.read(id, position, maxBytes);
  }
  return {
    records,
    snapshotChunk,
    startOffset: () => log.logStartOffset,
    endOffset: () => log.logEndOffset,
    lastEpoch: () => (log.latestEpoch === NO_EPOCH ? (snapshots.latest?.epoch ?? 0) : log.latestEpoch),
    endOffsetForEpoch(epoch) {
      if (log.latestEpoch === NO_EPOCH) return { epoch, offset: log.logStartOffset };
      if (epoch >= log.latestEpoch) return { epoch: log.latestEpoch, offset: log.logEndOffset };
      const end = log.endOffsetForEpoch(epoch);
      if (end.epoch === NO_EPOCH) return { epoch, offset: log.logStartOffset };
      return { epoch: end.epoch, offset: offset(end.endOffset) };
    },
    read: (from, maxBytes) => present(records(from, maxBytes)),
    append(batches) {
      const appended = log.appendAsFollower(Buffer.from(batches.buffer, batches.byteOffset, batches.byteLength));
      if (!appended.ok) throw new Error(`failed to append to the metadata log: ${appended.error.message}`);
    },
    truncateTo(end) {
      log.truncateTo(end);
    },
    latestSnapshot: () => snapshots.latest,
    oldestSnapshot: () => snapshots.oldest,
    snapshotSize: (id) => snapshots.size(id),
    readSnapshot: (id, position, maxBytes) => present(snapshotChunk(id, position, maxBytes)),
    snapshotVoters(id) {
      const { quorum } = snapshots.loadedHead(id);
      return quorum === undefined ? undefined : voterSet(quorum.voters);
    },
    recoveries: () => snapshots.recoveries,
    beginSnapshot: (id) => snapshots.begin(id),
    appendSnapshot: (bytes) => snapshots.append(bytes),
    abandonSnapshot: () => snapshots.abandon(),
  };
}

function present(steps: ReadSteps<Buffer | undefined>): Buffer {
  const bytes = readAtStartup(steps);
  invariant(bytes !== undefined, 'the state machine must read only what the log and its snapshots have');
  return bytes;
}

/**
 * Validates the batches read at `from`: their CRCs, and also their offsets and epochs, which the CRC does not cover.
 */
function isValid(log: PartitionLog, from: Offset, records: Buffer): boolean {
  if (records.length === 0) return from === log.logEndOffset;
  let next = from;
  try {
    return [...batchesOf(records)].every(({ header, bytes }, index) => {
      const { baseOffset, nextOffset, lastOffset, partitionLeaderEpoch } = header;
      const isNext = index === 0 ? baseOffset <= next && lastOffset >= next : baseOffset === next;
      next = nextOffset;
      return isNext && partitionLeaderEpoch === log.epochAt(lastOffset) && verifyCrc(bytes);
    });
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    return false;
  }
}
