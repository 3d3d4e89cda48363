import { buf as ieee } from 'crc-32';
import { buf } from 'crc-32/crc32c';

/** CRC-32C in JavaScript. It replaces the native package in bundles that must run on any platform. */
export function crc32c(bytes: Uint8Array): number {
  return buf(bytes) >>> 0;
}

/** CRC-32 (IEEE 802.3), which the native package exports too. */
export function crc32(bytes: Uint8Array): number {
  return ieee(bytes) >>> 0;
}
