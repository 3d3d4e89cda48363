import { buf as ieee } from 'crc-32';
import { buf } from 'crc-32/crc32c';

/** Takes the place of the native package in bundles that must run anywhere. */
export function crc32c(bytes: Uint8Array): number {
  return buf(bytes) >>> 0;
}

/** CRC-32 (IEEE 802.3), which the native package exports too. */
export function crc32(bytes: Uint8Array): number {
  return ieee(bytes) >>> 0;
}
