import { producerId } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { encodeTransactionMarker } from '@milena/record-batch';
import { awaitFetch } from './fetch-records';
import type { CopySource } from '../integrity/fetch-copy';
import type { PartitionLog } from '../log/partition-log';
import { at, batch, DIR, logName, NOW, open, valueOf } from '../testing/log-fixture';

const pause = () => Promise.resolve(true);
const STOPPED = { cleanShutdown: true, isCheckpointed: true };
const RETRY = { error: { code: 'KAFKA_STORAGE_ERROR' } };

const producer = (id: number) => ({ producerId: producerId(id), producerEpoch: 0 });
const record = (id: number) => batch(1, { ...producer(id), baseSequence: 0, isTransactional: true });
const marker = (id: number, outcome: 'abort' | 'commit') =>
  encodeTransactionMarker({ ...producer(id), outcome, coordinatorEpoch: 0, timestamp: NOW });

const readCommitted = (log: PartitionLog, from: number) =>
  awaitFetch(log.fetch({ from: at(from), upTo: at(from + 1), maxBytes: 1000, minOneBatch: true, listsAborted: true }));

/** Writes the offsets 0 to 2, a segment with only `corrupt` at offset 3, and the offsets 4 and 5. */
function written(corrupt: Buffer, disk = createMemoryDisk()): PartitionLog {
  const log = open(disk, STOPPED);
  for (const batches of [[record(1), marker(1, 'abort'), record(2)], [corrupt]]) {
    for (const each of batches) valueOf(log.appendAsLeader(each, 0));
    log.roll();
  }
  for (const each of [batch(1), batch(1)]) valueOf(log.appendAsLeader(each, 0));
  return log;
}

type Replay = (log: PartitionLog, restart: () => Promise<PartitionLog>) => PartitionLog | Promise<PartitionLog>;

describe.each<[string, Replay]>([
  ['a start', (_log, restart) => restart()],
  ['a truncation', (log) => (log.truncateTo(at(5)), valueOf(log.appendAsLeader(batch(1), 0)), log)],
  ['a change of the mirror marker', (log) => (log.markMirrored(0), log)],
])('after %s has skipped a corrupt batch, a read_committed fetch', (_name, replay) => {
  /** Returns the log after the replay, with the abort marker of producer `id` at offset 6. */
  async function abortedAfter(corrupt: () => Buffer, id: number) {
    const disk = createMemoryDisk();
    const before = written(corrupt(), disk);
    const removeSnapshots = () => {
      for (const name of disk.list(DIR)) if (name.endsWith('.snapshot')) disk.removeFile(`${DIR}/${name}`);
    };
    disk.flipBits(`${DIR}/${logName(3)}`, 65, 1);
    removeSnapshots();
    const log = await replay(before, async () => (await before.close(), removeSnapshots(), open(disk, STOPPED)));
    valueOf(log.appendAsLeader(marker(id, 'abort'), 0));
    const intact = written(corrupt());
    const source: CopySource = async (from, upTo) => valueOf(await intact.integrity.readCopy(from, upTo));
    const request = { sources: [source], isCompacted: false, highWatermark: log.logEndOffset, pause };
    const repair = async () => {
      valueOf(await log.integrity.scan(at(3), pause));
      valueOf(await log.integrity.repair(at(3), request));
    };
    return { disk, log, repair, rebuild: async () => valueOf(await log.integrity.rebuildDerivedState(request)) };
  }

  it('does not get that batch as committed between its repair and the rebuild', async () => {
    const { log, repair, rebuild } = await abortedAfter(() => record(3), 3);
    await repair();
    expect(await readCommitted(log, 3)).toMatchObject(RETRY);
    await rebuild();
    expect(valueOf(await readCommitted(log, 3)).abortedTransactions).toMatchObject([{ firstOffset: 3 }]);
  });

  it('does not get a committed record before that batch as aborted, also after a restart', async () => {
    const { disk, log } = await abortedAfter(() => marker(2, 'commit'), 2);
    expect(await readCommitted(log, 2)).toMatchObject(RETRY);
    await log.close();
    expect(await readCommitted(open(disk, STOPPED), 2)).toMatchObject(RETRY);
  });

  it('waits at a transaction in the tail, but not at an earlier one or at records without one', async () => {
    const { log } = await abortedAfter(() => record(3), 3);
    for (const each of [record(4), batch(1)]) valueOf(log.appendAsLeader(each, 0));
    expect(await readCommitted(log, 7)).toMatchObject(RETRY);
    expect(valueOf(await readCommitted(log, 0)).abortedTransactions).toMatchObject([{ firstOffset: 0 }]);
    for (const from of [4, 8]) expect(valueOf(await readCommitted(log, from)).nextOffset).toBe(from + 1);
  });
});
