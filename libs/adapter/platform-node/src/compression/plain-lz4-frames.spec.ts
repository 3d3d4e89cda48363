import fc from 'fast-check';
import { compressFrameSync, compressSync, decompressFrameSync } from 'lz4-napi';
import { lz4Codec } from './block-codecs';
import type { Codec } from './codec';
import { createLz4BlockDecoder } from './lz4-block-decoder';
import { withPlainLz4Frames } from './plain-lz4-frames';

declare const FUZZ_RUNS: number;

const decodeBlock = createLz4BlockDecoder();
const TEXT = Buffer.from(Array.from({ length: 20_000 }, (_, index) => `${index % 97} is a number; `).join(''));
const BLOCK_BYTES = 64 * 1024;

function block(bytes: Buffer, flag = 0): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32LE(bytes.length + flag);
  return Buffer.concat([length, bytes]);
}
const compressed = (content: Buffer) => block(compressSync(content).subarray(4));
const stored = (content: Buffer) => block(content, 2 ** 31);
const frameOf = (...blocks: Buffer[]) =>
  Buffer.concat([Buffer.from('04224d18604082', 'hex'), ...blocks, Buffer.alloc(4)]);

function setUp() {
  const calls = { frames: 0 };
  const unused = () => Promise.reject(new Error('not called'));
  const openSync = (frame: Buffer) => ((calls.frames += 1), decompressFrameSync(frame));
  const frames = lz4Codec({ openSync, open: unused, compress: unused, release() {} });
  const blocks = withPlainLz4Frames(frames, decodeBlock);
  const output = Buffer.alloc(TEXT.length + 1);
  const run = (codec: Codec, frame: Buffer, bytesMax = TEXT.length) => {
    const outcome = codec.decompressInto(frame, output, bytesMax);
    return typeof outcome === 'string' ? outcome : output.toString('latin1', 0, outcome);
  };
  return { calls, frames, blocks, run };
}

describe('withPlainLz4Frames', () => {
  it('decompresses compressed and stored blocks without the frame decoder, up to the limit', () => {
    const { calls, blocks, run } = setUp();
    const frame = frameOf(
      compressed(TEXT.subarray(0, BLOCK_BYTES)),
      stored(TEXT.subarray(BLOCK_BYTES, 70_000)),
      compressed(TEXT.subarray(70_000, 71_000)),
    );
    expect(run(blocks, frame, 71_000)).toBe(TEXT.toString('latin1', 0, 71_000));
    expect(run(blocks, frame, 70_999)).toBe('too large');
    expect(calls.frames).toBe(0);
  });

  it('leaves a frame with a checksum to the frame decoder', () => {
    const { blocks, run } = setUp();
    const frame = compressFrameSync(Buffer.from('text'), { contentChecksum: true });
    expect(run(blocks, frame)).toBe('text');
    expect(run(blocks, frame.fill(0, frame.length - 4))).toBe('corrupt');
  });

  it.each([
    ['decompresses to more than the block size', compressed(TEXT.subarray(0, BLOCK_BYTES + 1))],
    ['is stored and longer than the block size', stored(TEXT.subarray(0, BLOCK_BYTES + 1))],
    ['refers to the block before it', block(Buffer.from('1061050050' + '6162636465', 'hex'))],
    ['has a match at offset 0', block(Buffer.from('1061000050' + '6162636465', 'hex'))],
  ])('rejects a block that %s', (_what, invalid) => {
    const { blocks, run } = setUp();
    expect(run(blocks, frameOf(compressed(TEXT.subarray(0, 100)), invalid))).toBe('corrupt');
  });

  it('agrees with the frame decoder on mutated frames', () => {
    const { frames, blocks, run } = setUp();
    const frame = frameOf(
      compressed(TEXT.subarray(0, 300)),
      stored(TEXT.subarray(0, 9)),
      compressed(TEXT.subarray(0, 90)),
    );
    const mutation = fc.tuple(fc.nat(frame.length - 1), fc.nat(255));
    fc.assert(
      fc.property(fc.array(mutation, { maxLength: 3 }), (mutations) => {
        const mutated = Buffer.from(frame);
        for (const [at, byte] of mutations) mutated[at] = byte;
        expect(run(blocks, mutated)).toBe(run(frames, mutated));
      }),
      { numRuns: FUZZ_RUNS },
    );
  });
});
