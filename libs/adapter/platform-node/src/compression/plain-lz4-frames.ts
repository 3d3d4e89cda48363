import type { Codec, DecompressInto } from './codec';
import { lz4FrameBound, PLAIN_BLOCK_BYTES_MAX, PLAIN_HEADER, UNCOMPRESSED_BLOCK_FLAG } from './lz4-frame';

const LENGTH_BYTES = 4;

export interface Lz4BlockLibrary {
  /** Decompresses a raw block that follows its maximum output size (uint32, little-endian). Throws if it is corrupt. */
  readonly openSizedBlock: (block: Buffer) => Buffer;
  readonly release: (content: Buffer) => void;
}

/**
 * Returns a function that decompresses one block. The library allocates and clears as much output as it is allowed to
 * write, and most blocks need a fraction of 64 KiB. The first attempt therefore allows what recent blocks have needed.
 */
function blockDecoder({ openSizedBlock }: Lz4BlockLibrary): (block: Buffer) => Buffer {
  const sized = Buffer.allocUnsafeSlow(LENGTH_BYTES + PLAIN_BLOCK_BYTES_MAX);
  let expectedBytes = PLAIN_BLOCK_BYTES_MAX;
  const open = (input: Buffer, outputBytes: number): Buffer => {
    sized.writeUInt32LE(outputBytes);
    const content = openSizedBlock(input);
    // Shrink slowly, because a failed attempt costs as much as clearing 64 KiB ten times.
    expectedBytes = Math.min(PLAIN_BLOCK_BYTES_MAX, Math.max(2 * content.length, expectedBytes - (expectedBytes >> 8)));
    return content;
  };
  return (block) => {
    sized.set(block, LENGTH_BYTES);
    const input = sized.subarray(0, LENGTH_BYTES + block.length);
    try {
      return open(input, expectedBytes);
    } catch {
      return open(input, PLAIN_BLOCK_BYTES_MAX);
    }
  };
}

/**
 * Makes `codec` pass the blocks of plain frames to the library's block decoder. Its frame decoder allocates, clears and
 * grows several buffers per frame, and is only needed for frames with checksums or linked blocks.
 */
export function withPlainLz4Frames(codec: Codec, library: Lz4BlockLibrary): Codec {
  const openBlock = blockDecoder(library);
  const decompressBlocks: DecompressInto = (frame, output, bytesMax) => {
    let length = 0;
    for (let position = PLAIN_HEADER.length; position < frame.length - LENGTH_BYTES;) {
      const word = frame.readUInt32LE(position);
      const start = position + LENGTH_BYTES;
      position = start + (word % UNCOMPRESSED_BLOCK_FLAG);
      if (position === start || position - start > PLAIN_BLOCK_BYTES_MAX) return 'corrupt';
      const block = frame.subarray(start, position);
      const isStored = word >= UNCOMPRESSED_BLOCK_FLAG;
      const content = isStored ? block : openBlock(block);
      // Some decoders take an empty block for the end of the frame.
      if (content.length === 0) return 'corrupt';
      if (length + content.length > bytesMax) return 'too large';
      length += content.copy(output, length);
      if (!isStored) library.release(content);
    }
    return length;
  };
  return {
    ...codec,
    decompressInto(frame, output, bytesMax) {
      if (PLAIN_HEADER.every((byte, at) => frame[at] === byte) && lz4FrameBound(frame) !== undefined) {
        try {
          const outcome = decompressBlocks(frame, output, bytesMax);
          if (outcome !== 'corrupt') return outcome;
        } catch {
          // The frame decoder has the last word on every frame that is not plainly valid.
        }
      }
      return codec.decompressInto(frame, output, bytesMax);
    },
  };
}
