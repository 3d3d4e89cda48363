import { readAtStartup, readBytes } from '@milena/log-store';
import { offset, timestampMs } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import { CommittedBatches } from './committed-batches';

/** The number of batches in the first chunk of a log whose batches have these numbers of records. */
function firstChunkLength(sizes: readonly number[]): number {
  let end = 0;
  const batches = sizes.map((length) => {
    const records = Array.from({ length }, () => ({ key: null, value: Buffer.alloc(1) }));
    const batch = encodeBatch({ baseOffset: offset(end), partitionLeaderEpoch: 1, timestamp: timestampMs(0), records });
    end += length;
    return batch;
  });
  const file = createMemoryDisk().open('/log', { create: true });
  file.pwrite(Buffer.concat(batches), 0);
  const log = { records: () => readBytes(file, 0, file.size()) };
  return readAtStartup(new CommittedBatches(log, undefined).next(offset(0), offset(end))).length;
}

describe('a chunk of committed batches', () => {
  it('has a bounded number of records, however small they are', () => {
    expect(firstChunkLength([500, 500, 500])).toBe(2);
  });

  it('has one batch that exceeds the bound by itself', () => {
    expect(firstChunkLength([3000, 1])).toBe(1);
  });
});
