import { materializeBytes } from '@milena/bytes';
import fc from 'fast-check';
import { at, batch, fill, locate, open, readNow, valueOf } from '../testing/log-fixture';
import type { PartitionLog } from '../log/partition-log';

const complete = { maxBytes: 10_000, minOneBatch: true };

function filled(): PartitionLog {
  const log = open();
  for (let index = 0; index < 60; index += 1) valueOf(log.appendAsLeader(batch(1 + (index % 7)), 0));
  return log;
}

describe('records that are read lazily', () => {
  it('equal the result of an immediate read, for any range', () => {
    const log = filled();
    const anyOffset = fc.integer({ min: 0, max: log.logEndOffset }).map(at);
    fc.assert(
      fc.property(
        anyOffset,
        anyOffset,
        fc.integer({ max: 2000, min: 0 }),
        fc.boolean(),
        (from, upTo, maxBytes, one) => {
          const read = { from, upTo, maxBytes, minOneBatch: one };
          const { records, nextOffset: end } = valueOf(locate(log, read, 0));
          const expected = valueOf(readNow(log, read));
          expect(materializeBytes(records).equals(expected.records)).toBe(true);
          expect(end).toBeGreaterThanOrEqual(expected.nextOffset);
        },
      ),
      { seed: 22, numRuns: 500 },
    );
  });

  it('are read immediately when they are small', () => {
    const log = filled();
    const read = { from: at(0), upTo: log.logEndOffset, ...complete };
    expect([0, 1000].map((readNowMax) => Buffer.isBuffer(valueOf(locate(log, read, readNowMax)).records))).toEqual([
      false,
      true,
    ]);
  });

  it('remain readable while the log grows and rolls', () => {
    const log = filled();
    const read = { from: log.logStartOffset, upTo: log.logEndOffset, ...complete };
    const located = valueOf(locate(log, read, 0)).records;
    const expected = valueOf(readNow(log, read)).records;
    fill(log, 100);
    expect(materializeBytes(located).equals(expected)).toBe(true);
  });

  it.each([
    ['truncated', (log: PartitionLog) => void log.truncateTo(at(2))],
    ['deleted', (log: PartitionLog) => void log.deleteRecordsBefore(log.logEndOffset)],
    ['replaced', (log: PartitionLog) => log.truncateFullyAndStartAt(at(0))],
  ])('never return other records after the log was %s', (_, change) => {
    const log = filled();
    const { records: located } = valueOf(locate(log, { from: at(0), upTo: log.logEndOffset, ...complete }, 0));
    change(log);
    fill(log, 60);
    expect(() => materializeBytes(located)).toThrow('ESTALE');
  });
});
