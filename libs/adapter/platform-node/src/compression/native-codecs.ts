import { lz4Codec, snappyCodec } from './block-codecs';
import type { Codecs } from './codec';
import { createLz4BlockDecoder } from './lz4-block-decoder';
import { withPlainLz4Frames } from './plain-lz4-frames';
import { createSnappyBlockDecoder } from './snappy-block-decoder';
import { reusingGzipCodec, reusingZstdCodec } from './zlib-codecs';

/**
 * Frees a buffer that a native package has allocated. The next frame then reuses its memory, whereas waiting for the
 * garbage collector means page faults that cost more than the decompression.
 */
function release({ buffer, length }: Buffer): void {
  if (length === 0 || length !== buffer.byteLength) return;
  try {
    (buffer as ArrayBuffer & { transfer(length: number): ArrayBuffer }).transfer(0);
  } catch {
    // The buffer is not detachable, so the garbage collector frees it.
  }
}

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
      release,
    });
    return withPlainLz4Frames(codec, createLz4BlockDecoder());
  },
};
