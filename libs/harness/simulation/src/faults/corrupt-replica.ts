import type { MemoryDisk } from '@milena/platform/testing';
import { contentOf, intactBatches } from '../read-log';

const SECTOR_BYTES = 512;
/** Position and size of the length field in a record batch header. */
const LENGTH = { at: 8, bytes: 4 } as const;
/** The low bytes of the base offset, in which a flip leaves a plausible offset. */
const BASE_OFFSET = { at: 5, bytes: 3 } as const;
const MAGIC_AT = 16;

/** The kinds of corruption: a bit that the CRC covers, a bit of the batch length or base offset, or a zeroed sector. */
export const CORRUPTION_KINDS = ['bit', 'length', 'sector', 'base offset'] as const;

export type CorruptionKind = (typeof CORRUPTION_KINDS)[number];

/**
 * Corrupts a batch in the active segment of a partition directory, which a broker validates at startup after a crash.
 * `position`, 0 to 1, selects the place. Returns false if there is no batch. No checksum in Kafka's format covers
 * leader epochs and base offsets: the former stay intact, and the latter in a segment with offset gaps.
 */
export function corruptReplica(disk: MemoryDisk, dir: string, kind: CorruptionKind, position: number): boolean {
  const name = disk.list(dir).findLast((each) => each.endsWith('.log'));
  if (name === undefined) return false;
  const path = `${dir}/${name}`;
  const batches = intactBatches(contentOf(disk, path));
  const hasGaps = batches.some(
    ({ baseOffset }, index) => baseOffset !== (batches[index - 1]?.nextOffset ?? parseInt(name)),
  );
  if (kind === 'base offset' && hasGaps) return false;
  const sizes = batches.map(({ sizeInBytes }) => sizeInBytes);
  // No later batch contradicts the base offset of the last one, which makes it the hardest case.
  const index = kind === 'base offset' && position > 0.5 ? sizes.length - 1 : Math.floor(position * sizes.length);
  const within = (position * sizes.length) % 1;
  const size = sizes[index];
  if (size === undefined) return false;
  const start = sizes.slice(0, index).reduce((sum, each) => sum + each, 0);
  if (kind === 'sector') {
    const from = start + MAGIC_AT - ((start + MAGIC_AT) % SECTOR_BYTES);
    disk.overwrite(path, from, Buffer.alloc(SECTOR_BYTES));
    return true;
  }
  const field = { length: LENGTH, 'base offset': BASE_OFFSET, bit: { at: MAGIC_AT, bytes: size - MAGIC_AT } }[kind];
  const bit = Math.floor(within * field.bytes * 8);
  disk.flipBits(path, start + field.at + (bit >> 3), 1 << (bit % 8));
  return true;
}
