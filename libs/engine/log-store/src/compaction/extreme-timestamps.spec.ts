import { createMemoryDisk } from '@milena/platform/testing';
import { replaceRecords, stampTimestamps } from '@milena/record-batch';
import { compact, later, recordsOf, TableWriter } from '../testing/keyed-log';
import { batch, NOW, open, valueOf } from '../testing/log-fixture';

const NANOSECONDS = 1_767_225_600_000_000_001n;
const BASE_TIMESTAMP_AT = 27;

describe('compaction', () => {
  it('retains tombstones when delete.retention.ms is Long.MAX_VALUE', async () => {
    const log = open();
    const writer = new TableWriter();
    await writer.append(log, { rows: [['gone', null]] });
    for (const now of [NOW, later(10 ** 12)]) {
      const segments = log.segmentCount;
      while (log.segmentCount <= segments) await writer.append(log, { rows: [['other', 'v']] });
      await compact(log, { now, deleteRetentionMs: Number.MAX_SAFE_INTEGER });
      expect((await recordsOf(log))[0]).toMatchObject({ offset: 0, value: null, timestamp: NOW });
    }
  });

  it("recovers and compacts a LogAppendTime batch in which Kafka left the producer's nanoseconds", async () => {
    // Length 15, attributes, a timestamp delta of nine bytes, offset delta 0, key `k`, no value, no headers.
    const record = Buffer.from([30, 0, ...Array<number>(8).fill(0xff), 0x7f, 0, 2, 0x6b, 1, 0]);
    const stored = replaceRecords(batch(1), 'none', record);
    stored.writeBigInt64BE(NANOSECONDS, BASE_TIMESTAMP_AT);
    stampTimestamps(stored, 'LogAppendTime', NOW);
    const disk = createMemoryDisk();
    valueOf(open(disk).appendAsFollower(stored));
    disk.crash('keep');
    const log = open(disk);
    const writer = new TableWriter();
    while (log.segmentCount < 2) await writer.append(log, { rows: [['other', 'v']] });
    expect((await recordsOf(log))[0]).toMatchObject({ offset: 0, value: null, timestamp: NOW });
    await compact(log);
    expect((await recordsOf(log))[0]).toMatchObject({ offset: 0, value: null, timestamp: NOW });
  });
});
