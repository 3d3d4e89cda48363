import { crc32c as nativeCrc32c } from '@node-rs/crc32';

/** CRC-32C (Castagnoli) of `bytes` as an unsigned 32-bit number; the checksum of record batches (KIP-98). */
export function crc32c(bytes: Uint8Array): number {
  return nativeCrc32c(bytes) >>> 0;
}

/** Returns the CRC-32C of the bytes whose CRC-32C is `crc`, followed by `bytes`. The CRC-32C of no bytes is 0. */
export function extendCrc32c(crc: number, bytes: Uint8Array): number {
  return nativeCrc32c(bytes, crc) >>> 0;
}
