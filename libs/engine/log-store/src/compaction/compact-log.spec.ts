import { type Offset } from '@milena/model';
import { createMemoryDisk, createSeededRandom, type CrashMode, type MemoryDisk } from '@milena/platform/testing';
import fc from 'fast-check';
import { compact, later, recordsOf, TableWriter, type Rows } from '../testing/keyed-log';
import { open, SMALL } from '../testing/log-fixture';
import type { PartitionLog } from '../log/partition-log';

const MINUTE = 60_000;

/** One step of a generated history: an append, a new leader epoch, or a compaction after a delay. */
type Step = Rows | 'epoch' | { readonly compactAfterMs: number; readonly mapBytes: number };

const value: fc.Arbitrary<string | null> = fc.option(fc.string({ maxLength: 120 }), { freq: 3 });

const rows: fc.Arbitrary<Rows> = fc.record({
  rows: fc.array(fc.tuple(fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f'), value), { minLength: 1, maxLength: 4 }),
  producer: fc.option(fc.integer({ min: 1, max: 3 }), { nil: undefined }),
  isCompressed: fc.boolean(),
});

const steps: fc.Arbitrary<readonly Step[]> = fc.array(
  fc.oneof(
    { weight: 8, arbitrary: rows },
    { weight: 1, arbitrary: fc.constant('epoch' as const) },
    {
      weight: 1,
      arbitrary: fc.record({
        compactAfterMs: fc.constantFrom(0, 500, 2000),
        mapBytes: fc.constantFrom(60, 100, 1 << 16),
      }),
    },
  ),
  { maxLength: 60 },
);

/** Asserts everything that compaction must preserve. */
async function expectTable(log: PartitionLog, writer: TableWriter, isExpired: boolean): Promise<void> {
  const found = await recordsOf(log);
  const table = writer.table();
  let previous = -1;
  const seen = new Map<string, string | null>();
  for (const { offset, key, value } of found) {
    expect(offset).toBeGreaterThan(previous);
    previous = offset;
    const row = [String(key), value === null ? null : String(value)] as const;
    expect(row).toEqual(writer.written.get(offset));
    seen.set(...row);
  }
  for (const [key, value] of table) {
    if (value === null && isExpired) expect(seen.get(key) ?? null).toBe(null);
    else expect(seen.get(key)).toBe(value);
  }
}

interface Facts {
  readonly end: Offset;
  readonly epochEnds: readonly unknown[];
  readonly producers: readonly unknown[];
}

function factsOf(log: PartitionLog): Facts {
  const epochEnds = Array.from({ length: log.latestEpoch + 2 }, (_, epoch) => log.endOffsetForEpoch(epoch));
  const producers = [...log.producers()].map(({ producerId, epoch, batches }) => {
    return { producerId, epoch, last: batches.at(-1)?.lastSequence };
  });
  return { end: log.logEndOffset, epochEnds, producers: producers.sort((a, b) => a.producerId - b.producerId) };
}

describe('compaction of a random history', () => {
  it('preserves the latest value and offset of every key, and all other state derived from the log', async () => {
    await fc.assert(
      fc.asyncProperty(steps, fc.constantFrom<CrashMode>('keep', 'lose-unsynced'), async (history, mode) => {
        const disk = createMemoryDisk();
        let log = open(disk);
        const writer = new TableWriter();
        let epoch = 0;
        let ms = 0;
        for (const step of history) {
          if (step === 'epoch') epoch += 1;
          else if ('rows' in step) await writer.append(log, step, epoch);
          else {
            ms += step.compactAfterMs;
            const before = factsOf(log);
            expect((await compact(log, { now: later(ms), offsetMapBytesMax: step.mapBytes })).isComplete).toBe(true);
            expect(factsOf(log)).toEqual(before);
            await expectTable(log, writer, ms > 1000);
          }
        }
        await log.flush();
        const before = factsOf(log);
        disk.crash(mode);
        // Force a full recovery that rebuilds all state from the batches.
        disk.removeFile(`${log.dir}/leader-epoch-checkpoint`);
        for (const name of disk.list(log.dir)) if (name.endsWith('.snapshot')) disk.removeFile(`${log.dir}/${name}`);
        log = open(disk);
        expect(log.recovery.truncatedBytes).toBe(0);
        expect(factsOf(log)).toEqual(before);
        await expectTable(log, writer, ms > 1000);
        await log.abandon();
      }),
      { numRuns: 150 },
    );
  });
});

/** Writes new values of two keys, which fill a segment or two. */
async function update(log: PartitionLog, writer: TableWriter, rounds: number): Promise<void> {
  for (let round = 0; round < rounds; round += 1) {
    const value = String(round).repeat(40);
    await writer.append(log, {
      rows: [
        ['a', value],
        ['b', value],
      ],
      producer: 1,
    });
  }
  await log.flush();
}

/** Creates a log with three keys, one of them deleted, in many small segments. */
async function table(disk: MemoryDisk): Promise<{ log: PartitionLog; writer: TableWriter }> {
  const log = open(disk, { config: { ...SMALL, segmentBytes: 600 } });
  const writer = new TableWriter();
  await writer.append(log, { rows: [['c', 'deleted soon']] });
  await update(log, writer, 6);
  await writer.append(log, { rows: [['c', null]] });
  await update(log, writer, 6);
  return { log, writer };
}

describe('compaction interrupted by a crash', () => {
  const modes: readonly CrashMode[] = ['keep', 'lose-unsynced', 'prefix', 'tear'];

  it.each(modes)('loses no record and resurrects no deleted key, at any step: %s', async (mode) => {
    let crashes = 0;
    for (let step = 1; ; step += 1) {
      let left = Infinity;
      let crashed: () => void = () => undefined;
      const isCrashed = new Promise<'crashed'>((resolve) => (crashed = () => resolve('crashed')));
      const disk = createMemoryDisk({
        random: createSeededRandom(step),
        onChange: () => {
          left -= 1;
          if (left !== 0) return;
          disk.crash(mode);
          crashed();
        },
      });
      const { log, writer } = await table(disk);
      await compact(log);
      await update(log, writer, 8);
      const end = log.logEndOffset;
      left = step;
      // The second compaction removes the tombstone, whose delete horizon the first one set.
      const outcome = await Promise.race([compact(log, { now: later(MINUTE) }).catch(() => 'crashed'), isCrashed]);
      const isDone = left > 0;
      left = Infinity;
      if (!isDone) {
        expect(outcome).toBe('crashed');
        crashes += 1;
        // Recover both with and without a checkpointed recovery point.
        const again = open(disk, step % 2 === 0 ? { recoveryPoint: end } : {});
        expect(again.logEndOffset).toBe(end);
        expect(again.recovery.lostDurableData).toBe(false);
        await expectTable(again, writer, true);
        await update(again, writer, 3);
        await compact(again, { now: later(2 * MINUTE) });
        await expectTable(again, writer, true);
        expect((await recordsOf(again)).some(({ key }) => String(key) === 'c')).toBe(false);
        await again.abandon();
      }
      if (isDone) break;
    }
    expect(crashes).toBeGreaterThan(10);
  });
});

describe('tombstones', () => {
  it('are retained for delete.retention.ms after their first compaction', async () => {
    const { log, writer } = await table(createMemoryDisk());
    const deletions = async (ms: number): Promise<number> => {
      await update(log, writer, 4);
      await compact(log, { now: later(ms) });
      return (await recordsOf(log)).filter(({ value }) => value === null).length;
    };
    // The tombstones are an hour old at their first compaction.
    expect(await deletions(60 * MINUTE)).toBe(1);
    expect(await deletions(60 * MINUTE + 999)).toBe(1);
    expect(await deletions(60 * MINUTE + 1000)).toBe(0);
  });

  // The delete horizon adds three bytes to each retained record, which for one of these counts is what the deleted one had.
  it.each([0, 1, 2, 3, 4])(
    'delete their key even if the segment keeps its size, with %i other keys',
    async (others) => {
      const log = open();
      const writer = new TableWriter();
      const day = 24 * 60 * MINUTE;
      const otherRows = Array.from({ length: others }, (_, index) => [`${index}`, '1'] as const);
      await writer.append(log, { rows: [['a', '1'], ['a', null], ...otherRows] });
      for (const days of [0, 1, 2, 3]) {
        log.roll();
        await compact(log, { now: later(days * day), deleteRetentionMs: day });
        await writer.append(log, { rows: [['z', '1']] });
      }
      expect((await recordsOf(log)).filter(({ key }) => String(key) === 'a')).toEqual([]);
    },
  );
});
