import zlib from 'node:zlib';
import { lz4Codec, snappyCodec, type BlockLibrary } from '../compression/block-codecs';
import type { Codecs } from '../compression/codec';
import { lz4BlockBytes, lz4FrameBound, withoutBlockChecksums } from '../compression/lz4-frame';
import { gzipCodec, zstdCodec } from '../compression/zlib-codecs';

type Work = (bytes: Buffer) => Buffer;

function inPlace(open: Work, compress: Work): BlockLibrary {
  return {
    openSync: (block) => open(block),
    open: async (block) => open(block),
    compress: async (bytes) => compress(bytes),
    release() {},
  };
}

/**
 * Codecs that run on Node.js 20 and later, on any platform. Codecs that Node.js lacks are implemented in JavaScript,
 * which verifies no frame checksums and blocks the event loop.
 */
export const PORTABLE_CODECS: Codecs = {
  gzip: () => gzipCodec,
  zstd: async () => ('zstdCompress' in zlib ? zstdCodec : (await import('./script-zstd.js')).scriptZstd),
  async snappy() {
    const { compress, uncompress } = (await import('snappyjs')).default;
    return snappyCodec(inPlace(uncompress, compress));
  },
  async lz4() {
    const { compress, decompress } = (await import('lz4js')).default;
    // Without an explicit size, lz4js allocates as much as the frame header claims. It also looks for the
    // checksum of a block before the block, instead of after it.
    const open: Work = (frame) =>
      Buffer.from(decompress(withoutBlockChecksums(frame), (lz4FrameBound(frame) ?? 0) + lz4BlockBytes(frame)));
    return lz4Codec(inPlace(open, (bytes) => Buffer.from(compress(bytes))));
  },
};
