import { ByteReader, ByteWriter, crc32c } from '@milena/bytes';
import type { KeyedBytes } from '@milena/model';

/** A page is closed when it reaches this size, so only its last record can extend beyond it. */
export const PAGE_BYTES = 64 * 1024;
const CHECKSUM_BYTES = 4;
const HEADER_BYTES = CHECKSUM_BYTES + 8;

/**
 * One entry of the state store: consecutive records of a coordinator partition. Reading or writing an entry costs
 * several microseconds whatever its size, which is more than replaying a record, so an entry holds many records.
 */
export interface StorePage {
  /** Pages with higher numbers hold later records. Compaction leaves gaps between the numbers. */
  readonly number: number;
  /** CRC-32C of the rest, int64 page number, then each key and value with a varint length (-1: tombstone). */
  readonly bytes: Buffer;
}

/** Encodes records as one page. */
export function encodePage(number: number, records: readonly KeyedBytes[]): StorePage {
  const writer = new ByteWriter(HEADER_BYTES + records.reduce((sum, record) => sum + recordBytes(record), 0));
  writer.uint32(0);
  writer.int64(number);
  for (const { key, value } of records) {
    writer.varint(key.length);
    writer.bytes(key);
    writer.varint(value?.length ?? -1);
    if (value !== null) writer.bytes(value);
  }
  const bytes = writer.finish();
  bytes.writeUInt32BE(crc32c(bytes.subarray(CHECKSUM_BYTES)));
  return { number, bytes };
}

/** Encodes records as pages with consecutive numbers. */
export function encodePages(firstNumber: number, records: readonly KeyedBytes[]): readonly StorePage[] {
  const pages: StorePage[] = [];
  let start = 0;
  let size = 0;
  records.forEach((record, index) => {
    size += recordBytes(record);
    if (size < PAGE_BYTES && index < records.length - 1) return;
    pages.push(encodePage(firstNumber + pages.length, records.slice(start, index + 1)));
    [start, size] = [index + 1, 0];
  });
  return pages;
}

/** Parses an entry of the store. Returns undefined if its checksum is wrong. */
export function checkedPage(bytes: Buffer): StorePage | undefined {
  if (bytes.length < HEADER_BYTES || bytes.readUInt32BE() !== crc32c(bytes.subarray(CHECKSUM_BYTES))) return undefined;
  return { number: new ByteReader(bytes, CHECKSUM_BYTES).int64(), bytes };
}

/** Returns the records of a page, as views into it. */
export function pageRecords({ bytes }: StorePage): readonly KeyedBytes[] {
  const reader = new ByteReader(bytes, HEADER_BYTES);
  const records: KeyedBytes[] = [];
  while (reader.remaining > 0) {
    const key = reader.bytes(reader.varint());
    const valueBytes = reader.varint();
    records.push({ key, value: valueBytes < 0 ? null : reader.bytes(valueBytes) });
  }
  return records;
}

/** Returns the XOR of the pages' checksums, as a signed 32-bit value. */
export function pagesChecksum(pages: readonly StorePage[]): number {
  return pages.reduce((checksum, { bytes }) => checksum ^ bytes.readInt32BE(), 0);
}

/** Estimates the encoded size of a record. */
export function recordBytes({ key, value }: KeyedBytes): number {
  return key.length + (value?.length ?? 0) + 4;
}
