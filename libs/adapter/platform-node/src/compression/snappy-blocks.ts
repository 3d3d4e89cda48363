/** The magic bytes that start a snappy-java stream. Two 4-byte version numbers follow. */
const JAVA_MAGIC = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00]);
const JAVA_HEADER_BYTES = 16;

/**
 * Splits a producer's snappy data into raw blocks. Java clients, and those that imitate them, send length-prefixed
 * blocks; librdkafka sends a single raw block. Returns undefined if a block is truncated.
 */
export function snappyBlocks(bytes: Buffer): readonly Buffer[] | undefined {
  if (!bytes.subarray(0, JAVA_MAGIC.length).equals(JAVA_MAGIC)) return [bytes];
  const blocks: Buffer[] = [];
  let position = JAVA_HEADER_BYTES;
  while (position < bytes.length) {
    if (position + 4 > bytes.length) return undefined;
    const end = position + 4 + bytes.readUInt32BE(position);
    if (end > bytes.length) return undefined;
    blocks.push(bytes.subarray(position + 4, end));
    position = end;
  }
  return position === bytes.length && blocks.length > 0 ? blocks : undefined;
}

/** The decompressed size that a raw snappy block declares in its leading varint. The decoder enforces this size. */
export function snappyBlockSize(block: Buffer): number | undefined {
  let size = 0;
  for (let index = 0; index < 5; index += 1) {
    const byte = block[index];
    if (byte === undefined) return undefined;
    size += (byte & 0x7f) * 2 ** (7 * index);
    if (byte < 0x80) return size;
  }
  return undefined;
}
