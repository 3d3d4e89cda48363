const MAGIC = 0x184d2204;
const VERSION_MASK = 0xc0;
const VERSION = 0x40;
export const LZ4_FLAG = {
  independentBlocks: 0x20,
  blockChecksum: 0x10,
  contentSize: 0x08,
  contentChecksum: 0x04,
  dictionary: 0x01,
} as const;
export const UNCOMPRESSED_BLOCK_FLAG = 0x80000000;
/** The highest compression ratio of LZ4: one byte of a long match encodes 255 bytes. */
const RATIO_MAX = 255;

/**
 * The frame header that Kafka's Java client and librdkafka write, including its checksum: independent blocks of at most
 * 64 KiB, no content size, and no other checksums. Source: the LZ4 frame format, version 1.6.
 */
export const PLAIN_HEADER = Buffer.from('04224d18604082', 'hex');
export const PLAIN_BLOCK_BYTES_MAX = 64 * 1024;

/** The maximum decompressed size of one block of an LZ4 frame, read from the frame header. */
export function lz4BlockBytes(frame: Buffer): number {
  return 1 << (8 + 2 * ((frame.readUInt8(5) >> 4) & 7));
}

/**
 * An upper bound for the decompressed size of all blocks of `frame` except the last, computed from their lengths.
 * Undefined unless the input is exactly one LZ4 frame. The decoder has no output limit, so this check runs first; the
 * output can exceed the bound by one block. Source: the LZ4 frame format, version 1.6.
 */
export function lz4FrameBound(frame: Buffer): number | undefined {
  if (frame.length < 7 || frame.readUInt32LE(0) !== MAGIC) return undefined;
  const flags = frame.readUInt8(4);
  if ((flags & VERSION_MASK) !== VERSION || (flags & LZ4_FLAG.dictionary) !== 0) return undefined;
  const blockBytesMax = lz4BlockBytes(frame);
  let position = (flags & LZ4_FLAG.contentSize) === 0 ? 7 : 15;
  let bound = 0;
  let last = 0;
  while (position + 4 <= frame.length) {
    const word = frame.readUInt32LE(position);
    position += 4;
    if (word === 0) {
      const end = position + ((flags & LZ4_FLAG.contentChecksum) === 0 ? 0 : 4);
      return end === frame.length ? bound : undefined;
    }
    const length = word % UNCOMPRESSED_BLOCK_FLAG;
    bound += last;
    last = word >= UNCOMPRESSED_BLOCK_FLAG ? length : Math.min(blockBytesMax, length * RATIO_MAX);
    position += length + ((flags & LZ4_FLAG.blockChecksum) === 0 ? 0 : 4);
  }
  return undefined;
}
