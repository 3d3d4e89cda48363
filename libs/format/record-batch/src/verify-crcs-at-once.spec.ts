import fc from 'fast-check';
import { offset, timestampMs } from '@milena/model';
import { BATCH_FIELD } from './batch-header';
import { encodeBatch } from './encode-batch';
import { verifyCrcsAtOnce } from './verify-crcs-at-once';

const batchOf = (valueBytes: number, index = 0): Buffer =>
  encodeBatch({
    baseOffset: offset(index),
    partitionLeaderEpoch: 3,
    timestamp: timestampMs(1),
    records: [{ key: null, value: Buffer.alloc(valueBytes, `value ${index}`) }],
  });

describe('verifyCrcsAtOnce', () => {
  it('accepts intact batches of any size', () => {
    fc.assert(
      fc.property(fc.array(fc.oneof(fc.nat(300), fc.nat(100_000)), { maxLength: 5 }), (sizes) => {
        const bytes = Buffer.concat(sizes.map(batchOf));
        return verifyCrcsAtOnce(bytes, Infinity) === bytes.length;
      }),
    );
    const large = batchOf(17 * 1024 * 1024);
    expect(verifyCrcsAtOnce(large, Infinity)).toBe(large.length);
  });

  it('stops before a batch that is cut off or passes the limit', () => {
    const first = batchOf(10);
    const bytes = Buffer.concat([first, batchOf(200)]);
    expect(verifyCrcsAtOnce(bytes, bytes.length - 1)).toBe(first.length);
    expect(verifyCrcsAtOnce(bytes.subarray(0, -1), Infinity)).toBe(first.length);
  });

  it('never includes a batch with a flipped bit in its CRC or in the bytes that the CRC covers', () => {
    const batch = batchOf(20);
    const missed = [];
    for (let bit = 0; bit < 8 * 3 * batch.length; bit += 1) {
      if ((bit >> 3) % batch.length < BATCH_FIELD.crc) continue;
      const bytes = Buffer.concat([batch, batch, batch]);
      bytes[bit >> 3]! ^= 1 << (bit % 8);
      if (verifyCrcsAtOnce(bytes, Infinity) > bit >> 3) missed.push(bit);
    }
    expect(missed).toEqual([]);
  });
});
