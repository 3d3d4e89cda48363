import { MalformedInput } from '@milena/bytes';
import { readAtStartup, readBytes, type ReadSteps } from '@milena/log-store';
import type { OffsetAndEpoch, TimestampMs } from '@milena/model';
import type { Disk, DiskFile } from '@milena/platform';
import type { QuorumRecovery } from '@milena/raft';
import {
  BATCH_HEADER_BYTES,
  type BatchView,
  type ControlRecord,
  decodeControlRecord,
  decodeRecords,
  readBatchHeader,
  type UnknownControlRecord,
  verifyCrc,
  type VoterEntry,
} from '@milena/record-batch';
import { UnusableSnapshot } from './unusable-snapshot';

/** Size of one read. A larger batch is read in one piece. */
const WINDOW_BYTES = 1024 * 1024;

/** The content of a snapshot's first batch. */
export interface SnapshotHead {
  /** When the snapshot's last record was appended to the log. */
  readonly timestamp: TimestampMs;
  /** The kraft.version and voter set; undefined if kraft.version is 0. */
  readonly quorum: { readonly kraftVersion: number; readonly voters: readonly VoterEntry[] } | undefined;
  /** The quorum recoveries from which the snapshot descends, oldest first. */
  readonly recoveries: readonly QuorumRecovery[];
}

/** An open snapshot file in Kafka's format. It can still be read after it was deleted. */
export class SnapshotReader {
  readonly #file: DiskFile;
  readonly #size: number;
  /** The bytes that were last read, and their position in the file. */
  #window: { readonly start: number; readonly bytes: Buffer } = { start: 0, bytes: Buffer.alloc(0) };
  /** The position of the batch that `batches` yields next. */
  #position = 0;

  constructor(
    disk: Disk,
    private readonly path: string,
    private readonly epoch: number,
  ) {
    this.#file = disk.open(path, { readOnly: true });
    this.#size = this.#file.size();
  }

  /** Reads what `batches` needs up to and including its next data batch, so that it then needs no I/O. */
  *readAhead(): ReadSteps<void> {
    try {
      for (let at = this.#position; at < this.#size;) {
        const { header } = yield* this.#batchAt(at);
        if (!header.isControl) return;
        at += header.sizeInBytes;
      }
    } catch (error) {
      // `batches` reports a corrupt batch when it gets there.
      if (!(error instanceof MalformedInput)) throw error;
    }
  }

  /** Reads only the first batch. Throws UnusableSnapshot. */
  head(): SnapshotHead {
    for (const view of this.batches()) return headOf(view);
    throw new UnusableSnapshot(this.path, 'it is empty');
  }

  /**
   * Reads the batches from the start. Validates the CRCs, that offsets start at 0 and have no gaps, the epoch (which no
   * CRC covers), and that the header comes first and the footer last. A batch is valid until the next one is read. Throws
   * UnusableSnapshot.
   */
  *batches(): Generator<BatchView, void, undefined> {
    try {
      let expected = 0;
      let isEnded = false;
      for (this.#position = 0; this.#position < this.#size;) {
        const view = readAtStartup(this.#batchAt(this.#position));
        const { header, bytes } = view;
        if (!verifyCrc(bytes)) throw new MalformedInput(`the batch at offset ${header.baseOffset} fails its CRC`);
        if (header.baseOffset !== expected || isEnded)
          throw new MalformedInput('its batch offsets are not consecutive, or a batch follows the footer');
        if (header.partitionLeaderEpoch !== this.epoch) {
          throw new MalformedInput(
            `the batch at offset ${header.baseOffset} has the wrong epoch ${header.partitionLeaderEpoch}`,
          );
        }
        if (expected === 0) headOf(view);
        expected = header.nextOffset;
        isEnded = header.isControl && hasFooter(bytes);
        this.#position += header.sizeInBytes;
        yield view;
      }
      if (!isEnded) throw new MalformedInput('it has no footer');
    } catch (cause) {
      if (!(cause instanceof MalformedInput)) throw cause;
      throw new UnusableSnapshot(this.path, cause.message, { cause });
    } finally {
      this.#position = 0;
    }
  }

  close(): void {
    this.#file.close();
  }

  *#batchAt(at: number): ReadSteps<BatchView> {
    const header = readBatchHeader(yield* this.#bytesAt(at, BATCH_HEADER_BYTES));
    if (at + header.sizeInBytes > this.#size)
      throw new MalformedInput(`it is truncated in the batch at position ${at}`);
    return { header, bytes: yield* this.#bytesAt(at, header.sizeInBytes) };
  }

  /** Returns `count` bytes, or as many as the file has. A new window also covers the bytes from `#position` to `at`. */
  *#bytesAt(at: number, count: number): ReadSteps<Buffer> {
    const end = Math.min(at + count, this.#size);
    const start = this.#position;
    if (start < this.#window.start || end > this.#window.start + this.#window.bytes.length) {
      const length = Math.min(this.#size - start, Math.max(end - start, WINDOW_BYTES));
      this.#window = { start, bytes: yield* readBytes(this.#file, start, length) };
    }
    return this.#window.bytes.subarray(at - this.#window.start, end - this.#window.start);
  }
}

/** Reads the batches of a snapshot file; see `SnapshotReader.batches`. */
export function* snapshotBatches(
  disk: Disk,
  path: string,
  { epoch }: Pick<OffsetAndEpoch, 'epoch'>,
): Generator<BatchView, void, undefined> {
  const reader = new SnapshotReader(disk, path, epoch);
  try {
    yield* reader.batches();
  } finally {
    reader.close();
  }
}

/** Reads only the first batch of a snapshot file. Throws UnusableSnapshot. */
export function* readSnapshotHead(disk: Disk, path: string, { epoch }: OffsetAndEpoch): ReadSteps<SnapshotHead> {
  const reader = new SnapshotReader(disk, path, epoch);
  try {
    yield* reader.readAhead();
    return reader.head();
  } finally {
    reader.close();
  }
}

function headOf({ header, bytes }: BatchView): SnapshotHead {
  const records = header.isControl ? controlRecordsOf(bytes) : [];
  const [first] = records;
  if (first?.type !== 'snapshot-header') throw new MalformedInput('it has no header');
  const kraftVersion = records.find((record) => record.type === 'kraft-version')?.kraftVersion ?? 0;
  const voters = records.find((record) => record.type === 'voters')?.voters;
  const quorum = kraftVersion === 0 || voters === undefined ? undefined : { kraftVersion, voters };
  const recoveries = records.filter((record) => record.type === 'quorum-recovery');
  return { timestamp: first.lastContainedLogTimestamp, quorum, recoveries };
}

function hasFooter(bytes: Buffer): boolean {
  return controlRecordsOf(bytes).at(-1)?.type === 'snapshot-footer';
}

function controlRecordsOf(bytes: Buffer): readonly (ControlRecord | UnknownControlRecord)[] {
  return decodeRecords(bytes).map(decodeControlRecord);
}
