export { ByteReader } from './byte-reader';
export { ByteWriter } from './byte-writer';
export { crc32 } from './crc32';
export { crc32c, extendCrc32c } from './crc32c';
export { detachedBytes } from './detached-bytes';
export { allocateHoldable, capacityFor, freeBuffer, holdBuffer, LARGE_BYTES } from './large-buffer';
export {
  FILE_RANGE_BYTES_MIN,
  loadBytes,
  materializeBytes,
  type FileRange,
  type LazyBytes,
  type LentBytes,
} from './lazy-bytes';
export { MalformedInput, UnsupportedFormat, unlessMalformed } from './malformed-input';
