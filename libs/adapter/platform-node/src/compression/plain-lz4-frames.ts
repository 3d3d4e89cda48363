import type { Codec, DecompressInto } from './codec';
import type { Lz4BlockDecoder } from './lz4-block-decoder';
import { lz4FrameBound, PLAIN_BLOCK_BYTES_MAX, PLAIN_HEADER, UNCOMPRESSED_BLOCK_FLAG } from './lz4-frame';

const LENGTH_BYTES = 4;

/**
 * Makes `codec` pass the blocks of plain frames (`PLAIN_HEADER`) to `decodeBlock`, which allocates no buffer. The codec's
 * own frame decoder allocates several per frame, and is only needed for frames with checksums or linked blocks.
 */
export function withPlainLz4Frames(codec: Codec, decodeBlock: Lz4BlockDecoder): Codec {
  const decompressBlocks: DecompressInto = (frame, output, bytesMax) => {
    let length = 0;
    for (let position = PLAIN_HEADER.length; position < frame.length - LENGTH_BYTES;) {
      const word = frame.readUInt32LE(position);
      const start = position + LENGTH_BYTES;
      position = start + (word % UNCOMPRESSED_BLOCK_FLAG);
      if (position - start > PLAIN_BLOCK_BYTES_MAX) return 'corrupt';
      const block = frame.subarray(start, position);
      const content = word >= UNCOMPRESSED_BLOCK_FLAG ? block : decodeBlock(block, PLAIN_BLOCK_BYTES_MAX);
      // Some decoders take an empty block for the end of the frame.
      if (content === undefined || content.length === 0) return 'corrupt';
      if (length + content.length > bytesMax) return 'too large';
      output.set(content, length);
      length += content.length;
    }
    return length;
  };
  return {
    ...codec,
    decompressInto(frame, output, bytesMax) {
      const isPlain = PLAIN_HEADER.every((byte, at) => frame[at] === byte) && lz4FrameBound(frame) !== undefined;
      const outcome = isPlain ? decompressBlocks(frame, output, bytesMax) : 'corrupt';
      // The frame decoder has the last word on every frame that is not plainly valid.
      return outcome === 'corrupt' ? codec.decompressInto(frame, output, bytesMax) : outcome;
    },
  };
}
