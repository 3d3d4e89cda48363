import { crc32 } from '@milena/bytes';
import type { DiskFile } from '@milena/platform';
import { BATCH_HEADER_BYTES, LOG_OVERHEAD_BYTES, verifyCrc } from '@milena/record-batch';
import { FileWindow } from '../segments/file-window';

const LENGTH_AT = 8;
const LEGACY_CRC_AT = 12;
const MAGIC_AT = 16;
const SUPPORTED_MAGIC = 2;
/** Size of the smallest message: format v0 with an empty key and value. */
const MESSAGE_BYTES_MIN = 26;

/**
 * The magic of the entry at `position` of a log file if the entry is in another message format than v2; undefined if the bytes
 * there are corrupt. Formats v0 and v1 are recognized by their CRC. A newer format cannot be verified, so it is recognized only
 * where the log `isDurable`: elsewhere an incomplete write may look the same.
 */
export function unsupportedMagicAt(file: DiskFile, position: number, isDurable: boolean): number | undefined {
  const window = new FileWindow(file, file.size());
  const head = window.bytes(position, MESSAGE_BYTES_MIN);
  if (head.length < MESSAGE_BYTES_MIN) return undefined;
  const magic = head.readInt8(MAGIC_AT);
  const size = LOG_OVERHEAD_BYTES + head.readInt32BE(LENGTH_AT);
  if (magic < 0 || magic === SUPPORTED_MAGIC) return undefined;
  if (size < MESSAGE_BYTES_MIN || position + size > file.size()) return undefined;
  const entry = window.bytes(position, size);
  if (magic < SUPPORTED_MAGIC)
    return crc32(entry.subarray(MAGIC_AT)) === entry.readUInt32BE(LEGACY_CRC_AT) ? magic : undefined;
  // The CRC of v2 does not cover the magic: a single batch that is otherwise valid in v2 has a corrupt magic byte.
  const isValidV2 = size >= BATCH_HEADER_BYTES && verifyCrc(entry);
  const isBitRot = isValidV2 && window.bytes(position + size, MESSAGE_BYTES_MIN)[MAGIC_AT] !== magic;
  return isDurable && !isBitRot ? magic : undefined;
}
