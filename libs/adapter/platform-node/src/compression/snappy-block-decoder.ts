import { instantiateDecoder } from './instantiate-decoder';
import { snappyBlockSize } from './snappy-blocks';

/** `snappy-block.wat`, compiled, in base64. */
export const SNAPPY_BLOCK_MODULE =
  'AGFzbQEAAAABCQFgBH9/f38BfwIQAQRob3N0Bm1lbW9yeQIAAQMCAQAHDgEKZGVjb21wcmVzcwAACqsDAagDAQV/IAIhBANAIAAtAAAhBSAAQQFqIQAgBUGAAU8NAAsCQANAIAAgAU8EQCAAIAFGIAQgA0ZxDwsgAC0AACEFIABBAWohACAFQQJ2IQYgBUEDcUUEQCAGQTxPBEAgACgCAEF/QT8gBmtBA3R2cSAAIAZBO2tqIQAhBiAAIAFLDQMLIAYgASAAa08NAiAGIAMgBGtPDQIgBkEBaiEGIAZBEE0EQCAEIAApAwA3AwAgBCAAKQMINwMIBSAEIAAgBvwKAAALIAAgBmohACAEIAZqIQQMAQsgBUEDcUEBRgRAIAZBB3FBBGohBiAFQQV2QQh0IAAtAAByIQcgAEEBaiEABSAGQQFqIQYgBUEBcQRAIAAoAgAhByAAQQRqIQAFIAAvAQAhByAAQQJqIQALCyAHQQFrIAQgAmtPDQEgBiADIARrSw0BIAQgBmohCCAHQQhPBEADQCAEIAQgB2spAwA3AwAgBCAEIAdrKQMINwMIIARBEGohBCAEIAhJDQALBQNAIAQgBCAHay0AADoAACAEQQFqIQQgBCAISQ0ACwsgCCEEDAALC0EACw==';

/** Holds any block that is decompressed on a broker's event loop, with its content. */
const REUSED_MEMORY_BYTES = 4 * 1024 * 1024;
/** How far the module's wide copies write past the content. */
const SLACK_BYTES = 16;

/**
 * Decompresses a raw snappy block. The caller must first limit the size that the block declares (`snappyBlockSize`).
 * Returns a view that the next call may overwrite, or undefined if the block is corrupt.
 */
export type SnappyBlockDecoder = (block: Buffer) => Buffer | undefined;

/** Creates a decoder in WebAssembly. A block that does not fit into its 4 MiB of memory gets a temporary instance. */
export function createSnappyBlockDecoder(): SnappyBlockDecoder {
  const reused = instantiateDecoder(SNAPPY_BLOCK_MODULE, REUSED_MEMORY_BYTES);
  return (block) => {
    const contentBytes = snappyBlockSize(block);
    if (contentBytes === undefined) return undefined;
    // The content follows the block.
    const end = block.length + contentBytes;
    const { bytes, decompress } =
      end + SLACK_BYTES <= REUSED_MEMORY_BYTES ? reused : instantiateDecoder(SNAPPY_BLOCK_MODULE, end + SLACK_BYTES);
    bytes.set(block);
    return decompress(0, block.length, block.length, end) === 1 ? bytes.subarray(block.length, end) : undefined;
  };
}
