import { offset, producerId, timestampMs, type TimestampMs } from '@milena/model';
import fc from 'fast-check';
import { verifyCrc } from './batch-crc';
import { BATCH_HEADER_BYTES, readBatchHeader } from './batch-header';
import { decodeRecords } from './decode-records';
import { encodeBatch, type NewRecord } from './encode-batch';
import { chooseRecords, deleteHorizonOf, emptyBatch, retainRecords } from './retain-records';

const NOW = timestampMs(1_767_225_600_000);

const record: fc.Arbitrary<NewRecord> = fc.record({
  key: fc.uint8Array({ maxLength: 4 }),
  value: fc.option(fc.uint8Array({ maxLength: 200 })),
  timestamp: fc.integer({ min: 0, max: 2 * NOW }).map((value) => value as TimestampMs),
  headers: fc.array(fc.record({ key: fc.string({ maxLength: 3 }), value: fc.constant(null) }), { maxLength: 2 }),
});

function batchOf(records: readonly NewRecord[]): Buffer {
  return encodeBatch({
    baseOffset: offset(700),
    partitionLeaderEpoch: 3,
    records,
    timestamp: NOW,
    producerId: producerId(9),
    producerEpoch: 1,
    baseSequence: 40,
  });
}

describe('retainRecords', () => {
  it('preserves each retained record with its offset and timestamp, before and after a delete horizon is set', () => {
    const cases = fc.array(fc.tuple(record, fc.boolean()), { minLength: 1, maxLength: 20 });
    fc.assert(
      fc.property(cases, fc.option(fc.nat(2 * NOW), { nil: undefined }), (chosen, horizon) => {
        fc.pre(chosen.some(([, isPersisted]) => isPersisted));
        const batch = batchOf(chosen.map(([each]) => each));
        const header = readBatchHeader(batch);
        const records = batch.subarray(BATCH_HEADER_BYTES);
        const choice = chooseRecords(records, header, ({ index }) => chosen[index]![1]);
        const retained = retainRecords(batch, header, records, choice, horizon as TimestampMs | undefined);
        const expected = decodeRecords(batch).filter((_, index) => chosen[index]![1]);
        expect(decodeRecords(retained)).toEqual(expected);
        expect(verifyCrc(retained)).toBe(true);
        const after = readBatchHeader(retained);
        expect(deleteHorizonOf(after)).toBe(horizon);
        expect(after.maxTimestamp).toBe(Math.max(...expected.map(({ timestamp }) => timestamp)));
        expect(choice.hasTombstone).toBe(expected.some(({ value }) => value === null));
        const { baseOffset, lastOffset, baseSequence, partitionLeaderEpoch } = header;
        expect(after).toMatchObject({ baseOffset, lastOffset, baseSequence, partitionLeaderEpoch });
        // Filter again, as the next compaction would.
        const [, ...rest] = expected;
        const again = retained.subarray(BATCH_HEADER_BYTES);
        const last = chooseRecords(again, after, ({ index }) => index > 0);
        if (rest.length > 0) expect(decodeRecords(retainRecords(retained, after, again, last))).toEqual(rest);
      }),
      { numRuns: 300 },
    );
  });
});

describe('emptyBatch', () => {
  it('preserves offsets, epoch and sequence, and has no records', () => {
    const batch = batchOf([{ value: Buffer.from('a') }, { value: null }]);
    const empty = emptyBatch(batch, readBatchHeader(batch));
    expect(decodeRecords(empty)).toEqual([]);
    expect(verifyCrc(empty)).toBe(true);
    const { lastOffset, baseSequence, producerEpoch, maxTimestamp } = readBatchHeader(batch);
    expect(readBatchHeader(empty)).toMatchObject({ lastOffset, baseSequence, producerEpoch, maxTimestamp });
  });
});
