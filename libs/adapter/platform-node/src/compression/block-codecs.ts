import type { DecompressionFailure } from '@milena/platform';
import type { Codec, Decompressed } from './codec';
import { lz4FrameBound } from './lz4-frame';
import { snappyBlocks, snappyBlockSize } from './snappy-blocks';

/** A codec whose decoder has no output limit, so the decompressed size is derived from the input before decoding. */
interface BlockCodec {
  /** Splits the input into blocks to decompress one by one, or returns why it is rejected. */
  split(bytes: Buffer, bytesMax: number): readonly Buffer[] | DecompressionFailure;
  /** The result is copied at once, so it may be a view of memory that the next call overwrites. */
  openSync(block: Buffer): unknown;
  open(block: Buffer): Promise<unknown>;
  readonly compress: Codec['compress'];
  /** Frees a result of `openSync` that is no longer needed. */
  readonly release: (content: Buffer) => void;
}

/** The library functions behind a `BlockCodec`. They throw, or return no Buffer, for a corrupt block. */
export type BlockLibrary = Omit<BlockCodec, 'split'>;

function joined(contents: readonly unknown[], bytesMax: number): Decompressed {
  const buffers = contents.filter((content) => Buffer.isBuffer(content));
  const [first] = buffers;
  if (first === undefined || buffers.length < contents.length) return 'corrupt';
  const complete = buffers.length === 1 ? first : Buffer.concat(buffers);
  return complete.length > bytesMax ? 'too large' : complete;
}

function blockCodec({ split, openSync, open, compress, release }: BlockCodec): Codec {
  return {
    decompressInto(bytes, output, bytesMax) {
      const blocks = split(bytes, bytesMax);
      if (typeof blocks === 'string') return blocks;
      let length = 0;
      try {
        for (const block of blocks) {
          const content = openSync(block);
          if (!Buffer.isBuffer(content)) return 'corrupt';
          if (length + content.length > bytesMax) return 'too large';
          length += content.copy(output, length);
          release(content);
        }
      } catch {
        return 'corrupt';
      }
      return length;
    },
    async decompress(bytes, bytesMax) {
      const blocks = split(bytes, bytesMax);
      if (typeof blocks === 'string') return blocks;
      const contents: unknown[] = [];
      try {
        for (const block of blocks) contents.push(await open(block));
      } catch {
        return 'corrupt';
      }
      return joined(contents, bytesMax);
    },
    compress,
    decompressApart: undefined,
  };
}

/** The snappy codec, built on a library that handles raw snappy blocks. */
export function snappyCodec(library: BlockLibrary): Codec {
  return blockCodec({
    ...library,
    split(bytes, bytesMax) {
      const blocks = snappyBlocks(bytes);
      const sizes = blocks?.map(snappyBlockSize) ?? [undefined];
      if (blocks === undefined || sizes.includes(undefined)) return 'corrupt';
      return sizes.reduce<number>((sum, size = 0) => sum + size, 0) > bytesMax ? 'too large' : blocks;
    },
  });
}

/** The LZ4 codec, built on a library that handles LZ4 frames. */
export function lz4Codec(library: BlockLibrary): Codec {
  return blockCodec({
    ...library,
    split(bytes, bytesMax) {
      const bound = lz4FrameBound(bytes);
      if (bound === undefined) return 'corrupt';
      return bound > bytesMax ? 'too large' : [bytes];
    },
  });
}
