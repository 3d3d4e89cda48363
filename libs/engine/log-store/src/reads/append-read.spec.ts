import { timestampMs, ZERO_OFFSET } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { readBatchHeader, verifyCrc } from '@milena/record-batch';
import {
  at,
  batch,
  contents,
  fileBytes,
  fill,
  idempotent,
  newestRecord,
  NOW,
  offsetForTime,
  open,
  readNow,
  SMALL,
  valueOf,
} from '../testing/log-fixture';

describe('appending', () => {
  it('assigns offset and leader epoch to a batch in place and returns its offsets', () => {
    const log = open();
    fill(log, 1, { records: 3 });
    const bytes = batch(2);
    expect(log.appendAsLeader(bytes, 4)).toEqual({
      ok: true,
      value: { firstOffset: 3, lastOffset: 4, appendTimestamp: -1, logStartOffset: 0, isDuplicate: false },
    });
    expect(readBatchHeader(bytes)).toMatchObject({ baseOffset: 3, partitionLeaderEpoch: 4 });
    expect(log.logEndOffset).toBe(5);
    expect(log.latestEpoch).toBe(4);
  });

  it('appends several batches with one write', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    valueOf(log.appendAsLeader(Buffer.concat([batch(2), batch(1)]), 0));
    expect(contents(log)).toEqual(['0..1@0', '2..2@0']);
  });

  it("sets the broker's time on a topic with LogAppendTime", () => {
    const log = open(createMemoryDisk(), { config: { ...SMALL, timestampType: 'LogAppendTime' } });
    const bytes = batch(2, { timestamp: timestampMs(5) });
    expect(valueOf(log.appendAsLeader(bytes, 0)).appendTimestamp).toBe(NOW);
    expect(verifyCrc(bytes)).toBe(true);
    expect(readBatchHeader(bytes).maxTimestamp).toBe(NOW);
  });

  it('stores replicated batches unchanged, including offset gaps from compaction', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    const first = batch(2, { baseOffset: at(0), partitionLeaderEpoch: 3 });
    const second = batch(1, { baseOffset: at(7), partitionLeaderEpoch: 5 });
    valueOf(log.appendAsFollower(Buffer.concat([first, second])));
    expect(fileBytes(disk, '00000000000000000000.log').equals(Buffer.concat([first, second]))).toBe(true);
    expect(contents(log)).toEqual(['0..1@3', '7..7@5']);
    expect(log.endOffsetForEpoch(3)).toEqual({ epoch: 3, endOffset: 7 });
  });

  it('rejects a follower batch that is corrupt or below the log end offset, and writes nothing', () => {
    const log = open();
    fill(log, 2);
    const corrupt = batch(1, { baseOffset: at(4) });
    corrupt[66] = 0xee;
    expect(log.appendAsFollower(corrupt)).toMatchObject({ error: { code: 'CORRUPT_MESSAGE' } });
    expect(log.appendAsFollower(batch(9, { baseOffset: at(2) }))).toMatchObject({
      error: { code: 'OFFSET_OUT_OF_RANGE' },
    });
    expect(log.logEndOffset).toBe(4);
  });

  it('lets an empty replica accept a first batch that starts below its log start offset', () => {
    const log = open();
    log.truncateFullyAndStartAt(at(105));
    valueOf(log.appendAsFollower(batch(10, { baseOffset: at(100) })));
    expect([log.logStartOffset, log.logEndOffset]).toEqual([105, 110]);
    expect(contents(log)).toEqual(['100..109@0']);
  });

  it('rejects a batch larger than a segment', () => {
    const log = open();
    const large = batch(1, { records: [{ value: Buffer.alloc(1000) }] });
    expect(log.appendAsLeader(large, 0)).toMatchObject({ error: { code: 'RECORD_LIST_TOO_LARGE' } });
  });

  it('returns the original offsets for a retried batch, across segments', () => {
    const log = open();
    for (let index = 0; index < 5; index += 1) valueOf(log.appendAsLeader(idempotent(3, index * 3), 0));
    fill(log, 20);
    expect(valueOf(log.appendAsLeader(idempotent(3, 0), 0))).toMatchObject({
      firstOffset: 0,
      lastOffset: 2,
      isDuplicate: true,
    });
    expect(log.appendAsLeader(idempotent(1, 99), 0)).toMatchObject({ error: { code: 'OUT_OF_ORDER_SEQUENCE_NUMBER' } });
    expect(log.logEndOffset).toBe(55);
  });
});

describe('rolling', () => {
  it('rolls before a segment exceeds its size, trims the indexes and writes a producer snapshot', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 14, { records: 2 });
    const size = batch(2).length;
    const perSegment = Math.floor(1000 / size);
    const second = `${String(perSegment * 2).padStart(20, '0')}`;
    await log.flush();
    expect(fileBytes(disk, '00000000000000000000.log').length).toBe(perSegment * size);
    expect(fileBytes(disk, '00000000000000000000.index').length % 8).toBe(0);
    expect(fileBytes(disk, '00000000000000000000.index').length).toBeLessThan(240);
    expect(disk.list('/data/orders-0')).toContain(`${second}.snapshot`);
  });

  it('rolls by the time between record timestamps, not by the wall clock', () => {
    const log = open(createMemoryDisk(), { config: { ...SMALL, segmentMs: 1000 } });
    const append = (ms: number) => valueOf(log.appendAsLeader(batch(1, { timestamp: timestampMs(NOW + ms) }), 0));
    append(0);
    append(1000);
    expect(log.segmentCount).toBe(1);
    append(1001);
    expect(log.segmentCount).toBe(2);
  });

  it('rolls earlier by a jitter that differs per segment', () => {
    const config = {
      ...SMALL,
      segmentBytes: 1 << 20,
      segmentIndexBytes: 1 << 16,
      segmentMs: 1000,
      segmentJitterMs: 400,
    };
    const log = open(createMemoryDisk(), { config });
    const ages: number[] = [];
    let begun = 0;
    let segments = 1;
    for (let ms = 0; ms < 10_000; ms += 10) {
      valueOf(log.appendAsLeader(batch(1, { timestamp: timestampMs(NOW + ms) }), 0));
      if (log.segmentCount === segments) continue;
      ages.push(ms - begun);
      [begun, segments] = [ms, log.segmentCount];
    }
    expect(Math.min(...ages)).toBeGreaterThanOrEqual(600);
    expect(Math.max(...ages)).toBeLessThanOrEqual(1010);
    expect(new Set(ages).size).toBeGreaterThan(5);
  });

  it('rolls when an index is full', () => {
    const log = open(createMemoryDisk(), { config: { ...SMALL, segmentBytes: 1 << 20, segmentIndexBytes: 24 } });
    fill(log, 20);
    expect(log.segmentCount).toBeGreaterThan(2);
  });

  it('rolls when a relative offset would overflow int32', () => {
    const log = open();
    fill(log, 1);
    valueOf(log.appendAsFollower(batch(1, { baseOffset: at(2 ** 31 + 10) })));
    // The segment at the log end offset is too far below the batch as well, and stays empty.
    expect(log.segmentCount).toBe(3);
    expect(contents(log)).toEqual(['0..1@0', `${2 ** 31 + 10}..${2 ** 31 + 10}@0`]);
  });
});

describe('reading', () => {
  const read = (log: ReturnType<typeof open>, from: number, upTo: number, maxBytes = 1 << 20, minOneBatch = true) =>
    readNow(log, { from: at(from), upTo: at(upTo), maxBytes, minOneBatch });

  it('starts at the batch that contains the offset and never passes the upper bound', () => {
    const log = open();
    fill(log, 5, { records: 2 });
    const inner = valueOf(read(log, 3, 8));
    expect(readBatchHeader(inner.records).baseOffset).toBe(2);
    expect(inner.nextOffset).toBe(8);
    expect(inner.records.length).toBe(3 * batch(2).length);
    expect(valueOf(read(log, 6, 7))).toEqual({ records: Buffer.alloc(0), nextOffset: 6 });
    expect(valueOf(read(log, 10, 10)).records.length).toBe(0);
  });

  it('returns complete batches within the size limit, and an oversized one only with minOneBatch', () => {
    const log = open();
    fill(log, 5);
    const size = batch(2).length;
    expect(valueOf(read(log, 0, 10, 2 * size + 10, false)).records.length).toBe(2 * size);
    expect(valueOf(read(log, 0, 10, 10, false)).records.length).toBe(0);
    expect(valueOf(read(log, 0, 10, 10, true)).records.length).toBe(size);
  });

  it('reads every batch of a log of many segments, from any offset', () => {
    const log = open();
    fill(log, 60, { records: 3 });
    for (let from = 0; from < 180; from += 7) {
      const first = Math.floor(from / 3) * 3;
      expect(contents(log, at(from))[0]).toBe(`${first}..${first + 2}@0`);
    }
    expect(contents(log).length).toBe(60);
  });

  it('rejects offsets outside the log', () => {
    const log = open();
    fill(log, 2);
    valueOf(log.deleteRecordsBefore(at(2)));
    expect(read(log, 1, 4)).toMatchObject({ error: { code: 'OFFSET_OUT_OF_RANGE' } });
    expect(read(log, 5, 5)).toMatchObject({ error: { code: 'OFFSET_OUT_OF_RANGE' } });
  });

  it('reads into the buffer that the caller provides', () => {
    const log = open();
    fill(log, 2);
    const pooled = Buffer.alloc(4096);
    const { records } = valueOf(
      readNow(log, { from: ZERO_OFFSET, upTo: at(4), maxBytes: 4096, minOneBatch: true, allocate: () => pooled }),
    );
    expect(records.buffer).toBe(pooled.buffer);
    expect(records.length).toBe(2 * batch(2).length);
  });

  it('returns an error instead of wrong bytes when a header in an old segment has a flipped bit', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 30);
    disk.flipBits('/data/orders-0/00000000000000000000.log', 16, 0x40);
    const message = expect.stringContaining('the log in /data/orders-0 is corrupt near offset 0: ');
    expect(read(log, 0, 60)).toMatchObject({ error: { code: 'CORRUPT_MESSAGE', message } });
  });
});

describe('lookup by timestamp', () => {
  it('finds the first record at or after the timestamp, in any segment', () => {
    const log = open();
    for (let index = 0; index < 40; index += 1) {
      valueOf(log.appendAsLeader(batch(1, { timestamp: timestampMs(NOW + index * 10) }), index < 20 ? 1 : 2));
    }
    for (const ms of [0, 5, 10, 11, 195, 200, 389, 390]) {
      const expected = Math.ceil(ms / 10);
      expect(valueOf(offsetForTime(log, timestampMs(NOW + ms)))).toEqual({
        offset: expected,
        timestamp: NOW + expected * 10,
        leaderEpoch: expected < 20 ? 1 : 2,
      });
    }
    expect(valueOf(offsetForTime(log, timestampMs(NOW + 391)))).toBeUndefined();
    expect(valueOf(newestRecord(log))).toEqual({ offset: 39, timestamp: NOW + 390, leaderEpoch: 2 });
  });

  it('searches inside a batch and ignores records below the log start offset', () => {
    const log = open();
    const records = [0, 30, 20, 30].map((ms) => ({ value: null, timestamp: timestampMs(NOW + ms) }));
    valueOf(log.appendAsLeader(batch(4, { records }), 0));
    expect(valueOf(offsetForTime(log, timestampMs(NOW + 15)))?.offset).toBe(1);
    expect(valueOf(newestRecord(log))?.offset).toBe(1);
    valueOf(log.deleteRecordsBefore(at(2)));
    expect(valueOf(offsetForTime(log, NOW))?.offset).toBe(2);
  });
});
