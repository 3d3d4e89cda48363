import { lz4Codec, snappyCodec } from './block-codecs';
import type { Codecs } from './codec';
import { gzipCodec, zstdCodec } from './zlib-codecs';

/**
 * The codecs of a service process: gzip and zstd from Node.js, snappy and lz4 from native packages. All run on libuv's
 * thread pool.
 */
export const NATIVE_CODECS: Codecs = {
  gzip: () => gzipCodec,
  zstd: () => zstdCodec,
  async snappy() {
    const { compress, uncompress, uncompressSync } = await import('snappy');
    return snappyCodec({
      openSync: (block) => uncompressSync(block),
      open: (block) => uncompress(block),
      compress: (bytes) => compress(bytes),
    });
  },
  async lz4() {
    const { compressFrame, decompressFrame, decompressFrameSync } = await import('lz4-napi');
    return lz4Codec({
      openSync: (frame) => decompressFrameSync(frame),
      open: (frame) => decompressFrame(frame),
      compress: (bytes) => compressFrame(bytes),
    });
  },
};
