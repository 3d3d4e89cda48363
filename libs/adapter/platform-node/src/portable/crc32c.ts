import { buf } from 'crc-32/crc32c';

/** Takes the place of the native package in bundles that must run anywhere. */
export function crc32c(bytes: Uint8Array): number {
  return buf(bytes) >>> 0;
}
