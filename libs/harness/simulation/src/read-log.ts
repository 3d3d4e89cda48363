import { MalformedInput } from '@milena/bytes';
import type { Disk } from '@milena/platform';
import type { MemoryDisk } from '@milena/platform/testing';
import { batchesOf, verifyCrc, type BatchHeader, type BatchView } from '@milena/record-batch';

/** What identifies a batch in a log. */
export interface BatchMark {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly epoch: number;
  readonly crc: number;
}

/** Returns every complete batch in a partition directory, in order, as a process would read them. */
export function readLog(disk: Disk, dir: string): readonly BatchMark[] {
  const marks: BatchMark[] = [];
  for (const name of disk.list(dir)) {
    if (!name.endsWith('.log')) continue;
    for (const { header } of batchesOf(contentOf(disk, `${dir}/${name}`))) marks.push(markOf(header));
  }
  return marks;
}

/** Yields the batches in a partition directory from the last to the first, and reads only the segments that it needs. */
export function* newestBatchesFirst(disk: Disk, dir: string): Generator<BatchView> {
  const segments = disk.list(dir).filter((name) => name.endsWith('.log'));
  for (const name of segments.toReversed()) yield* [...batchesOf(contentOf(disk, `${dir}/${name}`))].reverse();
}

/**
 * Returns the batches in a partition directory that may not have been recovered, reading each segment up to its first
 * corrupt batch. `durable`: only what would survive a power loss now.
 */
export function readIntactLog(disk: MemoryDisk, dir: string, what: 'written' | 'durable'): readonly BatchMark[] {
  const isDurable = what === 'durable';
  const names = (isDurable ? disk.listDurable(dir) : disk.list(dir)).filter((name) => name.endsWith('.log'));
  return names.flatMap((name) => {
    const path = `${dir}/${name}`;
    return intactBatches((isDurable ? disk.readDurable(path) : contentOf(disk, path)) ?? Buffer.alloc(0)).map(markOf);
  });
}

/** Returns the entire content of a file. */
export function contentOf(disk: Disk, path: string): Buffer {
  const file = disk.open(path, { readOnly: true });
  const bytes = Buffer.allocUnsafe(file.size());
  file.pread(bytes, 0);
  file.close();
  return bytes;
}

/** Returns the headers of the batches before the first corrupt one. */
export function intactBatches(bytes: Buffer): readonly BatchHeader[] {
  const headers: BatchHeader[] = [];
  try {
    for (const { header, bytes: batch } of batchesOf(bytes)) {
      if (!verifyCrc(batch)) break;
      headers.push(header);
    }
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
  }
  return headers;
}

function markOf({ baseOffset, lastOffset, partitionLeaderEpoch, crc }: BatchHeader): BatchMark {
  return { baseOffset, lastOffset, epoch: partitionLeaderEpoch, crc };
}
