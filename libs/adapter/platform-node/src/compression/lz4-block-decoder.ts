import { instantiateDecoder } from './instantiate-decoder';

/** `lz4-block.wat`, compiled, in base64. */
export const LZ4_BLOCK_MODULE =
  'AGFzbQEAAAABCgFgBX9/f39/AX8CEAEEaG9zdAZtZW1vcnkCAAEDAgEABw4BCmRlY29tcHJlc3MAAAreAgHbAgEFfwJAA0AgACABTw0BIAAtAAAhBSAAQQFqIQAgBUEEdiEGIAZBD0YEQANAIAAgAU8NAyAALQAAIQcgAEEBaiEAIAYgB2ohBiAHQf8BRg0ACwsgBiABIABrSw0BIAYgBCADa0sNASAGQRBNBEAgAyAAKQMANwMAIAMgACkDCDcDCAUgAyAAIAb8CgAACyAAIAZqIQAgAyAGaiEDIAAgAUYEQCADDwsgAC8BACEIIABBAmohACAIQQFrIAMgAmtPDQEgBUEPcUEEaiEGIAZBE0YEQANAIAAgAU8NAyAALQAAIQcgAEEBaiEAIAYgB2ohBiAHQf8BRg0ACwsgBiAEIANrSw0BIAMgBmohCSAIQQhPBEADQCADIAMgCGspAwA3AwAgA0EIaiEDIAMgCUkNAAsFA0AgAyADIAhrLQAAOgAAIANBAWohAyADIAlJDQALCyAJIQMMAAsLQX8L';

const PAGE_BYTES = 64 * 1024;
/** How far back a match can begin. */
const HISTORY_BYTES = 64 * 1024;
/** The largest block that a frame can declare. */
const BLOCK_BYTES_MAX = 4 * 1024 * 1024;
/** The memory holds the history, the output and the input. The last two have a spare page for the module's wide copies. */
const OUTPUT = HISTORY_BYTES;
const INPUT = OUTPUT + BLOCK_BYTES_MAX + PAGE_BYTES;
const MEMORY_BYTES = INPUT + BLOCK_BYTES_MAX + PAGE_BYTES;

/**
 * Decompresses a raw LZ4 block. `block.length` and `bytesMax` must not exceed 4 MiB. `history` is the content before a
 * linked block. Returns a view that the next call overwrites, or undefined if the block is corrupt or its content is
 * longer than `bytesMax`.
 */
export type Lz4BlockDecoder = (block: Buffer, bytesMax: number, history?: Buffer) => Buffer | undefined;

/** Creates a decoder in WebAssembly, with 8 MiB of memory of which it touches only what the blocks need. */
export function createLz4BlockDecoder(): Lz4BlockDecoder {
  const { bytes, decompress } = instantiateDecoder(LZ4_BLOCK_MODULE, MEMORY_BYTES);
  return (block, bytesMax, history) => {
    const recent = history?.subarray(-HISTORY_BYTES);
    const start = OUTPUT - (recent?.length ?? 0);
    recent?.copy(bytes, start);
    bytes.set(block, INPUT);
    const end = decompress(INPUT, INPUT + block.length, start, OUTPUT, OUTPUT + bytesMax);
    return end < 0 ? undefined : bytes.subarray(OUTPUT, end);
  };
}
