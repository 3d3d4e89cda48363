import { MalformedInput } from '@milena/bytes';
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

/**
 * Reads the batches of a snapshot in Kafka's format. Validates the CRCs, that offsets start at 0 and have no gaps, the
 * epoch (which no CRC covers), and that the header comes first and the footer last. A batch is valid until the next one
 * is read. Throws UnusableSnapshot.
 */
export function* snapshotBatches(
  disk: Disk,
  path: string,
  { epoch }: Pick<OffsetAndEpoch, 'epoch'>,
): Generator<BatchView, void, undefined> {
  const file = disk.open(path, { readOnly: true });
  try {
    let expected = 0;
    let isEnded = false;
    for (const view of storedBatches(file)) {
      const { header, bytes } = view;
      if (!verifyCrc(bytes)) throw new MalformedInput(`the batch at offset ${header.baseOffset} fails its CRC`);
      if (header.baseOffset !== expected || isEnded)
        throw new MalformedInput('its batch offsets are not consecutive, or a batch follows the footer');
      if (header.partitionLeaderEpoch !== epoch) {
        throw new MalformedInput(
          `the batch at offset ${header.baseOffset} has the wrong epoch ${header.partitionLeaderEpoch}`,
        );
      }
      if (expected === 0) headOf(view);
      expected = header.nextOffset;
      isEnded = header.isControl && hasFooter(bytes);
      yield view;
    }
    if (!isEnded) throw new MalformedInput('it has no footer');
  } catch (cause) {
    if (!(cause instanceof MalformedInput)) throw cause;
    throw new UnusableSnapshot(path, cause.message, { cause });
  } finally {
    file.close();
  }
}

/** Reads only the first batch of a snapshot. Throws UnusableSnapshot. */
export function readSnapshotHead(disk: Disk, path: string, id: OffsetAndEpoch): SnapshotHead {
  for (const view of snapshotBatches(disk, path, id)) return headOf(view);
  throw new UnusableSnapshot(path, 'it is empty');
}

function* storedBatches(file: DiskFile): Generator<BatchView, void, undefined> {
  const size = file.size();
  let window: Buffer = Buffer.alloc(0);
  let start = 0;
  for (let position = 0; position < size;) {
    window = grow(file, window, { start, position, count: BATCH_HEADER_BYTES });
    start = position;
    const header = readBatchHeader(window);
    if (position + header.sizeInBytes > size)
      throw new MalformedInput(`it is truncated in the batch at position ${position}`);
    window = grow(file, window, { start, position, count: header.sizeInBytes });
    yield { header, bytes: window.subarray(0, header.sizeInBytes) };
    position += header.sizeInBytes;
  }
}

/**
 * Returns the bytes from `position` on, at least `count` if the file has them. Reuses `window`, which begins at
 * `start`.
 */
function grow(
  file: DiskFile,
  window: Buffer,
  { start, position, count }: { readonly start: number; readonly position: number; readonly count: number },
): Buffer {
  const rest = window.subarray(Math.min(position - start, window.length));
  if (rest.length >= count) return rest;
  const fresh = Buffer.allocUnsafe(Math.min(file.size() - position, Math.max(count, WINDOW_BYTES)));
  return fresh.subarray(0, file.pread(fresh, position));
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
