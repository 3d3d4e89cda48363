import type { NewRecord } from '@milena/record-batch';

/** An upper bound for the lengths, deltas and attributes of a record or a header. */
const OVERHEAD_BYTES = 16;

/** Splits items into consecutive groups of at most `bytesMax` bytes. A larger item is a group of its own. */
export function* splitBySize<T>(items: readonly T[], bytesMax: number, bytesOf: (item: T) => number): Generator<T[]> {
  let group: T[] = [];
  let groupBytes = 0;
  for (const item of items) {
    const bytes = bytesOf(item);
    if (group.length > 0 && groupBytes + bytes > bytesMax) {
      yield group;
      group = [];
      groupBytes = 0;
    }
    group.push(item);
    groupBytes += bytes;
  }
  if (group.length > 0) yield group;
}

/** An upper bound for the size of a record in an uncompressed batch. */
export function recordBytes({ key, value, headers = [] }: NewRecord): number {
  let bytes = OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) bytes += OVERHEAD_BYTES + Buffer.byteLength(header.key) + (header.value?.length ?? 0);
  return bytes;
}
