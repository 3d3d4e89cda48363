import { NO_TIMESTAMP, runAtOnce, timestampMs, ZERO_OFFSET, type ErrorName, type TimestampMs } from '@milena/model';
import { BATCH_HEADER_BYTES, readBatchHeader, type TimestampType } from './batch-header';
import { checkRecords, type RecordRules } from './check-records';
import { encodeBatch, type NewRecord } from './encode-batch';
import { findRecord } from './find-record';
import { stampTimestamps } from './stamp-batch';

const NOW = timestampMs(1767225600000);
const RULES: RecordRules = {
  mustHaveKey: false,
  decompressedRecordBytesMax: Infinity,
  timestampType: 'CreateTime',
  oldest: NOW - 1000,
  newest: NOW + 1000,
};
const at = (ms: number) => timestampMs(NOW + ms);

function batchOf(records: readonly NewRecord[], timestamp: TimestampMs = NOW): Buffer {
  return encodeBatch({ baseOffset: ZERO_OFFSET, partitionLeaderEpoch: -1, records, timestamp });
}

function check(batch: Buffer, rules: Partial<RecordRules> = {}) {
  return runAtOnce(checkRecords(batch.subarray(BATCH_HEADER_BYTES), readBatchHeader(batch), { ...RULES, ...rules }));
}

/** Builds a batch from the raw bytes of each record after its length. As varints, 0 encodes 0 and 1 encodes -1. */
function raw(...bodies: readonly (readonly number[])[]): Buffer {
  const sample = batchOf(bodies.map(() => ({ value: null })));
  const records = bodies.flatMap((body) => [body.length * 2, ...body]);
  return Buffer.concat([sample.subarray(0, BATCH_HEADER_BYTES), Buffer.from(records)]);
}

describe('checkRecords', () => {
  it.each([
    ['many records', 350_000, 0],
    ['many headers in one record', 1, 350_000],
    ['many records with headers', 3_500, 100],
  ])('validates %s in steps', (_, recordCount, headerCount) => {
    const headers = new Array(headerCount).fill({ key: '', value: null });
    const batch = batchOf(new Array(recordCount).fill({ value: null, headers }));
    const steps = checkRecords(batch.subarray(BATCH_HEADER_BYTES), readBatchHeader(batch), RULES);
    expect([...steps]).toHaveLength(3);
    expect(check(batch)).toEqual({ ok: true, value: NOW });
  });

  it('returns the largest record timestamp, regardless of the header', () => {
    const batch = batchOf([0, 9, 1].map((ms) => ({ value: null, timestamp: at(ms) })));
    stampTimestamps(batch, 'CreateTime', at(500));
    expect(check(batch)).toEqual({ ok: true, value: at(9) });
    expect(check(batchOf([{ value: null }], NO_TIMESTAMP))).toEqual({ ok: true, value: -1 });
  });

  it.each<[string, Buffer]>([
    ['a record longer than its fields', raw([0, 0, 0, 1, 1, 0, 0])],
    ['a record shorter than its fields', raw([0, 0, 0, 1, 4, 0])],
    ['an empty record', raw([])],
    ['an offset twice', raw([0, 0, 0, 1, 1, 0], [0, 0, 0, 1, 1, 0])],
    ['offsets that fall', raw([0, 0, 2, 1, 1, 0], [0, 0, 0, 1, 1, 0])],
    ['a key of length -2', raw([0, 0, 0, 3, 1, 0])],
    ['a value of length -2', raw([0, 0, 0, 1, 3, 0])],
    ['-1 headers', raw([0, 0, 0, 1, 1, 1])],
    ['more headers than there are', raw([0, 0, 0, 1, 1, 18])],
    ['a header without a key', raw([0, 0, 0, 1, 1, 2, 1, 1])],
    ['a length in more bytes than clients read', raw([0, 0, 0, 0x81, 0x80, 0x80, 0x80, 0x80, 0, 1, 0])],
    ['bytes after the last record', Buffer.concat([batchOf([{ value: null }]), Buffer.from('zz')])],
    ['a record too few', batchOf([{ value: null }, { value: null }]).subarray(0, -7)],
  ])('rejects %s', (_name, batch) => {
    expect(check(batch)).toMatchObject({ ok: false, error: { code: 'INVALID_RECORD' } });
  });

  it.each<[string, readonly NewRecord[], Partial<RecordRules>, ErrorName, readonly number[]]>([
    [
      'records without a key where the topic is compacted',
      ['a', null, 'b', null].map((key) => ({ key: key === null ? null : Buffer.from(key), value: null })),
      { mustHaveKey: true },
      'INVALID_RECORD',
      [1, 3],
    ],
    [
      'timestamps that the topic does not allow',
      [0, 1001, 1000, -1001].map((ms) => ({ value: null, timestamp: at(ms) })),
      {},
      'INVALID_TIMESTAMP',
      [1, 3],
    ],
    [
      'both, as untimely',
      [{ value: null }, { key: Buffer.from('k'), value: null, timestamp: at(5000) }],
      { mustHaveKey: true },
      'INVALID_TIMESTAMP',
      [0, 1],
    ],
  ])('lists %s', (_name, records, rules, code, indexes) => {
    const outcome = check(batchOf(records), rules);
    expect(outcome).toMatchObject({ ok: false, error: { code } });
    expect(!outcome.ok && outcome.error.records?.map(({ index }) => index)).toEqual(indexes);
  });

  it('accepts any timestamp on a LogAppendTime topic, but rejects a client batch marked LogAppendTime', () => {
    const future = batchOf([{ value: null, timestamp: at(10 ** 9) }]);
    const rules = { timestampType: 'LogAppendTime' as TimestampType };
    expect(check(future, rules).ok).toBe(true);
    stampTimestamps(future, 'LogAppendTime', NOW);
    expect(check(future, rules)).toMatchObject({ error: { code: 'INVALID_TIMESTAMP', records: [{ index: 0 }] } });
  });
});

describe('findRecord', () => {
  it('finds the first matching record, with its timestamp in the log', () => {
    const batch = batchOf([0, 9, 1].map((ms) => ({ value: null, timestamp: at(ms) })));
    const find = (time: number) =>
      findRecord(readBatchHeader(batch), batch.subarray(BATCH_HEADER_BYTES), ({ timestamp }) => timestamp >= time);
    expect(find(at(5))).toEqual({ offset: 1, timestamp: at(9) });
    expect(find(at(10))).toBeUndefined();
    stampTimestamps(batch, 'LogAppendTime', at(70));
    expect(find(at(60))).toEqual({ offset: 0, timestamp: at(70) });
  });
});
