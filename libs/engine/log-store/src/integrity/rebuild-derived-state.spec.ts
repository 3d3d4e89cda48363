import { producerId } from '@milena/model';
import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import { encodeTransactionMarker } from '@milena/record-batch';
import type { PartitionLog } from '../log/partition-log';
import { compact } from '../testing/keyed-log';
import { abortedIn, at, batch, DIR, fill, logName, NOW, open, valueOf } from '../testing/log-fixture';
import type { CopySource } from './fetch-copy';
import type { Pause } from './segment-reader';

const proceed: Pause = () => Promise.resolve(true);

function abortedTransaction(log: PartitionLog, id: number): void {
  const producer = { producerId: producerId(id), producerEpoch: 0 };
  valueOf(log.appendAsLeader(batch(2, { ...producer, baseSequence: 0, isTransactional: true }), 0));
  const marker = encodeTransactionMarker({ ...producer, outcome: 'abort', coordinatorEpoch: 0, timestamp: NOW });
  valueOf(log.appendAsLeader(marker, 0));
}

function written(disk: MemoryDisk): PartitionLog {
  const log = open(disk);
  abortedTransaction(log, 1);
  fill(log, 30);
  abortedTransaction(log, 2);
  return log;
}

/** A log that was loaded without snapshots and without its first abort marker, and has then been repaired. */
async function repaired(): Promise<{ disk: MemoryDisk; log: PartitionLog; intact: PartitionLog }> {
  const disk = createMemoryDisk();
  const intact = written(createMemoryDisk());
  await written(disk).close();
  for (const name of disk.list(DIR)) if (name.endsWith('.snapshot')) disk.removeFile(`${DIR}/${name}`);
  disk.flipBits(`${DIR}/${logName(0)}`, batch(2).length + 65, 1);
  const log = open(disk, { cleanShutdown: true });
  const source: CopySource = async (from, upTo) => valueOf(await intact.integrity.readCopy(from, upTo));
  valueOf(await log.integrity.scan(at(0), proceed));
  const request = { sources: [source], isCompacted: false, highWatermark: log.logEndOffset, pause: proceed };
  valueOf(await log.integrity.repair(at(0), request));
  expect(log.lastStableOffset(log.logEndOffset)).toBe(0);
  return { disk, log, intact };
}

const rebuild = (log: PartitionLog, pause = proceed) =>
  log.integrity.rebuildDerivedState({ isCompacted: false, highWatermark: log.logEndOffset, pause });

const stateOf = (log: PartitionLog) => ({
  isStale: log.integrity.hasStaleState,
  lastStableOffset: log.lastStableOffset(log.logEndOffset),
  aborted: abortedIn(log, at(0), log.logEndOffset),
  producers: [...log.producers()],
});

describe('rebuilding the state that was derived from a repaired range', () => {
  it('is still due after a restart, and replaces the snapshot that the shutdown wrote', async () => {
    const { disk, log, intact } = await repaired();
    await log.close();
    const restarted = open(disk, { cleanShutdown: true });
    expect(restarted.integrity.hasStaleState).toBe(true);
    valueOf(await rebuild(restarted));
    expect(stateOf(restarted)).toEqual(stateOf(intact));
    await restarted.abandon();
    expect(stateOf(open(disk, { recoveryPoint: intact.logEndOffset }))).toEqual(stateOf(intact));
  });

  it('includes the batches and segments that are appended meanwhile', async () => {
    const { log, intact } = await repaired();
    let id = 2;
    const append: Pause = (bytes) => {
      id += 1;
      for (const each of [log, intact]) abortedTransaction(each, id);
      return proceed(bytes);
    };
    valueOf(await rebuild(log, append));
    expect(stateOf(log)).toEqual(stateOf(intact));
  });

  it('stays due after a truncation meanwhile', async () => {
    const { log } = await repaired();
    const truncate: Pause = (bytes) => (log.truncateTo(at(63)), proceed(bytes));
    expect(await rebuild(log, truncate)).toMatchObject({ error: { code: 'OPERATION_NOT_ATTEMPTED' } });
    expect(log.integrity.hasStaleState).toBe(true);
  });

  it('reports another corrupt batch instead of deriving the state without it', async () => {
    const { disk, log } = await repaired();
    const second = log.integrity.segmentOffsets()[1]!;
    disk.flipBits(`${DIR}/${logName(second)}`, 65, 1);
    const reported: number[] = [];
    log.onCorruption = ({ offset }) => reported.push(offset);
    expect(await rebuild(log)).toMatchObject({ ok: false });
    expect(reported).toEqual([second]);
  });

  it('must succeed before the log is compacted', async () => {
    const { log } = await repaired();
    const marker = { producerId: producerId(1), producerEpoch: 0, coordinatorEpoch: 0, timestamp: NOW };
    valueOf(log.appendAsLeader(encodeTransactionMarker({ ...marker, outcome: 'commit' }), 0));
    expect((await compact(log)).isComplete).toBe(false);
    valueOf(await rebuild(log));
    expect((await compact(log)).isComplete).toBe(true);
  });
});
