import { producerId } from '@milena/model';
import { DiskError } from '@milena/platform';
import { createMemoryDisk, createRecordingLogger, createSeededRandom, type MemoryDisk } from '@milena/platform/testing';
import { encodeTransactionMarker } from '@milena/record-batch';
import { ALL_EPOCHS_MIRRORED } from '@milena/replication';
import { writeFile } from '../checkpoints/small-file';
import type { LogDirectory } from '../directory/log-directory';
import { awaitFetch } from '../reads/fetch-records';
import type { CopySource } from './fetch-copy';
import type { PartitionLog } from '../log/partition-log';
import { compact, later, recordsOf, TableWriter, type Row } from '../testing/keyed-log';
import {
  at,
  batch,
  contents,
  DIR,
  logName,
  NOW,
  openDirectory,
  readAsync,
  SMALL,
  TOPIC_ID,
  valueOf,
} from '../testing/log-fixture';

const ORDERS = { topic: 'orders', partition: 0 };
/** Four segments, at offsets 0, 2, 4 and 6. Each has a leader epoch of its own. */
const ROWS: readonly Row[] = [...'abacbdae'].map((key, index) => [key, index === 4 ? null : `${index}`]);
const pause = (): Promise<boolean> => Promise.resolve(true);

interface Replica {
  readonly disk: MemoryDisk;
  readonly directory: LogDirectory;
  readonly log: PartitionLog;
}

async function start(disk: MemoryDisk): Promise<Replica> {
  const directory = await openDirectory(disk);
  return { disk, directory, log: valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)) };
}

async function written(disk = createMemoryDisk({ clock: { wallMs: () => NOW } })): Promise<Replica> {
  const replica = await start(disk);
  const writer = new TableWriter();
  for (const [index, row] of ROWS.entries()) {
    if (index % 2 === 0) replica.log.roll();
    await writer.append(replica.log, { rows: [row] }, index >> 1);
  }
  await replica.log.flush();
  return replica;
}

const STOPS = {
  'a clean shutdown': ({ directory }: Replica) => directory.close(1),
  'a crash': ({ directory }: Replica) => directory.checkpoint(),
  'a crash before any checkpoint': () => Promise.resolve(),
};

async function restartWithout(replica: Replica, prefixes: readonly string[], stop = STOPS['a clean shutdown']) {
  const { disk } = replica;
  await stop(replica);
  disk.crash('keep');
  for (const name of disk.list(DIR))
    if (prefixes.some((prefix) => name.startsWith(prefix) && !name.endsWith('.unsynced')))
      disk.removeFile(`${DIR}/${name}`);
  return start(disk);
}

const rangesOf = ({ log }: Replica) => log.integrity.corruptRanges().map(({ from, upTo }) => `${from}..${upTo}`);

async function repair({ log }: Replica, source: Replica, isCompacted = false): Promise<void> {
  const copy: CopySource = async (from, upTo) => valueOf(await source.log.integrity.readCopy(from, upTo));
  for (const { from } of log.integrity.corruptRanges()) {
    valueOf(await log.integrity.scan(from, pause));
    valueOf(await log.integrity.repair(from, { sources: [copy], isCompacted, highWatermark: at(8), pause }));
  }
}

describe.each(Object.entries(STOPS))('a segment that is deleted after %s', (_name, stop) => {
  describe.each([
    ['without its other files', logName],
    ['with its other files', (base: number) => logName(base).slice(0, -'log'.length)],
  ])('%s', (_files, prefixOf) => {
    it.each([[[0]], [[2]], [[4]], [[0, 2]]])('is a corrupt range until it is repaired: %j', async (bases) => {
      const expected = bases.map((base) => `${base}..${base + 2}`);
      const found = await restartWithout(await written(), bases.map(prefixOf), stop);
      expect(rangesOf(found)).toEqual(expected);
      const victim = await restartWithout(found, [], stop);
      const { log } = victim;
      expect([rangesOf(victim), log.logStartOffset, log.logEndOffset]).toEqual([expected, 0, 8]);
      const read = { from: at(bases[0]! + 1), upTo: at(8), maxBytes: 1000, minOneBatch: true };
      expect(await readAsync(log, read)).toMatchObject({ error: { code: 'CORRUPT_MESSAGE' } });
      const intact = await written();
      await repair(victim, intact);
      const repaired = await restartWithout(victim, [], stop);
      expect([rangesOf(repaired), contents(repaired.log)]).toEqual([[], contents(intact.log)]);
    });

    it('keeps the replica from leading if it is the newest', async () => {
      const found = await restartWithout(await written(), [prefixOf(6)], stop);
      expect(found.directory.cleanShutdownEpoch).toBeUndefined();
      const { directory, log } = await restartWithout(found, [], stop);
      expect([log.logEndOffset, directory.missingRecords(ORDERS) !== undefined]).toEqual([6, true]);
    });
  });
});

describe('the deletion of the newest segment', () => {
  it('is durably marked as a loss before the log directory opens after a crash', async () => {
    const { disk } = await restartWithout(await written(), [logName(6)], STOPS['a crash']);
    expect(disk.listDurable(DIR)).toContain('missing-records');
  });

  it('is no loss if a clean shutdown has left the segment empty', async () => {
    const replica = await written();
    replica.log.roll();
    expect(replica.disk.list(DIR)).toContain(logName(8));
    const { directory, log } = await restartWithout(replica, [logName(8)]);
    expect([log.logEndOffset, directory.missingRecords(ORDERS), directory.cleanShutdownEpoch]).toEqual([
      8,
      undefined,
      1,
    ]);
  });
});

describe('the place of a deleted segment', () => {
  it('has its leader epochs after a crash, also without the epoch marker', async () => {
    const { log } = await restartWithout(
      await written(),
      [logName(2), 'epochs-'],
      STOPS['a crash before any checkpoint'],
    );
    expect([1, 2, 4].map((each) => log.epochAt(at(each)))).toEqual([0, 1, 2]);
  });

  it('does not restore a checkpointed leader epoch that the batches before it contradict', async () => {
    const replica = await written();
    writeFile(replica.disk, `${DIR}/leader-epoch-checkpoint`, Buffer.from('0\n2\n0 0\n7 1\n'));
    const { log } = await restartWithout(replica, [logName(2), 'epochs-'], STOPS['a crash before any checkpoint']);
    expect([1, 4, 6].map((each) => log.epochAt(at(each)))).toEqual([0, 2, 3]);
  });

  it('is not skipped by a search for a timestamp', async () => {
    const { log } = await restartWithout(await written(), [logName(0)]);
    expect(await log.offsetForTimestampAsync(NOW)).toMatchObject({ error: { code: 'CORRUPT_MESSAGE' } });
  });

  it('is no offset gap, in which a follower of a mirror would have to discard its records', async () => {
    const { log } = await restartWithout(await written(), [logName(2)]);
    expect(await Promise.all([3, 4].map((each) => log.gapStartBefore(at(each))))).toEqual([3, 4]);
  });

  it('expires with the next segment, and no earlier', async () => {
    const replica = await written();
    replica.disk.setModifiedMs(`${DIR}/${logName(6)}`, later(500));
    const { log } = await restartWithout(replica, [logName(0)]);
    log.reconfigure({ ...SMALL, retentionMs: 1000 });
    expect([1000, 1001].map((ms) => log.deleteOldSegments(later(ms), at(2)))).toEqual([0, 1]);
  });

  it.each([2, 3])('is removed entirely by a truncation to offset %i', async (to) => {
    const victim = await restartWithout(await written(), [logName(2)]);
    victim.log.truncateTo(at(to));
    await new TableWriter().append(victim.log, { rows: [['a', 'b']] }, 4);
    expect([rangesOf(victim), contents(victim.log)]).toEqual([[], ['0..0@0', '1..1@0', '2..2@4']]);
  });

  it('is removed entirely by a truncation of a mirrored log', async () => {
    const victim = await restartWithout(await written(), [logName(2)]);
    victim.log.markMirrored(ALL_EPOCHS_MIRRORED);
    victim.log.truncateTo(at(3));
    expect([rangesOf(victim), victim.log.logEndOffset]).toEqual([[], 2]);
  });

  it('is not repaired while the disk has no space for the copy', async () => {
    const victim = await restartWithout(await written(), [logName(2)]);
    victim.disk.setCapacity(victim.disk.usedBytes() + 120);
    await expect(repair(victim, await written())).rejects.toThrow(/rewrite .*ENOSPC/);
  });

  it('becomes an offset gap when an operator discards it', async () => {
    const victim = await restartWithout(await written(), [logName(2)]);
    const discarded = await victim.log.integrity.discardCorrupt(at(2), { sources: [], validateOnly: false, pause });
    expect(valueOf(discarded)).toMatchObject([{ lost: [{ from: 2, upTo: 4 }], reason: 'segment file was deleted' }]);
    expect(rangesOf(await restartWithout(victim, []))).toEqual([]);
  });
});

describe('a segment that is deleted with its transaction index', () => {
  const allFiles = (base: number): string => logName(base).slice(0, -'log'.length);
  const request = { isCompacted: false, highWatermark: at(5), pause };
  const ABORTED = { value: { abortedTransactions: [{ firstOffset: 1, lastOffset: 2 }] } };

  /** Offset 0 is in no transaction. The one at offset 1 ends in the next segment, and another commits after that. */
  async function transactional(outcome: 'commit' | 'abort'): Promise<Replica> {
    const replica = await start(createMemoryDisk({ clock: { wallMs: () => NOW } }));
    const { log } = replica;
    const producer = { producerId: producerId(1), producerEpoch: 0 };
    valueOf(log.appendAsLeader(batch(1), 0));
    for (const [baseSequence, each] of [outcome, 'commit' as const].entries()) {
      valueOf(log.appendAsLeader(batch(1, { ...producer, baseSequence, isTransactional: true }), 0));
      log.roll();
      const marker = encodeTransactionMarker({ ...producer, outcome: each, coordinatorEpoch: 0, timestamp: NOW });
      valueOf(log.appendAsLeader(marker, 0));
      log.roll();
    }
    await log.flush();
    return replica;
  }

  const readCommitted = ({ log }: Replica, from: number) =>
    awaitFetch(
      log.fetch({ from: at(from), upTo: at(from + 1), maxBytes: 1000, minOneBatch: true, listsAborted: true }),
    );
  const discard = ({ log }: Replica, base: number) =>
    log.integrity.discardCorrupt(at(base), { sources: [], validateOnly: false, pause });

  it('does not make the records that it aborted look committed, before or after the repair', async () => {
    const found = await restartWithout(await transactional('abort'), [allFiles(2)]);
    expect(await readCommitted(found, 1)).toMatchObject({ error: { code: 'CORRUPT_MESSAGE' } });
    const victim = await restartWithout(found, []);
    await repair(victim, await transactional('abort'));
    expect(await readCommitted(victim, 1)).toMatchObject({ error: { code: 'CORRUPT_MESSAGE' } });
    valueOf(await victim.log.integrity.rebuildDerivedState(request));
    expect(await readCommitted(victim, 1)).toMatchObject(ABORTED);
  });

  it('does not hold back records that are in no transaction', async () => {
    const victim = await restartWithout(await transactional('abort'), [allFiles(2)]);
    expect(await readCommitted(victim, 0)).toMatchObject({ value: { nextOffset: 1, abortedTransactions: [] } });
  });

  it('is discarded across a transaction only after an operator has accepted the empty index', async () => {
    const victim = await restartWithout(await transactional('abort'), [allFiles(2)]);
    const checksum = `${allFiles(2)}txncrc`;
    expect(await discard(victim, 2)).toMatchObject({ error: { message: expect.stringContaining(checksum) } });
    expect((await discard(await restartWithout(victim, [checksum]), 2)).ok).toBe(true);
  });

  it('is discarded at once if no transaction reaches into it', async () => {
    const victim = await restartWithout(await transactional('abort'), [allFiles(3)]);
    valueOf(await discard(victim, 3));
    valueOf(await victim.log.integrity.rebuildDerivedState(request));
    expect(await readCommitted(victim, 1)).toMatchObject(ABORTED);
    const plain = await restartWithout(await written(), [allFiles(2), allFiles(4)]);
    for (const base of [4, 2]) valueOf(await discard(plain, base));
  });

  it('has aborted nothing if it has retained its other indexes', async () => {
    const victim = await restartWithout(await transactional('commit'), [logName(2)]);
    expect(await readCommitted(victim, 1)).toMatchObject({ value: { nextOffset: 2, abortedTransactions: [] } });
  });
});

describe('a deleted segment of a compacted log', () => {
  async function replica(isCompacted: boolean): Promise<Replica> {
    const made = await written();
    made.log.reconfigure({ ...SMALL, segmentBytes: 150 });
    if (isCompacted) for (const ms of [0, 2000]) await compact(made.log, { now: later(ms) });
    return made;
  }

  it.each([
    [false, false],
    [false, true],
    [true, true],
  ])('is repaired (compacted here: %s, at the source: %s)', async (here, there) => {
    for (const base of [0, 2]) {
      const victim = await restartWithout(await replica(here), [logName(base)]);
      const source = await replica(there);
      expect(rangesOf(victim)).toEqual([`${base}..${base + 2}`]);
      await repair(victim, source, true);
      const inRange = async ({ log }: Replica) =>
        (await recordsOf(log)).filter(({ offset }) => offset >= base && offset < base + 2);
      expect([rangesOf(victim), await inRange(victim)]).toEqual([[], await inRange(source)]);
    }
  });

  it('is not repaired with records that compaction had removed here', async () => {
    const victim = await restartWithout(await replica(true), [logName(0)]);
    await repair(victim, await replica(false), true);
    expect(rangesOf(victim)).toEqual(['0..2']);
  });
});

describe('no segment counts as deleted', () => {
  const base = { logStartOffset: at(0), offset: at(20), epochs: [], producers: [] };
  const remote = { limits: { retentionMs: undefined, retentionBytes: 1 }, now: NOW, uploadedEnd: () => at(6) };
  const CHANGES: Record<string, (replica: Replica) => unknown> = {
    retention({ log }) {
      log.reconfigure({ ...SMALL, retentionMs: 1 });
      log.deleteOldSegments(later(10), at(8));
    },
    DeleteRecords: ({ log }) => log.deleteRecordsBefore(at(5)),
    compaction: ({ log }) => compact(log),
    'a truncation': ({ log }) => log.truncateTo(at(1)),
    'a full truncation to a segment': ({ log }) => log.truncateFullyAndStartAt(at(2)),
    'a full truncation beyond the end': ({ log }) => log.truncateFullyAndStartAt(at(20)),
    'local retention'({ log }) {
      log['log'].startMarker.set(at(0));
      return log.tiering.deleteUploadedSegments({ ...remote, confirm: pause });
    },
    'a restart at the remote end': ({ log }) => log.tiering.restartAt({ ...base, quarantinesSegments: true }),
    async 'a move from another log directory'({ directory, log }) {
      const future = directory.openFuture({ topicPartition: ORDERS, topicId: TOPIC_ID, config: SMALL });
      future.startCopyOf(log);
      await new TableWriter().append(future, { rows: ROWS });
      future.roll();
      await future.flush();
      await directory.delete(ORDERS);
      directory.promoteFuture(future, log);
      future.deleteRecordsBefore(at(8));
    },
    async 'a recovery that removes segments'({ disk }) {
      disk.crash('keep');
      disk.flipBits(`${DIR}/${logName(2)}`, 65, 1);
      await start(disk);
    },
  };

  /** Returns the disk after a crash at the change with number `step`, or undefined if there are fewer changes. */
  async function crashedAt(step: number, change: (replica: Replica) => unknown, mode: 'keep' | 'tear') {
    let left = Infinity;
    const disk: MemoryDisk = createMemoryDisk({
      random: createSeededRandom(step),
      onChange(operation, path) {
        // A sync that a crash interrupts never settles.
        if (/sync/.test(operation) || (left -= 1) >= 0) return;
        throw new DiskError('EIO', path, operation);
      },
    });
    const replica = await written(disk);
    left = step;
    await (async () => change(replica))().catch(() => undefined);
    await new Promise(setImmediate);
    const hasCrashed = left < 0;
    disk.crash(mode);
    left = Infinity;
    return hasCrashed ? disk : undefined;
  }

  it.each(Object.entries(CHANGES))('after a crash at any step of %s', async (_name, change) => {
    for (const mode of ['keep', 'tear'] as const) {
      for (let step = 0; ; step += 1) {
        const disk = await crashedAt(step, change, mode);
        if (disk === undefined) {
          expect(step).toBeGreaterThan(3);
          break;
        }
        const logger = createRecordingLogger();
        await openDirectory(disk, undefined, { logger });
        expect([mode, step, logger.lines.some(({ message }) => message === 'segment file was deleted')]).toEqual([
          mode,
          step,
          false,
        ]);
      }
    }
  });

  it('after Kafka or an older version has deleted it, and the segments that are left are protected', async () => {
    const { disk, directory } = await written();
    await directory.close(1);
    // Both delete these files when they load the partition.
    for (const name of disk.list(DIR)) if (name.endsWith('.deleted')) disk.removeFile(`${DIR}/${name}`);
    for (const base of [0, 4]) disk.removeFile(`${DIR}/${logName(base)}`);
    const adopted = await start(disk);
    expect([rangesOf(adopted), adopted.log.logStartOffset]).toEqual([[], 2]);
    expect(rangesOf(await restartWithout(adopted, [logName(2)]))).toEqual(['2..6']);
  });
});
