import fc from 'fast-check';
import { compressFrameSync, decompressFrameSync } from 'lz4-napi';
import { compressLz4Frame } from './compress-lz4-frame';

/** Random pieces, each repeated to a length of up to more than one block. */
const contents = fc
  .array(
    fc.tuple(fc.uint8Array({ minLength: 1, maxLength: 600, size: 'max' }), fc.oneof(fc.nat(600), fc.nat(70_000))),
    {
      maxLength: 4,
    },
  )
  .map((pieces) => Buffer.concat(pieces.map(([piece, length]) => Buffer.alloc(length, piece))));

describe('compressLz4Frame', () => {
  it('writes frames that lz4-napi reads', () => {
    fc.assert(
      fc.property(contents, (content) => decompressFrameSync(compressLz4Frame(content)).equals(content)),
      { numRuns: 300 },
    );
  });

  it("writes independent blocks that end with five literals, as Kafka's Java client requires", () => {
    const parts = { header: '04224d18604082', length: '0b000000', match: '1f6101004b', last: '506161616161' };
    expect(compressLz4Frame(Buffer.alloc(100, 'a')).toString('hex')).toBe(`${Object.values(parts).join('')}00000000`);
  });

  it('compresses JSON about as well as lz4-napi', () => {
    const json = Buffer.from(JSON.stringify(Array.from({ length: 5_000 }, (_, id) => ({ id, total: id * id }))));
    expect(compressLz4Frame(json).length).toBeLessThan(1.1 * compressFrameSync(json).length);
  });
});
