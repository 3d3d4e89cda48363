import { offset } from '@milena/model';
import { continuedSegments } from './continued-segments';
import type { BackupSegment, CompactedBackup } from './partition-backup';

const DAY_MS = 86_400_000;
const LIMITS = { nowMs: DAY_MS, retentionMs: DAY_MS, segmentBytes: 1_000 };

/** A backup with one segment of ten offsets for each size. */
function backupOf(...sizes: readonly number[]): CompactedBackup {
  const segments = sizes.map((batchBytes, index): BackupSegment => {
    return {
      name: `${index}`,
      baseOffset: offset(10 * index),
      endOffset: offset(10 * index + 10),
      batchBytes,
      objectBytes: 0,
    };
  });
  const range = { startOffset: offset(0), endOffset: offset(10 * sizes.length) };
  return {
    kind: 'compacted',
    topicId: 't',
    partition: 0,
    ...range,
    lastEpoch: 3,
    fullUploadMs: 0,
    compactedOffset: offset(5),
    segments,
  };
}

function retained(backup: CompactedBackup, log: Record<string, number> = {}, limits = {}): string {
  const { start = 0, end = backup.endOffset + 1, purged = 0, compacted = 5, bytes = 10_000, epoch = 3 } = log;
  const offsets = { logStartOffset: offset(start), logEndOffset: offset(end), purgeOffset: offset(purged) };
  const facts = { ...offsets, firstDirtyOffset: offset(compacted), sizeInBytes: bytes, epochAt: () => epoch };
  return continuedSegments(backup, facts, { ...LIMITS, ...limits })
    .map(({ name }) => name)
    .join();
}

describe('continuedSegments', () => {
  const backup = backupOf(900, 100);

  it.each([
    ['has grown', {}, '0,1'],
    ['has purged only what the backup has', { purged: 20 }, '0,1'],
    ['has purged a tombstone after the backup', { purged: 21 }, ''],
    ['has lost records', { end: 19 }, ''],
    ['has other records at the end of the backup', { epoch: 4 }, ''],
    ['starts inside the first segment', { start: 9 }, '0,1'],
    ['starts after the first segment', { start: 10 }, '1'],
    ['starts after the backup', { start: 20 }, ''],
    ['has half its size', { bytes: 500 }, '0,1'],
    ['has less than half its size', { bytes: 499 }, ''],
  ])('for a log that %s', (_what, log, names) => expect(retained(backup, log)).toBe(names));

  it('uploads everything if the log starts before the backup', () => {
    expect(retained({ ...backup, startOffset: offset(1) })).toBe('');
  });

  it('uploads everything after seven retention times, but only if the log was compacted since', () => {
    const after = (days: number, compacted: number) => retained(backup, { compacted }, { nowMs: days * DAY_MS });
    expect({ early: after(7, 6), uncompacted: after(8, 5), due: after(8, 6) }).toEqual({
      early: '0,1',
      uncompacted: '0,1',
      due: '',
    });
  });

  it('merges small segments at the end, unless the log is idle, has purged there, or the result is too large', () => {
    const small = backupOf(900, 40, 10, 10);
    expect({
      merged: retained(small),
      idle: retained(small, { end: 40 }),
      purged: retained(small, { purged: 11 }),
      large: retained(small, {}, { segmentBytes: 19 }),
    }).toEqual({ merged: '0', idle: '0,1,2,3', purged: '0,1', large: '0,1,2,3' });
  });

  it('keeps the number of segments and the uploaded bytes logarithmic', () => {
    let sizes: readonly number[] = [];
    let uploaded = 0;
    for (let total = 1; total <= 1_000; total += 1) {
      const count =
        sizes.length === 0
          ? 0
          : retained(backupOf(...sizes))
              .split(',')
              .filter(Boolean).length;
      const added = total - sizes.slice(0, count).reduce((sum, size) => sum + size, 0);
      sizes = [...sizes.slice(0, count), added];
      uploaded += added;
      expect(sizes.length).toBeLessThanOrEqual(11);
    }
    expect(uploaded).toBeLessThan(15 * 1_000);
  });
});
