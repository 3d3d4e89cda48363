// Reads and corrupts the batches in a partition directory, without any of Milena's code.
import { execFileSync } from 'node:child_process';
import { closeSync, fsyncSync, openSync, readdirSync, readFileSync, readSync, writeSync } from 'node:fs';
import { basename, join } from 'node:path';

export const HEADER_BYTES = 61;

const segmentsOf = (directory: string) =>
  readdirSync(directory)
    .filter((name) => name.endsWith('.log'))
    .sort()
    .map((name) => join(directory, name));

/** The base offset of the oldest segment of a replica, or 0 if it has none. */
export const localStartOffset = (directory: string) => Number.parseInt(basename(segmentsOf(directory)[0] ?? '0'), 10);

/** The content of all segments of a replica, in order. */
export function logBytes(directory: string) {
  return Buffer.concat(segmentsOf(directory).map((path) => readFileSync(path)));
}

/** A record batch in the segment file `path`, at the byte `position`. */
export interface StoredBatch {
  path: string;
  position: number;
  bytes: Buffer;
  baseOffset: number;
  nextOffset: number;
  isClosed: boolean;
}

/** The batches of a replica whose headers are intact. `isClosed` is false in the active segment. */
export function batchesIn(directory: string) {
  return segmentsOf(directory).flatMap((path, index, all) => {
    const file = readFileSync(path);
    const batches: StoredBatch[] = [];
    for (let position = 0; position < file.length;) {
      const bytes = file.subarray(position, position + 12 + file.readUInt32BE(position + 8));
      const baseOffset = Number(bytes.readBigInt64BE());
      const nextOffset = baseOffset + bytes.readInt32BE(23) + 1;
      batches.push({ path, position, bytes, baseOffset, nextOffset, isClosed: index < all.length - 1 });
      position += bytes.length;
    }
    return batches;
  });
}

/** Inverts the bits `mask` of byte `at` of a batch on the disk, and evicts the file so that readers see the disk. */
export function flip({ path, position }: Pick<StoredBatch, 'path' | 'position'>, at: number, mask: number) {
  const file = openSync(path, 'r+');
  const byte = Buffer.alloc(1);
  readSync(file, byte, 0, 1, position + at);
  byte[0]! ^= mask;
  writeSync(file, byte, 0, 1, position + at);
  fsyncSync(file);
  closeSync(file);
  execFileSync('dd', [`if=${path}`, 'iflag=nocache', 'count=0', 'status=none']);
}
