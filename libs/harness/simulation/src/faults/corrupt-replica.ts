import type { MemoryDisk } from '@milena/platform/testing';
import { contentOf, intactBatches } from '../read-log';

const SECTOR_BYTES = 512;
/** Position and size of the length field in a record batch header. */
const LENGTH = { at: 8, bytes: 4 } as const;
const MAGIC_AT = 16;

/** The kinds of corruption: a bit that the CRC covers, a bit of the batch length, or a zeroed sector. */
export const CORRUPTION_KINDS = ['bit', 'length', 'sector'] as const;

/** A kind of replica corruption: `bit`, `length` or `sector`. */
export type CorruptionKind = (typeof CORRUPTION_KINDS)[number];

/**
 * Corrupts a batch in the active segment of a partition directory, which a broker validates at startup after a crash.
 * `position`, 0 to 1, selects the place. Returns false if there is no batch. Base offsets and leader epochs stay
 * intact, because no checksum in Kafka's format covers them.
 */
export function corruptReplica(disk: MemoryDisk, dir: string, kind: CorruptionKind, position: number): boolean {
  const name = disk.list(dir).findLast((each) => each.endsWith('.log'));
  if (name === undefined) return false;
  const path = `${dir}/${name}`;
  const sizes = intactBatches(contentOf(disk, path)).map(({ sizeInBytes }) => sizeInBytes);
  const [index, within] = [Math.floor(position * sizes.length), (position * sizes.length) % 1];
  const size = sizes[index];
  if (size === undefined) return false;
  const start = sizes.slice(0, index).reduce((sum, each) => sum + each, 0);
  if (kind === 'sector') {
    const from = start + MAGIC_AT - ((start + MAGIC_AT) % SECTOR_BYTES);
    disk.overwrite(path, from, Buffer.alloc(SECTOR_BYTES));
    return true;
  }
  const field = kind === 'length' ? LENGTH : { at: MAGIC_AT, bytes: size - MAGIC_AT };
  const bit = Math.floor(within * field.bytes * 8);
  disk.flipBits(path, start + field.at + (bit >> 3), 1 << (bit % 8));
  return true;
}
