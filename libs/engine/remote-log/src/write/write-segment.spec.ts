import { crc32c } from '@milena/bytes';
import type { UploadSource } from '@milena/log-store';
import { failure, offset, success, timestampMs, uuidFromBytes, type Result } from '@milena/model';
import { createMemoryObjectService, createSeededRandom, createVirtualTime } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import { newObjectName } from '../format/object-keys';
import { readIndex } from '../read-objects';
import { writeSegment } from './write-segment';

const partition = { topicId: uuidFromBytes(Buffer.alloc(16, 3)), partition: 0 };
const name = newObjectName({ version: 2, leaderEpoch: 1, ownerTag: '' }, createSeededRandom(1));
/** The offsets 13 and 14 were removed by compaction. The fourth batch is larger than a chunk. */
const batches = [10, 11, 12, 15, 16].map((at) =>
  encodeBatch({
    baseOffset: offset(at),
    partitionLeaderEpoch: 1,
    timestamp: timestampMs(100 * at),
    records: [{ key: null, value: Buffer.alloc(at === 15 ? 500 : 20, at) }],
  }),
);
const content = Buffer.concat(batches);
const state = {
  abortedTransactions: [
    { producerId: 2 ** 52, firstOffset: offset(3), lastOffset: offset(40), lastStableOffset: offset(41) },
  ],
  epochs: [{ epoch: 1, startOffset: offset(0) }],
  producerSnapshot: Buffer.from('snapshot'),
};

async function upload(slices: readonly Result<Buffer>[]) {
  const time = createVirtualTime();
  const service = createMemoryObjectService(time.timers);
  const access = { store: service.open('s3://bucket'), partition, signal: new AbortController().signal };
  const source: UploadSource = {
    ...state,
    startOffset: offset(8),
    endOffset: offset(17),
    sizeBytes: content.length,
    lastEpoch: 1,
    retentionTimestamp: 1600,
    async *slices() {
      for (const slice of slices) yield await Promise.resolve(slice);
    },
  };
  const pacer = { pieceBytesMax: () => 50, pause: () => Promise.resolve(true) };
  const outcome = await time.resolve(writeSegment(access, { name, previous: '', source, chunkBytes: 200, pacer }));
  return { time, service, access, outcome };
}

describe('writeSegment', () => {
  it('describes the batches in chunks that cover every offset, however they were sliced (KAFKA-15388)', async () => {
    const slices = [batches.slice(0, 1), batches.slice(1)].map((some) => success(Buffer.concat(some)));
    const { time, service, access, outcome } = await upload(slices);
    if (!outcome.ok) throw new Error('the upload failed');
    expect(outcome.value).toMatchObject({ baseOffset: 8, endOffset: 17, minTimestamp: 1000, maxTimestamp: 1600 });
    expect([...service.objects.values()][0]).toEqual(content);
    const index = await time.resolve(readIndex(access, outcome.value));
    const chunks = [
      [8, 12],
      [12, 13],
      [13, 16],
      [16, 17],
    ].map(([baseOffset, endOffset]) => ({ baseOffset, endOffset }));
    expect(index).toMatchObject({ ok: true, value: { ...state, chunks } });
    for (const { position, length, crc } of index.ok ? index.value.chunks : [])
      expect(crc32c(content.subarray(position, position + length))).toBe(crc);
    const other = await time.resolve(readIndex(access, { ...outcome.value, indexCrc: 1 }));
    expect(other).toMatchObject({ ok: false, error: { kind: 'corrupt' } });
  });

  it('stores nothing if the local segment cannot be read, and blames the log', async () => {
    const { service, outcome } = await upload([
      success(Buffer.concat(batches.slice(0, 2))),
      failure('CORRUPT_MESSAGE', 'bad'),
    ]);
    expect([outcome, service.objects.size]).toMatchObject([{ ok: false, sourceError: { code: 'CORRUPT_MESSAGE' } }, 0]);
  });
});
