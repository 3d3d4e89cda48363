import type { Lz4BlockDecoder } from '../compression/lz4-block-decoder';
import { LZ4_FLAG, lz4BlockBytes, lz4FrameBound, UNCOMPRESSED_BLOCK_FLAG } from '../compression/lz4-frame';

/** The codes of smaller block sizes are reserved. */
const BLOCK_SIZE_BYTES_MIN = 64 * 1024;

/**
 * Decompresses one LZ4 frame, to at most its `lz4FrameBound` and one block. Returns undefined if it is corrupt. Verifies
 * neither checksums nor the declared content size.
 */
export function decompressLz4Frame(frame: Buffer, decodeBlock: Lz4BlockDecoder): Buffer | undefined {
  const bound = lz4FrameBound(frame);
  if (bound === undefined || lz4BlockBytes(frame) < BLOCK_SIZE_BYTES_MIN) return undefined;
  const flags = frame.readUInt8(4);
  const isLinked = (flags & LZ4_FLAG.independentBlocks) === 0;
  const blockBytesMax = lz4BlockBytes(frame);
  const output = Buffer.allocUnsafe(bound + blockBytesMax);
  let length = 0;
  let isEnded = false;
  let position = (flags & LZ4_FLAG.contentSize) === 0 ? 7 : 15;
  for (let word = frame.readUInt32LE(position); word !== 0; word = frame.readUInt32LE(position)) {
    const end = position + 4 + (word % UNCOMPRESSED_BLOCK_FLAG);
    const block = frame.subarray(position + 4, end);
    if (isEnded || block.length > blockBytesMax) return undefined;
    const history = isLinked ? output.subarray(0, length) : undefined;
    const content = word >= UNCOMPRESSED_BLOCK_FLAG ? block : decodeBlock(block, blockBytesMax, history);
    if (content === undefined) return undefined;
    length += content.copy(output, length);
    // Some decoders take an empty block for the end of the frame.
    isEnded = content.length === 0;
    position = end + ((flags & LZ4_FLAG.blockChecksum) === 0 ? 0 : 4);
  }
  return output.subarray(0, length);
}
