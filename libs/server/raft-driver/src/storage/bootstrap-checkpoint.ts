import { replaceFile } from '@milena/log-store';
import { MalformedInput } from '@milena/bytes';
import { type Offset, type TimestampMs, ZERO_OFFSET } from '@milena/model';
import type { Disk } from '@milena/platform';
import {
  batchesOf,
  type ControlRecord,
  decodeControlRecord,
  decodeRecords,
  encodeBatch,
  encodeControlBatch,
  verifyCrc,
  type Voters,
} from '@milena/record-batch';
import { readBoundedFile } from './read-bounded-file';

/**
 * File name of snapshot 0-0, which holds a formatted voter's initial state (KIP-853). It is never replicated; the first
 * leader writes its content to the log.
 */
export const BOOTSTRAP_CHECKPOINT_FILE = '00000000000000000000-0000000000.checkpoint';

const MAX_BYTES = 1024 * 1024;

/** The content of the bootstrap checkpoint. */
export interface BootstrapCheckpoint {
  /** 0 for a static quorum, whose checkpoint has no voters. */
  readonly kraftVersion: number;
  readonly voters: Voters['voters'];
  /** Values of a new cluster's bootstrap metadata records (KIP-1170); absent if the format command wrote none. */
  readonly records?: readonly Buffer[];
}

/** Thrown when the bootstrap checkpoint is unusable. The node must not start, because it would not know the voters. */
export class UnusableBootstrapCheckpoint extends Error {
  override readonly name = 'UnusableBootstrapCheckpoint';
}

/**
 * Encodes the checkpoint: a control batch with the snapshot header, kraft.version and voters (only the header for a
 * static quorum), a data batch if there are metadata records, and a control batch with the snapshot footer.
 */
function encodeBootstrapCheckpoint(checkpoint: BootstrapCheckpoint, timestamp: TimestampMs): Buffer {
  const { kraftVersion, voters } = checkpoint;
  const head: ControlRecord[] = [{ type: 'snapshot-header', lastContainedLogTimestamp: 0 as TimestampMs }];
  if (kraftVersion > 0) head.push({ type: 'kraft-version', kraftVersion }, { type: 'voters', voters });
  const common = { partitionLeaderEpoch: 0, timestamp };
  const batches = [encodeControlBatch({ ...common, baseOffset: ZERO_OFFSET, records: head })];
  if (checkpoint.records !== undefined && checkpoint.records.length > 0) {
    const records = checkpoint.records.map((value) => ({ value }));
    batches.push(encodeBatch({ ...common, baseOffset: endOf(batches), records }));
  }
  batches.push(encodeControlBatch({ ...common, baseOffset: endOf(batches), records: [{ type: 'snapshot-footer' }] }));
  return Buffer.concat(batches);
}

function endOf(batches: readonly Buffer[]): Offset {
  const [last] = batchesOf(batches.at(-1) ?? Buffer.alloc(0));
  return last?.header.nextOffset ?? ZERO_OFFSET;
}

/**
 * Decodes the checkpoint. Throws UnusableBootstrapCheckpoint if it is corrupt, incomplete, or has only one of
 * kraft.version and voters.
 */
export function decodeBootstrapCheckpoint(content: Buffer): BootstrapCheckpoint {
  try {
    const { control, records } = contentOf(content);
    const kraftVersion = control.find((record) => record.type === 'kraft-version');
    const voters = control.find((record) => record.type === 'voters');
    if (control[0]?.type !== 'snapshot-header' || control.at(-1)?.type !== 'snapshot-footer') {
      throw new UnusableBootstrapCheckpoint('the bootstrap checkpoint has no header or no footer');
    }
    if ((kraftVersion === undefined) !== (voters === undefined)) {
      throw new UnusableBootstrapCheckpoint('the bootstrap checkpoint has no voters record or no kraft.version record');
    }
    const found = { kraftVersion: kraftVersion?.kraftVersion ?? 0, voters: voters?.voters ?? [] };
    return records.length === 0 ? found : { ...found, records };
  } catch (cause) {
    if (!(cause instanceof MalformedInput)) throw cause;
    throw new UnusableBootstrapCheckpoint(`the bootstrap checkpoint is corrupt: ${cause.message}`, { cause });
  }
}

function contentOf(content: Buffer): {
  readonly control: readonly ControlRecord[];
  readonly records: readonly Buffer[];
} {
  const control: ControlRecord[] = [];
  const records: Buffer[] = [];
  for (const { header, bytes } of batchesOf(content)) {
    if (!verifyCrc(bytes)) throw new MalformedInput('a batch fails its CRC');
    for (const record of decodeRecords(bytes)) {
      if (!header.isControl) {
        records.push(record.value ?? Buffer.alloc(0));
        continue;
      }
      const decoded = decodeControlRecord(record);
      if (decoded.type !== 'unknown') control.push(decoded);
    }
  }
  return { control, records };
}

/**
 * Reads the checkpoint in the metadata log's directory; undefined if formatting wrote none. Throws
 * UnusableBootstrapCheckpoint with the file's path.
 */
export function readBootstrapCheckpoint(disk: Disk, dir: string): BootstrapCheckpoint | undefined {
  const path = `${dir}/${BOOTSTRAP_CHECKPOINT_FILE}`;
  try {
    const content = readBoundedFile(disk, path, MAX_BYTES);
    return content === undefined ? undefined : decodeBootstrapCheckpoint(content);
  } catch (cause) {
    if (!(cause instanceof UnusableBootstrapCheckpoint || cause instanceof MalformedInput)) throw cause;
    throw new UnusableBootstrapCheckpoint(`${path} cannot be used: ${cause.message}`, { cause });
  }
}

/** Writes the checkpoint; resolves when it is durable. */
export function writeBootstrapCheckpoint(
  disk: Disk,
  dir: string,
  checkpoint: BootstrapCheckpoint,
  timestamp: TimestampMs,
): Promise<void> {
  return replaceFile(disk, `${dir}/${BOOTSTRAP_CHECKPOINT_FILE}`, encodeBootstrapCheckpoint(checkpoint, timestamp));
}
