import { offset, timestampMs } from '@milena/model';
import { emptyBatch, encodeBatch, readBatchHeader } from '@milena/record-batch';
import { lacksOffsets } from './lacks-offsets';

function batch(at: number): Buffer {
  const records = [{ value: null }, { value: null }];
  return encodeBatch({ baseOffset: offset(at), partitionLeaderEpoch: 0, timestamp: timestampMs(0), records });
}

function withRecordCount(bytes: Buffer, count: number): Buffer {
  bytes.writeInt32BE(count, 57);
  return bytes;
}

it.each([
  ['consecutive batches', [batch(10), batch(12)], false],
  ['a batch that contains the fetch offset', [batch(9)], false],
  ['a header that is cut off', [batch(10), batch(20).subarray(0, 40)], false],
  ['a gap before the first batch', [batch(11)], true],
  ['a gap between batches', [batch(10), batch(13)], true],
  ['a batch that has lost one record', [withRecordCount(batch(10), 1)], true],
  ['a batch that has lost records', [batch(10), emptyBatch(batch(12), readBatchHeader(batch(12)))], true],
])('lacksOffsets decides on %s', (_name, batches, expected) => {
  expect(lacksOffsets(Buffer.concat(batches), 10)).toBe(expected);
});
