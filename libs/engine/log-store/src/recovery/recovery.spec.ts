import { timestampMs } from '@milena/model';
import { createMemoryDisk, createSeededRandom, type MemoryDisk } from '@milena/platform/testing';
import { batchesOf } from '@milena/record-batch';
import fc from 'fast-check';
import type { RecoveryRules } from '../base/recovery-rules';
import {
  at,
  batch,
  contents,
  corruptFile,
  DIR,
  fileBytes,
  fill,
  idempotent,
  logName,
  loseTail,
  NOW,
  offsetForTime,
  open,
  TOPIC_ID,
  valueOf,
} from '../testing/log-fixture';
import type { PartitionLog } from '../log/partition-log';

const FIRST_LOG = logName(0);

/** Returns all log state that a reader can observe. */
function visible(log: PartitionLog): unknown {
  return {
    start: log.logStartOffset,
    end: log.logEndOffset,
    batches: contents(log),
    epochs: [0, 1, 2, 3, 4].map((epoch) => log.endOffsetForEpoch(epoch)),
    times: [0, 50, 100].map((ms) => offsetForTime(log, timestampMs(NOW + ms))),
    producers: [...log.producers()],
  };
}

/** Creates a log with several segments, epochs, timestamps and producers. */
function variedLog(disk: MemoryDisk): PartitionLog {
  const log = open(disk, { topicId: TOPIC_ID });
  for (let index = 0; index < 40; index += 1) {
    const epoch = Math.floor(index / 12);
    valueOf(log.appendAsLeader(batch(2, { timestamp: timestampMs(NOW + index * 3) }), epoch));
    const producer = index % 3 === 0 ? idempotent(1, index / 3) : idempotent(1, index, 0, 100 + index);
    valueOf(log.appendAsLeader(producer, epoch));
  }
  return log;
}

describe('recovery', () => {
  it('restores all state after the process was killed', () => {
    const disk = createMemoryDisk();
    const before = visible(variedLog(disk));
    disk.crash('keep');
    const log = open(disk);
    expect(visible(log)).toEqual(before);
    expect(log.topicId).toBe(TOPIC_ID);
    expect(log.recovery).toMatchObject({ truncatedBytes: 0, lostDurableData: false });
    fill(log, 3, { epoch: 4 });
    expect(log.endOffsetForEpoch(4)).toEqual({ epoch: 4, endOffset: log.logEndOffset });
  });

  it('ends the log before an offset gap, where a power failure kept the next segment but lost the unsynced tail', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 40);
    expect(log.segmentCount).toBeGreaterThan(2);
    disk.crash('keep');
    loseTail(disk, 0);
    const recovered = open(disk);
    expect([recovered.logEndOffset, recovered.segmentCount]).toEqual([2, 1]);
    expect(contents(recovered)).toEqual(['0..1@0']);
    fill(recovered, 1, { epoch: 1 });
    expect(contents(recovered)).toEqual(['0..1@0', '2..3@1']);
  });

  it('restores all state after a clean close, without scanning', async () => {
    const disk = createMemoryDisk();
    const log = variedLog(disk);
    const before = visible(log);
    await log.close();
    disk.crash();
    const reopened = open(disk, { cleanShutdown: true });
    expect(visible(reopened)).toEqual(before);
    expect(reopened.recovery.scannedSegments).toBe(0);
    expect(reopened.recoveryPoint).toBe(reopened.logEndOffset);
  });

  it("retains a producer's last five batches across a clean restart", async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    for (let sequence = 0; sequence < 7; sequence += 1) valueOf(log.appendAsLeader(idempotent(1, sequence), 0));
    await log.close();
    const reopened = open(disk, { cleanShutdown: true });
    expect(valueOf(reopened.appendAsLeader(idempotent(1, 2), 0))).toMatchObject({ firstOffset: 2, isDuplicate: true });
    expect(reopened.appendAsLeader(idempotent(1, 1), 0)).toMatchObject({
      error: { code: 'OUT_OF_ORDER_SEQUENCE_NUMBER' },
    });
  });

  it('scans only the segments from the recovery point on', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 40);
    const durable = await log.flush();
    fill(log, 1);
    const scanned = open(disk, { recoveryPoint: durable }).recovery.scannedSegments;
    expect(scanned).toBe(1);
    expect(open(disk, { recoveryPoint: at(0) }).recovery.scannedSegments).toBe(log.segmentCount);
  });

  it('truncates a torn tail and continues from there', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 3);
    corruptFile(disk, FIRST_LOG, (bytes) => bytes.subarray(0, bytes.length - 5));
    const reopened = open(disk);
    expect(reopened.logEndOffset).toBe(4);
    expect(reopened.recovery).toMatchObject({ truncatedBytes: batch(2).length - 5, lostDurableData: false });
    fill(reopened, 1, { epoch: 1 });
    expect(contents(reopened)).toEqual(['0..1@0', '2..3@0', '4..5@1']);
  });

  it('truncates a tail of zeros, as left by a file that grew without its data', () => {
    const disk = createMemoryDisk();
    fill(open(disk), 2);
    corruptFile(disk, FIRST_LOG, (bytes) => Buffer.concat([bytes, Buffer.alloc(500)]));
    expect(contents(open(disk))).toEqual(['0..1@0', '2..3@0']);
  });

  it.each([
    ['a follower', (log: PartitionLog) => (log.truncateTo(at(2)), log)],
    [
      'recovery',
      (_: PartitionLog, disk: MemoryDisk) => (
        disk.flipBits(`${DIR}/${FIRST_LOG}`, 2 * batch(2).length - 1, 1),
        open(disk)
      ),
    ],
  ])(
    'never mixes new batches with those that %s has truncated, if a power failure undoes the truncation',
    async (_name, truncate) => {
      for (let seed = 0; seed < 50; seed += 1) {
        const disk = createMemoryDisk({ random: createSeededRandom(seed) });
        const former = open(disk);
        fill(former, 4, { epoch: 1 });
        await former.flush();
        fill(truncate(former, disk), 1, { epoch: 4 });
        disk.crash('prefix');
        const epochs = contents(open(disk)).map((each) => each.split('@')[1]);
        expect([seed, epochs]).toEqual([seed, epochs.toSorted()]);
      }
    },
  );

  it('truncates at a flipped bit in the middle, removes what follows, and reports whether durable data was lost', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 40);
    await log.flush();
    disk.flipBits(`${DIR}/${FIRST_LOG}`, batch(2).length * 2 + 65, 1);
    const reopened = open(disk, { recoveryPoint: at(80) });
    expect(reopened.logEndOffset).toBe(80);
    const torn = open(disk, { recoveryPoint: at(0) });
    expect(torn.logEndOffset).toBe(4);
    expect(torn.segmentCount).toBe(1);
    expect(torn.recovery.lostDurableData).toBe(false);
  });

  it('reports lost durable data when the corruption is below the recovery point', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 3);
    await log.flush();
    disk.flipBits(`${DIR}/${FIRST_LOG}`, 65, 1);
    expect(open(disk, { recoveryPoint: at(6) }).recovery.lostDurableData).toBe(true);
  });

  it.each(['index', 'timeindex'])('rebuilds a missing, a truncated and a zeroed %s', async (kind) => {
    const disk = createMemoryDisk();
    const log = variedLog(disk);
    const before = visible(log);
    await log.close();
    const name = FIRST_LOG.replace('log', kind);
    const intact = fileBytes(disk, name);
    expect(intact.length).toBeGreaterThan(12);
    disk.removeFile(`${DIR}/${name}`);
    for (const change of [undefined, (bytes: Buffer) => bytes.subarray(0, 13), (bytes: Buffer) => bytes.fill(0)]) {
      if (change !== undefined) corruptFile(disk, name, change);
      expect(visible(open(disk, { cleanShutdown: true }))).toEqual(before);
    }
  });

  it('rebuilds the leader epochs from the batches when their checkpoint is missing or corrupt', async () => {
    const disk = createMemoryDisk();
    const log = variedLog(disk);
    const before = visible(log);
    await log.close();
    corruptFile(disk, 'leader-epoch-checkpoint', () => Buffer.from('0\n7\n'));
    expect(visible(open(disk, { cleanShutdown: true }))).toEqual(before);
    disk.removeFile(`${DIR}/leader-epoch-checkpoint`);
    expect(visible(open(disk, { cleanShutdown: true }))).toEqual(before);
  });

  it('falls back to an older producer snapshot when the newest is corrupt', async () => {
    const disk = createMemoryDisk();
    const log = variedLog(disk);
    const before = visible(log);
    await log.close();
    const snapshot = disk.list(DIR).findLast((name) => name.endsWith('.snapshot'))!;
    corruptFile(disk, snapshot, (bytes) => bytes.fill(0xff, bytes.length - 3));
    expect(visible(open(disk, { cleanShutdown: true }))).toEqual(before);
  });

  it('deletes files left by interrupted operations', () => {
    const disk = createMemoryDisk();
    fill(open(disk), 2);
    for (const name of [
      '00000000000000000007.index',
      '00000000000000000003.log.deleted',
      'leader-epoch-checkpoint.tmp',
    ]) {
      disk.open(`${DIR}/${name}`, { create: true }).close();
    }
    open(disk);
    expect(disk.list(DIR).filter((name) => /log\.deleted|tmp|7\.index/.test(name))).toEqual([]);
  });
});

describe('power failures', () => {
  /**
   * Flushes occasionally. Afterwards, all flushed batches must exist, and the log must be a prefix of what was written.
   */
  async function run(steps: readonly number[], mode: 'lose-unsynced' | 'tear'): Promise<void> {
    const disk = createMemoryDisk();
    const log = open(disk, { topicId: TOPIC_ID });
    let durable = at(0);
    const written: string[] = [];
    for (const step of steps) {
      if (step < 6) {
        fill(log, step + 1, { epoch: Math.max(0, log.latestEpoch) });
      } else if (step === 6) {
        durable = await log.flush();
      } else if (step === 7) {
        log.truncateTo(at(Math.max(log.logStartOffset, log.logEndOffset - 7)));
        durable = at(Math.min(durable, log.logEndOffset));
      } else if (step === 8) {
        log.assignEpochStartOffset(log.latestEpoch + 1, log.logEndOffset);
        fill(log, 1, { epoch: log.latestEpoch + 1 });
      } else {
        valueOf(log.deleteRecordsBefore(durable));
      }
    }
    written.push(...contents(log));
    const recoveryPoint = log.recoveryPoint;
    disk.crash(mode);
    const reopened = open(disk, { recoveryPoint });
    expect(reopened.logEndOffset).toBeGreaterThanOrEqual(durable);
    expect(reopened.recovery.lostDurableData).toBe(false);
    const survived = contents(reopened).filter((line) => Number(line.split('.')[0]) < durable);
    const expected = written.filter((line) => Number(line.split('.')[0]) < durable);
    expect(survived.slice(survived.length - expected.length)).toEqual(expected);
    fill(reopened, 12, { epoch: 99 });
    expect(reopened.endOffsetForEpoch(99).endOffset).toBe(reopened.logEndOffset);
  }

  it.each(['lose-unsynced', 'tear'] as const)('loses nothing that was flushed (%s)', async (mode) => {
    await fc.assert(
      fc.asyncProperty(fc.array(fc.nat(9), { minLength: 1, maxLength: 25 }), (steps) => run(steps, mode)),
      { seed: 7, numRuns: 80 },
    );
  });

  it('recovers from a crash in the middle of recovery', () => {
    const disk = createMemoryDisk();
    const before = contents(variedLog(disk));
    corruptFile(disk, FIRST_LOG, (bytes) => bytes);
    for (let round = 0; round < 3; round += 1) {
      open(disk);
      disk.crash('keep');
    }
    expect(contents(open(disk))).toEqual(before);
  });

  it('drops a stale segment that starts below the end of the previous one', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 30);
    const names = disk.list(DIR).filter((name) => name.endsWith('.log'));
    corruptFile(disk, names[0]!, (bytes) => Buffer.concat([bytes, batch(2, { baseOffset: at(200) })]));
    const reopened = open(disk);
    expect(reopened.segmentCount).toBe(1);
    expect(contents(reopened).at(-1)).toBe('200..201@0');
  });
});

describe('recovery rules', () => {
  const rules = (mustKeep: number): RecoveryRules => ({
    accepts: ({ baseOffset }, before) => baseOffset === before.offset,
    beforeCut: (end, path) => {
      if (end < mustKeep) throw new Error(`${path} ends at ${end}`);
    },
  });
  const withGap = (disk: MemoryDisk): void => {
    fill(open(disk), 30);
    corruptFile(disk, FIRST_LOG, (bytes) => {
      const [first] = [...batchesOf(bytes)].map(({ header }) => header.sizeInBytes);
      // Two bits of the second batch's base offset, which the CRC does not cover. Recovery detects one bit without rules.
      bytes.writeUInt8(3, (first ?? 0) + 6);
      return bytes;
    });
  };

  it('end the log before a batch with a valid CRC that they reject', () => {
    const disk = createMemoryDisk();
    withGap(disk);
    const log = open(disk, { recoveryRules: rules(0) });
    expect(contents(log)).toEqual(['0..1@0']);
  });

  it('can forbid a truncation, which leaves every batch in place', () => {
    const disk = createMemoryDisk();
    withGap(disk);
    const files = (): readonly string[] => disk.list(DIR).filter((name) => name.endsWith('.log'));
    const before = files().map((name) => fileBytes(disk, name));
    expect(() => open(disk, { recoveryRules: rules(10) })).toThrow(`${DIR}/${FIRST_LOG} ends at 2`);
    expect(files().map((name) => fileBytes(disk, name))).toEqual(before);
  });

  it('rebuild the epochs from the batches and ignore leader-epoch-checkpoint', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 30);
    await log.flush();
    corruptFile(disk, 'leader-epoch-checkpoint', () => Buffer.from('0\n1\n7 0\n'));
    expect(open(disk, { recoveryRules: rules(0) }).latestEpoch).toBe(0);
  });
});
