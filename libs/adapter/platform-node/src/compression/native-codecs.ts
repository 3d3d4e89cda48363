import { lz4Codec, snappyCodec } from './block-codecs';
import type { Codecs } from './codec';
import { createLz4BlockDecoder } from './lz4-block-decoder';
import { withPlainLz4Frames } from './plain-lz4-frames';
import { releaseBuffer } from './release-buffer';
import { createSnappyBlockDecoder } from './snappy-block-decoder';
import { reusingGzipCodec, reusingZstdCodec } from './zlib-codecs';

/**
 * The codecs of a service process: gzip and zstd from Node.js, snappy and lz4 from native packages. Those packages
 * allocate the output of every block, so the event loop uses Milena's block decoders instead.
 */
export const NATIVE_CODECS: Codecs = {
  gzip: reusingGzipCodec,
  zstd: reusingZstdCodec,
  async snappy() {
    const { compress, uncompress } = await import('snappy');
    return snappyCodec({
      openSync: createSnappyBlockDecoder(),
      open: (block) => uncompress(block),
      compress: (bytes) => compress(bytes),
      release() {},
    });
  },
  async lz4() {
    const { compressFrame, decompressFrame, decompressFrameSync } = await import('lz4-napi');
    const codec = lz4Codec({
      openSync: (frame) => decompressFrameSync(frame),
      open: (frame) => decompressFrame(frame),
      compress: (bytes) => compressFrame(bytes),
      release: releaseBuffer,
    });
    return withPlainLz4Frames(codec, createLz4BlockDecoder());
  },
};
