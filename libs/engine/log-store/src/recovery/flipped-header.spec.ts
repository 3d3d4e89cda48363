import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import type { PartitionLog } from '../log/partition-log';
import { at, batch, DIR, logName, loseTail, open, valueOf } from '../testing/log-fixture';
import type { PartitionLogOptions } from '../base/log-options';

const BATCH_BYTES = batch(2).length;
/** The base offsets of six batches of two records. The second segment begins with the fourth batch. */
const LAYOUTS = { 'without gaps': [0, 2, 4, 6, 8, 10], compacted: [0, 5, 9, 11, 19, 35] };
const FIELDS = { 'base offset': { end: 8, bits: 64 }, 'leader epoch': { end: 16, bits: 32 } };
type Field = (typeof FIELDS)[keyof typeof FIELDS];

const reopen = (disk: MemoryDisk, options: Partial<PartitionLogOptions> = {}) =>
  open(disk, { isCheckpointed: true, ...options });

function written(bases: readonly number[], epochs: readonly number[]) {
  const disk = createMemoryDisk();
  const log = reopen(disk);
  for (const [index, base] of bases.entries()) {
    if (index === 3) log.roll();
    valueOf(log.appendAsFollower(batch(2, { baseOffset: at(base), partitionLeaderEpoch: epochs[index]! })));
  }
  return { disk, log };
}

function flip(disk: MemoryDisk, segment: number, index: number, { end }: Field, bit: number): void {
  disk.flipBits(`${DIR}/${logName(segment)}`, (index % 3) * BATCH_BYTES + end - 1 - (bit >> 3), 1 << (bit % 8));
}

/** What an election learns of a log: the epoch of each of the batches at `bases` that is below its end. */
const claimed = (log: PartitionLog, bases: readonly number[]) =>
  bases.filter((base) => base < log.confirmedEndOffset).map((base) => log.epochAt(at(base)));

describe.each(Object.entries(LAYOUTS))('a log %s', (_layout, bases) => {
  describe.each([[[4, 4, 4, 4, 4, 4]], [[2, 2, 3, 3, 7, 7]], [[0, 1, 4, 4, 4, 5]]])('with the epochs %j', (epochs) => {
    describe.each(['crash', 'clean shutdown'])('claims only what it was written with, after a %s', (stop) => {
      it.each(Object.entries(FIELDS))('and a flip of any bit of any %s', async (name, field) => {
        for (const index of bases.keys()) {
          for (let bit = 0; bit < field.bits; bit += 1) {
            const { disk, log: original } = written(bases, epochs);
            const { logEndOffset } = original;
            if (stop === 'crash') disk.crash('keep');
            else await original.close();
            flip(disk, index < 3 ? 0 : bases[2]! + 2, index, field, bit);
            const log = reopen(disk, stop === 'crash' ? {} : { cleanShutdown: true, recoveryPoint: logEndOffset });
            const found = claimed(log, bases);
            const endMax = found.length === 0 ? 0 : bases[found.length - 1]! + 2;
            // A base offset that was lowered within a gap makes the log look shorter than it is.
            const isInflated = log.confirmedEndOffset > (found.length < index + 1 ? bases[index]! : endMax);
            const lengthMin = name === 'leader epoch' && index < 5 ? bases.length : index;
            expect([index, bit, found, isInflated, found.length >= lengthMin]).toEqual([
              ...[index, bit, epochs.slice(0, found.length)],
              ...[false, true],
            ]);
            if (name === 'leader epoch') expect(log.logEndOffset).toBe(logEndOffset);
          }
        }
      });
    });
  });
});

describe('a raised base offset of the last batch', () => {
  const bases = LAYOUTS['without gaps'];
  const epochs = bases.map(() => 0);

  it('is not confirmed by a recovery point from before a truncation', async () => {
    const { disk, log } = written(bases, epochs);
    await log.flush();
    log.truncateTo(at(4));
    disk.crash('keep');
    flip(disk, 0, 1, FIELDS['base offset'], 2);
    expect(reopen(disk, { recoveryPoint: at(12) }).logEndOffset).toBe(2);
  });

  it('is not confirmed by the next segment if a power failure has lost the batches between them', () => {
    const { disk } = written(bases, epochs);
    disk.crash('keep');
    loseTail(disk, 0);
    flip(disk, 0, 0, FIELDS['base offset'], 1);
    expect(reopen(disk).logEndOffset).toBe(0);
  });
});

describe('a flipped leader epoch of the last batch', () => {
  it('is in doubt after a crash, also if the log has no other batch', () => {
    const { disk } = written([0], [4]);
    disk.crash('keep');
    flip(disk, 0, 0, FIELDS['leader epoch'], 0);
    expect(reopen(disk)).toMatchObject({ confirmedEndOffset: 0, logEndOffset: 2 });
  });

  it('is not in doubt if the checkpoint of a clean shutdown agrees with the marker', async () => {
    const { disk, log } = written([0, 2], [4, 4]);
    await log.close();
    flip(disk, 0, 1, FIELDS['leader epoch'], 0);
    expect(claimed(reopen(disk, { cleanShutdown: true, recoveryPoint: at(4) }), [0, 2])).toEqual([4, 4]);
  });
});

describe('an epoch that the marker lacks after a power failure', () => {
  function withoutEpoch(epoch: number, { batches }: { batches: number }): MemoryDisk {
    const { disk } = written([0, 2, 4].slice(0, 1 + batches), [0, epoch, epoch]);
    disk.crash('keep');
    disk.rename(`${DIR}/epochs-0@0-${epoch}@2.must-not-be.deleted`, `${DIR}/epochs-0@0.must-not-be.deleted`);
    return disk;
  }

  it('is confirmed by a second batch', () => {
    expect(claimed(reopen(withoutEpoch(1, { batches: 2 })), [0, 2, 4])).toEqual([0, 1, 1]);
  });

  it('needs no second batch if one flipped bit cannot explain it', () => {
    expect(claimed(reopen(withoutEpoch(3, { batches: 1 })), [0, 2])).toEqual([0, 3]);
  });

  it('stays the epoch of its only batch, which is in doubt until the log changes', async () => {
    const disk = withoutEpoch(1, { batches: 1 });
    await reopen(disk).close();
    const log = reopen(disk, { cleanShutdown: true, recoveryPoint: at(4) });
    expect([log.confirmedEndOffset, log.logEndOffset, log.latestEpoch]).toEqual([2, 4, 1]);
    valueOf(log.appendAsLeader(batch(2), 2));
    expect(claimed(log, [0, 2, 4])).toEqual([0, 1, 2]);
  });
});
