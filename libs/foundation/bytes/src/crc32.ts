import { crc32 as nativeCrc32 } from '@node-rs/crc32';

/** CRC-32 (IEEE 802.3) of `bytes` as an unsigned 32-bit number; the checksum of message formats v0 and v1. */
export function crc32(bytes: Uint8Array): number {
  return nativeCrc32(bytes) >>> 0;
}
