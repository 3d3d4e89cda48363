import { MalformedInput } from '@milena/bytes';
import { compareLogEnds, offset, ZERO_OFFSET, type OffsetAndEpoch } from '@milena/model';
import type { Disk } from '@milena/platform';
import { BATCH_HEADER_BYTES, tryReadBatchHeader, verifyCrc, type BatchView } from '@milena/record-batch';

/** The files of one `__cluster_metadata-0` directory of Apache Kafka. */
export interface KafkaLog {
  readonly directory: string;
  /** The newest snapshot, which covers the offsets below `end.offset`. */
  readonly snapshot: { readonly path: string; readonly end: OffsetAndEpoch } | undefined;
  /** Paths of the segments, in offset order. */
  readonly segments: readonly string[];
  readonly end: OffsetAndEpoch;
}

const SEGMENT_NAME = /^\d{20}\.log$/;
const SNAPSHOT_NAME = /^\d{20}-\d{10}\.checkpoint$/;
/** Kafka's limit is 8 MiB. This one only keeps a corrupt length from exhausting the memory. */
const BATCH_BYTES_MAX = 64 * 1024 * 1024;

/** Lists a directory and verifies its segments. Throws MalformedInput if they are corrupt or records are missing. */
export function openKafkaLog(disk: Disk, directory: string): KafkaLog {
  if (!disk.exists(directory)) throw new MalformedInput(`${directory} does not exist`);
  const names = disk.list(directory);
  const segments = names.filter((name) => SEGMENT_NAME.test(name)).map((name) => `${directory}/${name}`);
  const newest = names.filter((name) => SNAPSHOT_NAME.test(name)).at(-1);
  const snapshot = newest === undefined ? undefined : { path: `${directory}/${newest}`, end: snapshotEnd(newest) };
  const start = snapshot?.end ?? { offset: ZERO_OFFSET, epoch: 0 };
  let end: OffsetAndEpoch | undefined;
  for (const { header } of readBatches(disk, segments)) {
    if (end === undefined ? header.baseOffset > start.offset : header.baseOffset !== end.offset)
      throw new MalformedInput(`${directory} lacks the records before offset ${header.baseOffset}`);
    end = { offset: header.nextOffset, epoch: header.partitionLeaderEpoch };
  }
  if (end !== undefined && (end.offset < start.offset || end.epoch < start.epoch))
    throw new MalformedInput(`the log in ${directory} ends before its snapshot; start and stop that Kafka node once`);
  return { directory, snapshot, segments, end: end ?? start };
}

/** The log with the highest last epoch, then the highest end offset. It has every committed record (Raft 5.4.1). */
export function mostComplete(logs: readonly KafkaLog[]): KafkaLog {
  const [best] = [...logs].sort((left, right) => compareLogEnds(right.end, left.end));
  if (best === undefined) throw new MalformedInput('no __cluster_metadata-0 directory was given');
  return best;
}

/** Reads the batches of segments or of a snapshot, one at a time. Throws MalformedInput for a corrupt batch. */
export function* readBatches(disk: Disk, paths: readonly string[]): Generator<BatchView, void, undefined> {
  for (const path of paths) {
    const file = disk.open(path, { readOnly: true });
    try {
      const size = file.size();
      for (let position = 0; position < size;) {
        const start = Buffer.alloc(BATCH_HEADER_BYTES);
        file.pread(start, position);
        const header = tryReadBatchHeader(start);
        const fits = header !== undefined && header.sizeInBytes <= Math.min(size - position, BATCH_BYTES_MAX);
        const bytes = Buffer.alloc(fits ? header.sizeInBytes : 0);
        file.pread(bytes, position);
        if (!fits || header.compression !== 'none' || !verifyCrc(bytes))
          throw new MalformedInput(`${path} has a corrupt batch at position ${position}`);
        yield { header, bytes };
        position += bytes.length;
      }
    } finally {
      file.close();
    }
  }
}

function snapshotEnd(name: string): OffsetAndEpoch {
  const end = Number(name.slice(0, 20));
  if (!Number.isSafeInteger(end)) throw new MalformedInput(`the offset of snapshot ${name} is out of range`);
  return { offset: offset(end), epoch: Number(name.slice(21, 31)) };
}
