import type { CompressionCodec, Compressor, DecompressionFailure } from '../../compressor';

const CODECS = ['gzip', 'snappy', 'lz4', 'zstd'];
/** Codec, and how much follows. */
const PREFIX_BYTES = 5;
/** What is longer is answered later, as by a real one. */
const AT_ONCE_BYTES = 100;

function contentOf(codec: CompressionCodec, bytes: Buffer, bytesMax: number): Buffer | DecompressionFailure {
  const isWhole = bytes.length >= PREFIX_BYTES && bytes.readUInt32BE(1) === bytes.length - PREFIX_BYTES;
  if (!isWhole || CODECS[bytes.readUInt8(0)] !== codec) return 'damaged';
  return bytes.length - PREFIX_BYTES > bytesMax ? 'too large' : bytes.subarray(PREFIX_BYTES);
}

/** A compressor that compresses nothing, for tests and the simulator: it puts codec and length before the bytes. */
export const memoryCompressor: Compressor = {
  decompress(codec, bytes, bytesMax) {
    const content = contentOf(codec, bytes, bytesMax);
    return bytes.length <= AT_ONCE_BYTES ? content : Promise.resolve(content);
  },
  compress(codec, bytes) {
    const prefix = Buffer.alloc(PREFIX_BYTES);
    prefix.writeUInt8(CODECS.indexOf(codec));
    prefix.writeUInt32BE(bytes.length, 1);
    return Promise.resolve(Buffer.concat([prefix, bytes]));
  },
  // It takes no time.
  timed() {
    return this;
  },
};
