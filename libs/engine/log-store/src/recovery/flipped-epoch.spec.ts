import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import { batchesOf } from '@milena/record-batch';
import { writeFile } from '../checkpoints/small-file';
import type { PartitionLog } from '../log/partition-log';
import { at, batch, contents, DIR, fill, logName, open, valueOf, readAsync } from '../testing/log-fixture';

const BATCH_BYTES = batch(2).length;
/** The leader epochs of six batches of two records. The second segment begins with the fourth batch. */
const EPOCHS = [2, 2, 2, 5, 5, 5];
const pause = (): Promise<boolean> => Promise.resolve(true);
const quarantined = (disk: MemoryDisk) => disk.list(DIR).filter((name) => name.endsWith('.quarantined'));

async function written(epochs = EPOCHS): Promise<MemoryDisk> {
  const disk = createMemoryDisk();
  const log = open(disk);
  for (const [index, epoch] of epochs.entries()) {
    if (index === 3) log.roll();
    fill(log, 1, { epoch });
  }
  await log.close();
  return disk;
}

function flipEpoch(disk: MemoryDisk, { index, bit }: { index: number; bit: number }): void {
  const position = (index % 3) * BATCH_BYTES + 15 - (bit >> 3);
  disk.flipBits(`${DIR}/${logName(index < 3 ? 0 : 6)}`, position, 1 << (bit % 8));
}

async function servedEpochs(log: PartitionLog): Promise<readonly number[]> {
  const epochs: number[] = [];
  for (let from = at(0); from < log.logEndOffset;) {
    const read = valueOf(await readAsync(log, { from, upTo: log.logEndOffset, maxBytes: 1000, minOneBatch: true }));
    for (const { header } of batchesOf(read.records)) epochs.push(header.partitionLeaderEpoch);
    from = read.nextOffset;
  }
  return epochs;
}

async function scrub(log: PartitionLog): Promise<void> {
  for (const base of log.integrity.segmentOffsets()) {
    valueOf(await log.integrity.scan(base, pause));
    valueOf(await log.integrity.repair(base, { sources: [], isCompacted: false, highWatermark: at(12), pause }));
  }
}

describe('a flipped bit in a leader epoch', () => {
  it.each([
    ['a crash', {}, undefined],
    ['a crash above a recovery point', { recoveryPoint: at(6) }, undefined],
    ['the loss of the leader epoch checkpoint', { cleanShutdown: true }, 'leader-epoch-checkpoint'],
    ['the loss of an index', { cleanShutdown: true }, logName(6).replace('log', 'timeindex')],
  ])('costs no record after %s, and is repaired', async (_name, options, lostFile) => {
    for (const index of EPOCHS.keys()) {
      for (const bit of [0, 1, 2, 3, 8, 30, 31]) {
        const disk = await written();
        flipEpoch(disk, { index, bit });
        if (lostFile !== undefined) disk.removeFile(`${DIR}/${lostFile}`);
        const log = open(disk, { ...options, isCheckpointed: true });
        log.assignEpochStartOffset(6, log.logEndOffset);
        const served = await servedEpochs(log);
        expect([index, bit, served.length]).toEqual([index, bit, EPOCHS.length]);
        // At the start of the log or of an epoch, the batches do not show which epoch is the right one.
        if (index === 2) expect(served.toSpliced(2, 1)).toEqual(EPOCHS.toSpliced(2, 1));
        expect([index, bit, Math.max(...served) <= 6]).toEqual([index, bit, true]);
        await scrub(log);
        expect([index, bit, log.integrity.corruptRanges()]).toEqual([index, bit, []]);
        expect(await servedEpochs(log)).toEqual(served);
      }
    }
  });

  it.each([0, 1, 8, 31])('is replaced by the epoch of its neighbours (bit %i)', async (bit) => {
    const epochs = [3, 3, 3, 3, 3, 3];
    for (const index of [2, 3, 4]) {
      const disk = await written(epochs);
      flipEpoch(disk, { index, bit });
      const log = open(disk);
      expect(await servedEpochs(log)).toEqual(epochs);
      await scrub(log);
      expect(contents(log)).toEqual(contents(open(await written(epochs))));
    }
  });

  it('of the checkpoint changes no batch', async () => {
    const disk = await written();
    writeFile(disk, `${DIR}/leader-epoch-checkpoint`, Buffer.from('0\n2\n3 0\n5 6\n'));
    const log = open(disk, { cleanShutdown: true });
    await scrub(log);
    expect([await servedEpochs(log), quarantined(disk)]).toEqual([EPOCHS, []]);
  });
});
