import type { DiskFile } from '@milena/platform';
import { LOG_OVERHEAD_BYTES } from '@milena/record-batch';
import { FileWindow } from './file-window';

const LENGTH_AT = 8;
const CRC_AT = 12;
const MAGIC_AT = 16;
/** A v0 message with an empty key and value. */
const MESSAGE_BYTES_MIN = 26;

/** CRC-32 (IEEE 802.3), bit by bit: recovery checks at most one message per log. */
function crc32(bytes: Buffer): number {
  let crc = ~0;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (0xedb88320 & -(crc & 1));
  }
  return ~crc >>> 0;
}

/**
 * The magic (0 or 1) of the intact message at `position` of a log file, if it is in one of the formats before Kafka 0.11;
 * otherwise undefined. The CRC distinguishes such a message from a corrupt v2 batch.
 */
export function legacyMagicAt(file: DiskFile, position: number): number | undefined {
  const window = new FileWindow(file, file.size());
  const head = window.bytes(position, MESSAGE_BYTES_MIN);
  if (head.length < MESSAGE_BYTES_MIN) return undefined;
  const magic = head.readUInt8(MAGIC_AT);
  const crc = head.readUInt32BE(CRC_AT);
  const size = LOG_OVERHEAD_BYTES + head.readInt32BE(LENGTH_AT);
  if (magic > 1 || size < MESSAGE_BYTES_MIN || position + size > file.size()) return undefined;
  return crc32(window.bytes(position, size).subarray(MAGIC_AT)) === crc ? magic : undefined;
}
