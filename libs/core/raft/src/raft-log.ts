import type { Offset, OffsetAndEpoch } from '@milena/model';
import type { QuorumRecovery } from './recovery';
import type { VoterSet } from './voters/voter-set';

/**
 * The log interface of the Raft state machine. Calls are synchronous, go to the page cache, and handle only complete
 * record batches. Appended records are durable only after a flush that started after the append has completed. An
 * implementation throws on failure, which is fatal to the process.
 */
export interface RaftLog {
  /** The log start offset: 0, or the end offset of the oldest snapshot once older records have been deleted. */
  startOffset(): Offset;
  /** The log end offset: the offset of the next record to be appended. */
  endOffset(): Offset;
  /** Epoch of the last record. For an empty log: the epoch of the snapshot at its start, or 0 if there is none. */
  lastEpoch(): number;
  /**
   * Returns the log's largest epoch at or below `epoch` with its end offset (the start of the next epoch, or the log
   * end offset). If all epochs of the log are larger, returns `epoch` itself with the log start offset.
   */
  endOffsetForEpoch(epoch: number): OffsetAndEpoch;
  /**
   * Reads complete batches, starting with the one that contains `from`, up to `maxBytes`. The first batch is returned
   * even if it is larger.
   */
  read(from: Offset, maxBytes: number): Buffer;
  /** Appends fully encoded batches. The base offset of the first must equal `endOffset()`. */
  append(batches: Uint8Array): void;
  /** Removes all records at and after `end`, which must be a batch boundary. */
  truncateTo(end: Offset): void;

  /**
   * Id of the latest snapshot: its exclusive end offset and the epoch of its last record. Snapshots are complete and
   * durable, contain only committed records, and never end before the log start offset. The bootstrap checkpoint 0-0
   * does not count as a snapshot.
   */
  latestSnapshot(): OffsetAndEpoch | undefined;
  /** Id of the oldest snapshot. It ends at the log start offset if that is above 0. */
  oldestSnapshot(): OffsetAndEpoch | undefined;
  /** Size of the snapshot in bytes, or undefined if the snapshot does not exist. */
  snapshotSize(id: OffsetAndEpoch): number | undefined;
  /** Reads between 1 and `maxBytes` bytes of a snapshot from `position`. The snapshot and the position must exist. */
  readSnapshot(id: OffsetAndEpoch, position: number, maxBytes: number): Buffer;
  /** The voter set written in the snapshot; undefined when it has none (kraft.version 0). */
  snapshotVoters(id: OffsetAndEpoch): VoterSet | undefined;
  /** The quorum recoveries from which this log descends, oldest first. Every snapshot stores them. */
  recoveries(): readonly QuorumRecovery[];

  /** Creates the temporary file for a snapshot download, replacing any unfinished download. */
  beginSnapshot(id: OffsetAndEpoch): void;
  /** Appends to the snapshot being downloaded. The bytes become durable only with the `installSnapshot` effect. */
  appendSnapshot(bytes: Uint8Array): void;
  /** Discards the snapshot being downloaded. */
  abandonSnapshot(): void;
}
