import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import type { PartitionLog } from '../log/partition-log';
import { at, batch, DIR, fill, logName, NOW, open, valueOf } from '../testing/log-fixture';
import { writeFile } from '../checkpoints/small-file';

/** The leader epochs of batches of two records. Each row is a segment. */
const SEGMENTS = [
  [1, 1, 2],
  [2, 4, 4],
  [4, 4, 7],
];
const EPOCHS = SEGMENTS.flat().flatMap((epoch) => [epoch, epoch]);
const OFFSETS = [...EPOCHS.keys()];
const END = at(EPOCHS.length);
const CHECKPOINT = `${DIR}/leader-epoch-checkpoint`;
const STOPPED = { cleanShutdown: true, recoveryPoint: END, isCheckpointed: true };

/** Deletes the records below `deleted` as soon as they exist, so that the epoch marker lacks their epochs too. */
function written(disk: MemoryDisk, deleted = 0): PartitionLog {
  const log = open(disk, { isCheckpointed: true });
  for (const [index, epochs] of SEGMENTS.entries()) {
    if (index > 0) log.roll();
    for (const epoch of epochs) {
      fill(log, 1, { epoch });
      if (deleted <= log.logEndOffset) valueOf(log.deleteRecordsBefore(at(deleted)));
    }
  }
  return log;
}

/** A stopped log whose checkpoint has only its last epoch, as Kafka writes it after the file was deleted. */
async function withLastEpochOnly(): Promise<MemoryDisk> {
  const disk = createMemoryDisk();
  await written(disk).close();
  for (const name of disk.list(DIR)) if (name.startsWith('epochs-')) disk.removeFile(`${DIR}/${name}`);
  writeFile(disk, CHECKPOINT, Buffer.from('0\n1\n7 16\n'));
  return disk;
}

const epochsOf = (log: PartitionLog): readonly number[] =>
  OFFSETS.slice(log.logStartOffset).map((each) => log.epochAt(at(each)));

describe('a log has the leader epoch of every record', () => {
  it.each([
    ['a clean shutdown', STOPPED],
    ['a crash', { recoveryPoint: END }],
    ['a crash with unflushed segments', { recoveryPoint: at(6) }],
  ])('after %s, whichever earlier log start offset was checkpointed', async (_name, options) => {
    for (let deleted = 1; deleted <= END; deleted += 1) {
      for (const checkpointed of new Set([0, deleted - 1])) {
        const disk = createMemoryDisk();
        await written(disk, deleted).close();
        // A checkpoint of the recovery point removes this marker, with which every segment would be scanned.
        for (const name of disk.list(DIR)) if (name.endsWith('.unsynced')) disk.removeFile(`${DIR}/${name}`);
        const log = open(disk, { ...options, logStartOffset: at(checkpointed) });
        expect([deleted, checkpointed, epochsOf(log)]).toEqual([
          deleted,
          checkpointed,
          EPOCHS.slice(log.logStartOffset),
        ]);
        expect(log.endOffsetForEpoch(0).endOffset).toBe(log.logStartOffset);
      }
    }
  });

  it('after tiering has lowered its log start offset', () => {
    const epochs = [...new Set(EPOCHS)].map((epoch) => ({ epoch, startOffset: at(EPOCHS.indexOf(epoch)) }));
    const remote = { version: 2, sizeBytes: 1, segmentCount: 1, maxTimestamp: NOW, manifest: 'm' };
    for (let deleted = 1; deleted <= END; deleted += 1) {
      const log = written(createMemoryDisk(), deleted);
      log.tiering.enable({ ...remote, startOffset: at(0), endOffset: END, lastEpoch: 7 });
      if (log.tiering.lacksEpochs) log.tiering.restoreEpochs(epochs);
      expect([deleted, epochsOf(log), log.tiering.lacksEpochs]).toEqual([deleted, EPOCHS, false]);
    }
  });

  it('if its checkpoint begins in a later segment, and stores them with the next flush', async () => {
    const disk = await withLastEpochOnly();
    const log = open(disk, STOPPED);
    expect(epochsOf(log)).toEqual(EPOCHS);
    await log.close();
    disk.flipBits(`${DIR}/${logName(0)}`, 8, 0x40);
    expect(epochsOf(open(disk, STOPPED))).toEqual(EPOCHS);
  });

  it('even if the epoch of a batch has a flipped bit', async () => {
    const disk = await withLastEpochOnly();
    disk.flipBits(`${DIR}/${logName(12)}`, batch(2).length + 15, 0x40);
    expect(epochsOf(open(disk, STOPPED))).toEqual(EPOCHS);
  });

  it('after the last segment that is missing, whose epochs stay unknown', async () => {
    const disk = await withLastEpochOnly();
    disk.removeFile(`${DIR}/${logName(6)}`);
    expect(epochsOf(open(disk, STOPPED))).toEqual(EPOCHS.map((epoch, each) => (each < 12 ? -1 : epoch)));
  });
});
