import zlib from 'node:zlib';
import { lz4Codec, snappyCodec, type BlockLibrary } from '../compression/block-codecs';
import type { Codecs } from '../compression/codec';
import { createLz4BlockDecoder } from '../compression/lz4-block-decoder';
import { withPlainLz4Frames } from '../compression/plain-lz4-frames';
import { createSnappyBlockDecoder } from '../compression/snappy-block-decoder';
import { gzipCodec, zstdCodec } from '../compression/zlib-codecs';
import { compressLz4Frame } from './compress-lz4-frame';
import { decompressLz4Frame } from './decompress-lz4-frame';

function inPlace(open: (block: Buffer) => Buffer | undefined, compress: (bytes: Buffer) => Buffer): BlockLibrary {
  return {
    openSync: (block) => open(block),
    async open(block) {
      // The next call may overwrite the content.
      const content = open(block);
      return content && Buffer.from(content);
    },
    compress: async (bytes) => compress(bytes),
    release() {},
  };
}

/**
 * Codecs that run on Node.js 20 and later, on any platform. Codecs that Node.js lacks are implemented in JavaScript
 * and WebAssembly. They verify no frame checksums, and block the event loop.
 */
export const PORTABLE_CODECS: Codecs = {
  gzip: () => gzipCodec,
  zstd: async () => ('zstdCompress' in zlib ? zstdCodec : (await import('./script-zstd.js')).scriptZstd),
  async snappy() {
    const { compress } = (await import('snappyjs')).default;
    return snappyCodec(inPlace(createSnappyBlockDecoder(), compress));
  },
  lz4() {
    const decodeBlock = createLz4BlockDecoder();
    const codec = lz4Codec(inPlace((frame) => decompressLz4Frame(frame, decodeBlock), compressLz4Frame));
    return withPlainLz4Frames(codec, decodeBlock);
  },
};
