import { producerId, timestampMs } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { ALL_EPOCHS_MIRRORED } from '@milena/replication';
import { at, batch, contents, DIR, idempotent, logName, NOW, open, SMALL, valueOf } from '../testing/log-fixture';

const FAR = 2 ** 32;
const MAGIC_AT = 16;

function mirroredLog(config = SMALL) {
  const disk = createMemoryDisk({ clock: { wallMs: () => NOW } });
  const log = open(disk, { config });
  log.markMirrored(ALL_EPOCHS_MIRRORED);
  return { disk, log };
}

function batchesAt(...offsets: readonly number[]): Buffer {
  return Buffer.concat(offsets.map((each) => batch(1, { baseOffset: at(each) })));
}

describe('a mirrored log', () => {
  it('stores and recovers offset gaps that no segment can span', () => {
    const { disk, log } = mirroredLog();
    const offsets = [FAR, FAR + 1, 2 * FAR, 2 * FAR + 7];
    valueOf(log.appendAsFollower(batchesAt(...offsets)));
    const expected = offsets.map((each) => `${each}..${each}@0`);
    expect(contents(log)).toEqual(expected);
    disk.crash('keep');
    expect(contents(open(disk))).toEqual(expected);
  });

  it.each([
    [2 * FAR, FAR + 1],
    [FAR, 41],
    [30, 21],
    [21, 21],
    [20, 15],
    [14, 14],
  ])('ends with a batch or at its start after a truncation to %d', (to, end) => {
    const { log } = mirroredLog();
    valueOf(log.appendAsFollower(batchesAt(10, 20, 40, FAR, 2 * FAR)));
    valueOf(log.deleteRecordsBefore(at(15)));
    log.truncateTo(at(to));
    expect(log.logEndOffset).toBe(end);
  });

  it('is truncated although a segment that the truncation removes is corrupt', () => {
    const { disk, log } = mirroredLog();
    valueOf(log.appendAsFollower(batchesAt(0, 10)));
    log.roll();
    valueOf(log.appendAsFollower(batchesAt(11)));
    disk.flipBits(`${DIR}/${logName(11)}`, MAGIC_AT, 0x40);
    log.truncateTo(at(5));
    expect([log.logEndOffset, contents(log)]).toEqual([1, ['0..0@0']]);
  });

  it.each([20, 21])('is not changed by a truncation to %d if it ends at 20 without a local batch', async (to) => {
    const { log } = mirroredLog();
    await log.tiering.restartAt({ logStartOffset: at(0), offset: at(20), epochs: [], producers: [] });
    expect([log.truncateTo(at(to)), log.logEndOffset]).toEqual([false, 20]);
  });

  it('rolls by the timestamps of the source, however old they are', () => {
    const { log } = mirroredLog({ ...SMALL, segmentMs: 100 });
    for (const [index, timestamp] of [1_000, 1_050, 900, 1_100, 1_101, 1_150].entries())
      valueOf(log.appendAsFollower(batch(1, { baseOffset: at(index), timestamp: timestampMs(timestamp) })));
    expect(log.segmentCount).toBe(2);
  });

  it('regains its local producers if a power failure has undone the promotion in its marker', () => {
    const { disk, log } = mirroredLog();
    valueOf(log.appendAsFollower(idempotent(1, 0, 0, 1)));
    log.markMirrored(5);
    valueOf(log.appendAsLeader(idempotent(1, 0, 0, 2), 5));
    disk.crash('keep');
    disk.rename(`${DIR}/mirrored-5`, `${DIR}/mirrored-${ALL_EPOCHS_MIRRORED}`);
    const recovered = open(disk);
    recovered.markMirrored(5);
    expect([...recovered.producers()].map((each) => each.producerId)).toEqual([2]);
  });

  it('does not hold the last stable offset back for a transaction whose records are all deleted', async () => {
    const { disk, log } = mirroredLog();
    const write = (id: number, baseOffset: number, baseSequence: number) => {
      const producer = { producerId: producerId(id), producerEpoch: 0, baseSequence, isTransactional: true };
      valueOf(log.appendAsFollower(batch(1, { ...producer, baseOffset: at(baseOffset) })));
    };
    write(1, 0, 0);
    write(1, 1, 1);
    valueOf(log.appendAsFollower(batchesAt(2)));
    write(2, 3, 0);
    valueOf(log.deleteRecordsBefore(at(1)));
    expect(log.lastStableOffset(at(4))).toBe(1);
    valueOf(log.deleteRecordsBefore(at(2)));
    expect(log.lastStableOffset(at(4))).toBe(3);
    await log.close();
    // A crash can take the log start offset back, and the transaction then has a record again.
    const reopened = open(disk, { cleanShutdown: true, recoveryPoint: at(4), logStartOffset: at(1) });
    expect(reopened.lastStableOffset(at(4))).toBe(1);
  });

  it('keeps a local producer out of an open, mirrored transaction with its id, also after a restart', async () => {
    const { disk, log } = mirroredLog();
    const producer = { producerId: producerId(1), producerEpoch: 0, baseSequence: 0, isTransactional: true };
    valueOf(log.appendAsFollower(batch(1, producer)));
    log.markMirrored(5);
    await log.close();
    const reopened = open(disk, { cleanShutdown: true, recoveryPoint: at(1) });
    expect(reopened.mirroredTransactions()).toMatchObject([{ producerId: 1, currentTxnFirstOffset: 0 }]);
    expect(reopened.appendAsLeader(batch(1, producer), 5)).toMatchObject({ error: { code: 'KAFKA_STORAGE_ERROR' } });
  });
});
