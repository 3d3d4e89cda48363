import { offset } from '@milena/model';
import fc from 'fast-check';
import { KeyHash } from './key-hash';
import { OFFSET_MAP_ENTRY_BYTES, OffsetMap } from './offset-map';

describe('KeyHash', () => {
  /** SMHasher's check value: the hash of the hashes of 256 keys, of all lengths below 256. */
  it('matches MurmurHash3 x86 128', () => {
    const hashOf = (bytes: Buffer, seed: number): Buffer => {
      const hash = new KeyHash(seed);
      hash.of(bytes, 0, bytes.length);
      return Buffer.from(Int32Array.of(hash.h1, hash.h2, hash.h3, hash.h4).buffer);
    };
    const hashes = Array.from({ length: 256 }, (_, length) => {
      return hashOf(Buffer.from(Array.from({ length }, (_each, index) => index)), 256 - length);
    });
    expect(hashOf(Buffer.concat(hashes), 0).readUInt32LE(0)).toBe(0xb3ece62a);
  });
});

describe('OffsetMap', () => {
  it('behaves like a Map until it is full, and then retains its entries', () => {
    const keys = fc.array(fc.uint8Array({ maxLength: 2 }), { maxLength: 60 });
    fc.assert(
      fc.property(keys, fc.integer({ min: 1, max: 40 }), fc.integer(), (puts, slots, seed) => {
        const map = new OffsetMap({ bytesMax: slots * OFFSET_MAP_ENTRY_BYTES, loadFactor: 0.9, seed });
        const model = new Map<string, number>();
        for (const [index, key] of puts.entries()) {
          const bytes = Buffer.concat([Buffer.from('x'), key]);
          const isIn = map.put(bytes, 1, bytes.length, offset(index));
          expect(isIn || !model.has(bytes.toString('hex'))).toBe(true);
          if (isIn) model.set(bytes.toString('hex'), index);
        }
        expect(map.size).toBe(model.size);
        expect(map.size).toBeLessThan(Math.max(2, slots));
        for (const key of puts) {
          const bytes = Buffer.concat([Buffer.from('x'), key]);
          expect(map.latest(bytes, 1, bytes.length)).toBe(model.get(bytes.toString('hex')) ?? -1);
        }
      }),
    );
  });

  it('holds at least one key, however small its size limit', () => {
    const map = new OffsetMap({ bytesMax: 0, loadFactor: 0.1, seed: 0 });
    expect(map.put(Buffer.from('a'), 0, 1, offset(0))).toBe(true);
    expect(map.put(Buffer.from('b'), 0, 1, offset(1))).toBe(false);
  });
});
