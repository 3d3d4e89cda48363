import { Decompress } from 'fzstd';
import { copyingInto, type Codec, type Decompressed } from '../compression/codec';

/** Magic number, no flags, a window of one block (RFC 8878, 3.1.1). */
const FRAME_HEAD = Buffer.from('28b52ffd0038', 'hex');
const BLOCK_BYTES = 128 * 1024;
const BLOCK_HEAD_BYTES = 3;
const RUN_BLOCK = 1;
/** The largest window that the reference zstd decoder allows by default. */
const WINDOW_BYTES_MAX = 2 ** 27;

/**
 * Whether the input is exactly one zstd frame with an acceptable window size. The decoder allocates whatever window the
 * header declares.
 */
function isOneFrame(bytes: Buffer): boolean {
  if (bytes.readUInt32LE() !== FRAME_HEAD.readUInt32LE()) return false;
  const flags = bytes.readUInt8(4);
  const isOneSegment = (flags & 0x20) !== 0;
  const sizeBytes = flags >> 6 === 0 ? Number(isOneSegment) : 1 << (flags >> 6);
  let at = (isOneSegment ? 5 : 6) + sizeBytes;
  const size = bytes.subarray(at - sizeBytes, at).reduceRight((sum, byte) => sum * 256 + byte, 0);
  const windowBytes = isOneSegment ? size : 2 ** (10 + (bytes.readUInt8(5) >> 3));
  if (windowBytes > WINDOW_BYTES_MAX || (flags & 3) !== 0) return false;
  for (let head = 0; (head & 1) === 0; at += BLOCK_HEAD_BYTES + (((head >> 1) & 3) === RUN_BLOCK ? 1 : head >> 3))
    head = bytes.readUIntLE(at, BLOCK_HEAD_BYTES);
  return at + (flags & 4) === bytes.length;
}

function decompressSync(bytes: Buffer, bytesMax: number): Decompressed {
  const blocks: Buffer[] = [];
  let size = 0;
  try {
    if (!isOneFrame(bytes)) return 'corrupt';
    new Decompress((block) => {
      size += block.length;
      if (size > bytesMax) throw new RangeError('too large');
      blocks.push(Buffer.from(block));
    }).push(bytes, true);
    return Buffer.concat(blocks);
  } catch {
    return size > bytesMax ? 'too large' : 'corrupt';
  }
}

function storedFrame(bytes: Buffer): Buffer {
  const count = Math.max(1, Math.ceil(bytes.length / BLOCK_BYTES));
  const blocks = Array.from({ length: count }, (_, index) => {
    const block = bytes.subarray(index * BLOCK_BYTES, (index + 1) * BLOCK_BYTES);
    const head = Buffer.alloc(BLOCK_HEAD_BYTES);
    head.writeUIntLE((block.length << 3) | Number(index === count - 1), 0, BLOCK_HEAD_BYTES);
    return [head, block];
  });
  return Buffer.concat([FRAME_HEAD, ...blocks.flat()]);
}

/** Zstandard in JavaScript, for Node.js before 22.15. It writes valid frames of uncompressed blocks. */
export const scriptZstd: Codec = {
  decompressInto: copyingInto(decompressSync),
  decompress: async (bytes, bytesMax) => decompressSync(bytes, bytesMax),
  compress: async (bytes) => storedFrame(bytes),
  decompressApart: undefined,
};
