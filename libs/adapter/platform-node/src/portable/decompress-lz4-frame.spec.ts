import fc from 'fast-check';
import { compressFrameSync, decompressFrameSync } from 'lz4-napi';
import { createLz4BlockDecoder } from '../compression/lz4-block-decoder';
import { lz4FrameBound } from '../compression/lz4-frame';
import { decompressLz4Frame } from './decompress-lz4-frame';

declare const FUZZ_RUNS: number;

const HEADERS = { independent: '04224d18604082', linked: '04224d184040c0' };
const HEADER_BYTES = 7;
const decodeBlock = createLz4BlockDecoder();
const own = (frame: Buffer): string | undefined => decompressLz4Frame(frame, decodeBlock)?.toString('latin1');

function reference(frame: Buffer): string | undefined {
  try {
    return lz4FrameBound(frame) === undefined ? undefined : decompressFrameSync(frame).toString('latin1');
  } catch {
    return undefined;
  }
}

function block(bytes: ArrayLike<number>, flag = 0): Buffer {
  const word = Buffer.alloc(4);
  word.writeUInt32LE(bytes.length + flag);
  return Buffer.concat([word, Uint8Array.from(bytes)]);
}
const stored = (bytes: ArrayLike<number>): Buffer => block(bytes, 2 ** 31);
const frameOf = (header: string, blocks: readonly Buffer[]): Buffer =>
  Buffer.concat([Buffer.from(header, 'hex'), ...blocks, Buffer.alloc(4)]);

/** The bytes of a length that follow the token. */
const longLength = (length: number): number[] =>
  length < 15 ? [] : [...Array<number>(Math.floor((length - 15) / 255)).fill(255), (length - 15) % 255];

function sequence(literalCount: number, match?: { offset: number; code: number }): number[] {
  const literals = Array.from({ length: literalCount }, (_, index) => (index * 7 + literalCount) % 256);
  const token = (Math.min(literalCount, 15) << 4) | Math.min(match?.code ?? 0, 15);
  const rest = match === undefined ? [] : [match.offset % 256, match.offset >> 8, ...longLength(match.code)];
  return [token, ...longLength(literalCount), ...literals, ...rest];
}

/** Mostly short, and otherwise near the limits of the format: a further byte of length, a block, the history. */
const count = (...limits: number[]) =>
  fc.oneof(
    { weight: 12, arbitrary: fc.nat(20) },
    ...limits.map((limit) => fc.integer({ min: limit - 40, max: limit })),
  );
const match = fc.record({ offset: count(65_535), code: count(290, 65_535) });
const compressedBlock = fc
  .tuple(fc.array(fc.tuple(count(290), match), { maxLength: 4 }), count(290))
  .map(([sequences, last]) => block([...sequences.flatMap((each) => sequence(...each)), ...sequence(last + 1)]));
const storedBlock = fc.uint8Array({ minLength: 1, maxLength: 30 }).map(stored);
const frames = fc
  .tuple(
    fc.constantFrom(...Object.values(HEADERS)),
    fc.array(fc.oneof(compressedBlock, storedBlock), { minLength: 1, maxLength: 4 }),
  )
  .map(([header, blocks]) => frameOf(header, blocks));

describe('decompressLz4Frame', () => {
  it('agrees with lz4-napi on frames of arbitrary sequences', () => {
    let accepted = 0;
    fc.assert(
      fc.property(frames, (frame) => {
        const content = own(frame);
        if (content !== undefined) accepted += 1;
        return content === reference(frame);
      }),
      { numRuns: FUZZ_RUNS },
    );
    expect(accepted).toBeGreaterThan(FUZZ_RUNS / 10);
  });

  it('accepts a mutated frame only with the content that lz4-napi reads', () => {
    const mutations = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 });
    fc.assert(
      fc.property(frames, mutations, (original, changes) => {
        const frame = Buffer.from(original);
        for (const [at, byte] of changes) frame[HEADER_BYTES + (at % (frame.length - HEADER_BYTES))] = byte;
        const content = own(frame);
        return content === undefined || content === reference(frame);
      }),
      { numRuns: FUZZ_RUNS },
    );
  });

  it('reads a frame of several blocks with all checksums', () => {
    const text = Array.from({ length: 100_000 }, (_, index) => index % 977).join();
    expect(own(compressFrameSync(Buffer.from(text), { contentChecksum: true, blockChecksums: true })) === text).toBe(
      true,
    );
  });

  it('allows an empty block only at the end, because lz4-napi stops there', () => {
    expect(own(frameOf(HEADERS.independent, [stored([97]), stored([])]))).toBe('a');
    expect(own(frameOf(HEADERS.independent, [stored([]), stored([97])]))).toBeUndefined();
  });

  it('rejects a reserved block size', () => expect(own(frameOf('04224d18603082', [stored([97])]))).toBeUndefined());

  it('rejects a stored block that is longer than the header allows', () => {
    expect(own(frameOf(HEADERS.independent, [stored(Buffer.alloc(65_537))]))).toBeUndefined();
  });
});
