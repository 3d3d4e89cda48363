import { createMemoryDisk, createSeededRandom, type MemoryDisk } from '@milena/platform/testing';
import fc from 'fast-check';
import { writeFile } from '../checkpoints/small-file';
import type { CopySource } from '../integrity/fetch-copy';
import type { PartitionLog } from '../log/partition-log';
import { compact } from '../testing/keyed-log';
import {
  at,
  batch,
  contents,
  corruptFile,
  DIR,
  fileBytes,
  logName,
  loseTail,
  open,
  valueOf,
  queueFailureOf,
} from '../testing/log-fixture';

const WIDE = 2 ** 31;
const batchAt = (offset: number) => batch(2, { baseOffset: at(offset) });
const append = (log: PartitionLog, ...offsets: number[]) =>
  valueOf(log.appendAsFollower(Buffer.concat(offsets.map(batchAt))));
const markersOf = (disk: MemoryDisk) => disk.list(DIR).filter((name) => name.startsWith('skipped-'));

function appendKey(log: PartitionLog, offset: number, key: string): void {
  const records = [{ key: Buffer.from(key), value: Buffer.from('value') }];
  valueOf(log.appendAsFollower(batch(1, { baseOffset: at(offset), records })));
}

function afterKill(disk: MemoryDisk) {
  disk.crash('keep');
  const log = open(disk, { isCheckpointed: true });
  return { end: log.logEndOffset, truncatedBytes: log.recovery.truncatedBytes };
}

/** Returns a log with a batch at offset 0 that a truncation has left at offset 5, inside a gap. */
function truncatedInGap() {
  const disk = createMemoryDisk();
  const log = open(disk, { isCheckpointed: true });
  append(log, 0, 10);
  log.truncateTo(at(5));
  return { disk, log };
}

it('a killed process loses no batch, whatever offset gaps its appends and truncations have left', () => {
  const gap = fc.oneof(fc.constantFrom(0, 1, 7), fc.integer({ min: WIDE - 4, max: WIDE + 4 }), fc.constant(2 * WIDE));
  const step = fc.oneof(
    fc.record({ gaps: fc.array(gap, { minLength: 1, maxLength: 3 }) }),
    fc.record({ truncateBy: fc.oneof(fc.integer({ min: 1, max: 12 }), fc.integer({ min: WIDE - 4, max: WIDE + 12 })) }),
    fc.constantFrom('roll' as const, 'kill' as const),
  );
  const property = fc.property(fc.array(step, { maxLength: 12 }), fc.boolean(), (steps, isCheckpointed) => {
    const disk = createMemoryDisk();
    let log = open(disk, { isCheckpointed });
    let batchEnds: number[] = [];
    for (const each of [...steps, 'kill' as const]) {
      if (each === 'roll') log.roll();
      else if (each === 'kill') {
        disk.crash('keep');
        log = open(disk, { isCheckpointed });
        expect(log.recovery.truncatedBytes).toBe(0);
        expect(log.logEndOffset).toBeGreaterThanOrEqual(batchEnds.at(-1) ?? 0);
      } else if ('gaps' in each) {
        let end: number = log.logEndOffset;
        const ends = each.gaps.map((skipped) => (end += skipped + 2));
        append(log, ...ends.map((batchEnd) => batchEnd - 2));
        batchEnds.push(...ends);
      } else {
        const to = Math.max(0, log.logEndOffset - each.truncateBy);
        log.truncateTo(at(to));
        batchEnds = batchEnds.filter((end) => end <= to);
      }
    }
  });
  fc.assert(property, { numRuns: 500 });
});

it('a killed process retains a batch that contains the offset 2^31 above the previous log end offset', () => {
  const disk = createMemoryDisk();
  const log = open(disk, { isCheckpointed: true });
  append(log, 0);
  append(log, WIDE + 1);
  expect(afterKill(disk)).toEqual({ end: WIDE + 3, truncatedBytes: 0 });
});

describe('after a truncation inside an offset gap', () => {
  it('a killed process retains the batches that were appended later', () => {
    const { disk, log } = truncatedInGap();
    append(log, 5);
    expect(afterKill(disk)).toEqual({ end: 7, truncatedBytes: 0 });
  });

  it('recovery still ends the log at a lost batch before the gap', () => {
    const { disk, log } = truncatedInGap();
    append(log, 5);
    corruptFile(disk, logName(0), () => Buffer.alloc(0));
    expect(afterKill(disk).end).toBe(0);
  });

  it('a truncation below the new segment deletes the marker', () => {
    const { disk, log } = truncatedInGap();
    append(log, 5);
    log.truncateTo(at(5));
    expect(markersOf(disk)).toEqual(['skipped-2-5']);
    log.truncateTo(at(4));
    expect(markersOf(disk)).toEqual([]);
  });

  it('recovery detects a lost batch in a gap that was filled after a crash during the roll', () => {
    const { disk, log } = truncatedInGap();
    log.roll();
    disk.removeFile(`${DIR}/${logName(5)}`);
    disk.crash('keep');
    const refilled = open(disk, { isCheckpointed: true });
    append(refilled, 3);
    refilled.roll();
    append(refilled, 5);
    loseTail(disk, 0);
    expect(afterKill(disk).end).toBe(2);
  });

  it('an append is not written before its marker', async () => {
    const { disk, log } = truncatedInGap();
    const before = log.logEndOffset;
    disk.fail({ operation: 'open', code: 'ENOSPC', pathIncludes: 'skipped-' });
    append(log, 5);
    expect(await queueFailureOf(log)).toBeUndefined();
    expect(log.writtenOffset).toBe(before);
    expect(disk.exists(`${DIR}/${logName(before)}`)).toBe(false);
  });

  it('a log that has started over below the gap gets no marker', () => {
    const { disk, log } = truncatedInGap();
    log.truncateFullyAndStartAt(at(1));
    append(log, 1, 3);
    log.roll();
    expect(markersOf(disk)).toEqual([]);
  });

  it('the marker is deleted when compaction merges the two segments', async () => {
    const { disk, log } = truncatedInGap();
    appendKey(log, 5, 'a');
    log.roll();
    await compact(log);
    expect(markersOf(disk)).toEqual([]);
  });

  it('the marker is deleted with the segment before the gap', () => {
    const { disk, log } = truncatedInGap();
    append(log, 5);
    expect(markersOf(disk)).toEqual(['skipped-2-5']);
    valueOf(log.deleteRecordsBefore(at(5)));
    expect(markersOf(disk)).toEqual([]);
  });
});

it('a log without gaps has no marker after a truncation and a recovery', () => {
  const disk = createMemoryDisk();
  const log = open(disk);
  append(log, 0, 2, 4);
  log.truncateTo(at(4));
  append(log, 4);
  afterKill(disk);
  expect(disk.list(DIR).filter((name) => /^(gaps|skipped)-/.test(name))).toEqual([]);
});

it('a killed process retains a batch that follows a truncation inside a gap in the same segment', () => {
  const disk = createMemoryDisk();
  const log = open(disk, { isCheckpointed: true });
  append(log, 10);
  log.truncateTo(at(4));
  valueOf(log.appendAsFollower(batch(9, { baseOffset: at(4) })));
  expect(afterKill(disk)).toEqual({ end: 13, truncatedBytes: 0 });
});

it('a gap that one recovery has accepted without its marker is accepted by the next', () => {
  const disk = createMemoryDisk();
  append(open(disk), 1, 3);
  disk.removeFile(`${DIR}/gaps-3`);
  corruptFile(disk, logName(0), (bytes) => bytes.subarray(0, -1));
  expect([afterKill(disk).end, afterKill(disk).end]).toEqual([3, 3]);
});

it.each(['repair', 'discard'])('a killed process retains the segments after a %s has shortened one', async (way) => {
  const disk = createMemoryDisk();
  const log = open(disk, { isCheckpointed: true });
  const compacted = open();
  for (const [offset, key] of ['a', 'b', 'b', 'c'].entries()) {
    if (offset === 2) log.roll();
    for (const replica of [log, compacted]) appendKey(replica, offset, key);
  }
  compacted.roll();
  await compact(compacted);
  disk.flipBits(`${DIR}/${logName(0)}`, fileBytes(disk, logName(0)).length - 2, 1);
  const pause = () => Promise.resolve(true);
  const sources: CopySource[] = [async (from, upTo) => valueOf(await compacted.integrity.readCopy(from, upTo))];
  valueOf(await log.integrity.scan(at(0), pause));
  if (way === 'discard') valueOf(await log.integrity.discardCorrupt(at(0), { sources, validateOnly: false, pause }));
  else valueOf(await log.integrity.repair(at(0), { sources, isCompacted: true, highWatermark: at(4), pause }));
  disk.crash('keep');
  expect(contents(open(disk, { isCheckpointed: true }))).toEqual(['0..0@0', '2..2@0', '3..3@0']);
});

it('a killed process retains the segments after compaction has joined a gap that Kafka left to another', async () => {
  const disk = createMemoryDisk();
  disk.makeDirectory(DIR);
  for (const base of [0, 10]) writeFile(disk, `${DIR}/${logName(base)}`, batchAt(base));
  const log = open(disk, { isCheckpointed: true });
  log.truncateTo(at(10));
  append(log, 17);
  log.truncateTo(at(15));
  appendKey(log, WIDE + 20, 'a');
  log.roll();
  await compact(log);
  expect(afterKill(disk)).toEqual({ end: WIDE + 21, truncatedBytes: 0 });
});

it('a marker that a power failure brings back does not join a truncated segment to newer batches', async () => {
  for (let seed = 0; seed < 100; seed += 1) {
    const disk = createMemoryDisk({ random: createSeededRandom(seed) });
    const first = open(disk, { isCheckpointed: true });
    append(first, 0, 20);
    first.truncateTo(at(9));
    append(first, 9);
    await first.flush();
    await first.abandon();
    const second = open(disk, { isCheckpointed: true });
    second.truncateTo(at(2));
    append(second, 2, 4);
    disk.crash('prefix');
    expect(contents(open(disk, { isCheckpointed: true })).join(' ')).not.toMatch(/2\.\.3.* 9\.\.10/);
  }
});
