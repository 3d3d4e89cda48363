import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { compressSync, uncompressSync } from 'snappy';
import loadWabt from 'wabt';
import { createSnappyBlockDecoder, SNAPPY_BLOCK_MODULE } from './snappy-block-decoder';
import { snappyBlockSize } from './snappy-blocks';

declare const FUZZ_RUNS: number;

const MIB = 1024 * 1024;
const decode = createSnappyBlockDecoder();
const own = (block: Buffer): string | undefined => decode(block)?.toString('latin1');

function reference(block: Buffer): string | undefined {
  try {
    return uncompressSync(block).toString('latin1');
  } catch {
    return undefined;
  }
}

const littleEndian = (value: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => (value >>> (8 * index)) & 255);
const varint = (value: number): number[] => (value < 128 ? [value] : [(value & 127) | 128, ...varint(value >> 7)]);

/** A literal whose length is in the tag if it fits and `lengthBytes` is 0, and otherwise in the bytes after it. */
const literal = fc.tuple(fc.oneof(fc.nat(20), fc.nat(255)), fc.nat(4)).map(([code, lengthBytes]) => {
  const count = code < 60 ? lengthBytes : Math.max(1, lengthBytes);
  const head = count === 0 ? [code << 2] : [(59 + count) << 2, ...littleEndian(code, count)];
  return { length: code + 1, bytes: [...head, ...Array.from({ length: code + 1 }, (_, at) => (at * 7 + code) % 256)] };
});
const copy = fc
  .tuple(fc.constantFrom(1, 2, 3), fc.nat(63), fc.oneof({ weight: 5, arbitrary: fc.nat(20) }, fc.nat(600)))
  .map(([type, code, offset]) =>
    type === 1
      ? { length: (code % 8) + 4, bytes: [((offset >> 8) << 5) | ((code % 8) << 2) | type, offset % 256] }
      : { length: code + 1, bytes: [(code << 2) | type, ...littleEndian(offset, type === 2 ? 2 : 4)] },
  );
const blocks = fc.tuple(literal, fc.array(fc.oneof(literal, copy), { maxLength: 8 })).map(([first, rest]) => {
  const elements = [first, ...rest];
  const size = elements.reduce((sum, { length }) => sum + length, 0);
  return Buffer.from([...varint(size), ...elements.flatMap(({ bytes }) => bytes)]);
});

describe('the snappy block decoder', () => {
  it('is compiled from snappy-block.wat', async () => {
    const source = readFileSync(join(__dirname, 'snappy-block.wat'), 'utf8');
    const { buffer } = (await loadWabt()).parseWat('snappy-block.wat', source).toBinary({});
    expect(SNAPPY_BLOCK_MODULE).toBe(Buffer.from(buffer).toString('base64'));
  });

  it('agrees with the snappy package on arbitrary, mutated and truncated blocks', () => {
    const mutations = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 2 });
    const cutBytes = fc.oneof({ weight: 4, arbitrary: fc.constant(0) }, fc.nat(5));
    let accepted = 0;
    fc.assert(
      fc.property(blocks, mutations, cutBytes, (original, changes, cut) => {
        const mutated = Buffer.from(original);
        for (const [at, byte] of changes) mutated[at % mutated.length] = byte;
        const block = mutated.subarray(0, mutated.length - cut);
        fc.pre((snappyBlockSize(block) ?? 0) < MIB);
        const content = own(block);
        if (content !== undefined) accepted += 1;
        return content === reference(block);
      }),
      { numRuns: FUZZ_RUNS },
    );
    expect(accepted).toBeGreaterThan(FUZZ_RUNS / 10);
  });

  it('rejects a literal whose length overflows 32 bits', () => {
    expect(own(Buffer.from('01' + 'fcffffffff' + '0061', 'hex'))).toBeUndefined();
  });

  it('decompresses a block that does not fit into the reused memory', () => {
    const content = Buffer.alloc(5 * MIB, 'a longer period');
    expect(decode(compressSync(content))?.equals(content)).toBe(true);
  });
});
