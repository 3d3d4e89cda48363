import { offset, timestampMs } from '@milena/model';
import { BATCH_HEADER_BYTES, encodeBatch } from '@milena/record-batch';
import { committedPrefix } from './committed-prefix';

function batch(at: number, partitionLeaderEpoch: number): Buffer {
  const records = [{ value: null }];
  return encodeBatch({ baseOffset: offset(at), partitionLeaderEpoch, timestamp: timestampMs(0), records });
}

it.each([
  ['a batch that ends at the high watermark, in the epoch of the leader', batch(9, 3), true],
  ['a batch that ends above the high watermark', batch(10, 3), false],
  ['a batch with a higher epoch', batch(9, 4), false],
  ['only the header of a batch with a higher epoch', batch(9, 4).subarray(0, BATCH_HEADER_BYTES), false],
  ['a header that is cut off', batch(9, 4).subarray(0, BATCH_HEADER_BYTES - 1), true],
  ['a malformed batch', Buffer.alloc(100, 0xff), true],
])('committedPrefix decides on %s', (_name, second, isRetained) => {
  const first = batch(8, 2);
  const records = Buffer.concat([first, second]);
  expect(committedPrefix(records, { highWatermark: 10, leaderEpoch: 3 })).toEqual(isRetained ? records : first);
});
