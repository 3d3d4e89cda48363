import { producerId } from '@milena/model';
import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import { encodeTransactionMarker } from '@milena/record-batch';
import type { PartitionLog } from '../log/partition-log';
import { compact, later } from '../testing/keyed-log';
import {
  abortedIn,
  at,
  batch,
  corruptFile,
  DIR,
  fetchForClient,
  fileBytes,
  locate,
  logName,
  NOW,
  open,
  SMALL,
  valueOf,
} from '../testing/log-fixture';

const ENTRY_BYTES = 34;
const config = { ...SMALL, segmentBytes: 1_000_000, segmentIndexBytes: 100_000 };
const pause = (): Promise<boolean> => Promise.resolve(true);
const nameOf = (base: number, kind = 'txnindex'): string => logName(base).replace('log', kind);

function write(log: PartitionLog, id: number, key = 'key'): void {
  const producer = { producerId: producerId(id), producerEpoch: 0, baseSequence: -1, isTransactional: true };
  const records = [{ key: Buffer.from(key), value: Buffer.from('value') }];
  valueOf(log.appendAsLeader(batch(0, { ...producer, records }), 0));
}

function end(log: PartitionLog, id: number, outcome: 'commit' | 'abort' = 'abort'): void {
  const producer = { producerId: producerId(id), producerEpoch: 0 };
  valueOf(
    log.appendAsLeader(encodeTransactionMarker({ ...producer, outcome, coordinatorEpoch: 0, timestamp: NOW }), 0),
  );
}

/** Segments at 0, 4 and 7. Every aborted transaction has its records in a segment before that of its marker. */
function written(disk: MemoryDisk): PartitionLog {
  const log = open(disk, { config });
  for (const id of [1, 2, 3, 4]) write(log, id);
  log.roll();
  end(log, 1);
  end(log, 2);
  write(log, 5);
  log.roll();
  end(log, 3, 'commit');
  end(log, 4);
  end(log, 5);
  return log;
}

const restart = (disk: MemoryDisk) => open(disk, { config, cleanShutdown: true, isCheckpointed: true });
const allAborted = (log: PartitionLog) => abortedIn(log, at(0), log.logEndOffset);
const EXPECTED = allAborted(written(createMemoryDisk()));
const fetchFrom = (log: PartitionLog, from: number) => ({
  from: at(from),
  upTo: log.logEndOffset,
  maxBytes: 10_000,
  minOneBatch: true,
  listsAborted: true,
});

type Change = (disk: MemoryDisk, name: string) => void;
const cut =
  (bytes: number): Change =>
  (disk, name) =>
    corruptFile(disk, name, (content) => content.subarray(0, bytes));
const flip =
  (byte: number): Change =>
  (disk, name) =>
    disk.flipBits(`${DIR}/${name}`, byte, 1);
const remove: Change = (disk, name) => disk.removeFile(`${DIR}/${name}`);
/** Changes of an index with two entries. */
const CHANGES = [
  ...[0, 1, ENTRY_BYTES, 2 * ENTRY_BYTES - 1].map(cut),
  ...Array.from({ length: 2 * ENTRY_BYTES }, (_, byte) => flip(byte)),
];

/** Does what the scrubber does when a read has reported the segment at `base`. */
async function scrub(log: PartitionLog, base: number): Promise<void> {
  expect(valueOf(await log.integrity.scan(at(base), pause)).hasIntactTransactionIndex).toBe(false);
  valueOf(await log.integrity.markStateStale(at(base)));
  valueOf(await log.integrity.rebuildDerivedState({ isCompacted: false, highWatermark: log.logEndOffset, pause }));
}

describe.each([4, 7])('a corrupt transaction index of segment %i', (base) => {
  it('is rebuilt by the start, once', async () => {
    for (const change of [...CHANGES, remove]) {
      const disk = createMemoryDisk();
      await written(disk).close();
      change(disk, nameOf(base));
      const log = restart(disk);
      expect(allAborted(log)).toEqual(EXPECTED);
      await log.close();
      expect(restart(disk).recovery.scannedSegments).toBe(0);
    }
  });

  it('fails and reports a fetch, a compaction and an upload, until it is rebuilt', async () => {
    for (const change of CHANGES) {
      const disk = createMemoryDisk();
      const log = written(disk);
      const reported: number[] = [];
      log.onCorruption = ({ offset }) => reported.push(offset);
      change(disk, nameOf(base));
      expect(locate(log, fetchFrom(log, 0), 0).ok).toBe(false);
      expect((await fetchForClient(log, fetchFrom(log, 0), true)).ok).toBe(false);
      expect((await log.tiering.uploadSource(at(0), log.logEndOffset)).ok).toBe(false);
      await expect(compact(log)).rejects.toThrow(`transaction index of segment ${base}`);
      expect(reported).toEqual([base, base, base, base]);
      await scrub(log, base);
      expect(allAborted(log)).toEqual(EXPECTED);
    }
  });

  it('does not get a valid checksum from a truncation and a shutdown', async () => {
    const disk = createMemoryDisk();
    const log = written(disk);
    flip(9)(disk, nameOf(base));
    const to = at(base === 4 ? 5 : 9);
    log.truncateTo(to);
    expect(() => allAborted(log)).toThrow('is corrupt');
    await log.close();
    expect(allAborted(restart(disk))).toEqual(EXPECTED.filter(({ lastOffset }) => lastOffset < to));
  });
});

describe('a transaction index', () => {
  it('is accepted without a checksum, as Kafka writes it, and is protected from then on', async () => {
    const disk = createMemoryDisk();
    await written(disk).close();
    for (const base of [4, 7]) remove(disk, nameOf(base, 'txncrc'));
    const log = restart(disk);
    expect([log.recovery.scannedSegments, allAborted(log)]).toEqual([0, EXPECTED]);
    await log.close();
    for (const base of [4, 7]) remove(disk, nameOf(base));
    expect(allAborted(restart(disk))).toEqual(EXPECTED);
  });

  it('is replaced by a new file if the disk cannot read it', async () => {
    const disk = createMemoryDisk();
    const log = written(disk);
    const content = fileBytes(disk, nameOf(4));
    disk.fail({ operation: 'pread', code: 'EIO', pathIncludes: nameOf(4), times: 2 });
    expect((await fetchForClient(log, fetchFrom(log, 0), true)).ok).toBe(false);
    remove(disk, nameOf(4));
    await scrub(log, 4);
    expect(fileBytes(disk, nameOf(4))).toEqual(content);
  });

  it('is not used while a corrupt batch prevents its rebuild, also after a restart', async () => {
    const disk = createMemoryDisk();
    await written(disk).close();
    remove(disk, nameOf(4));
    flip(65)(disk, logName(4));
    await restart(disk).close();
    expect(() => allAborted(restart(disk))).toThrow('is corrupt');
  });

  it('stays usable across blocks, truncations, a rewrite of its segment and a restart', async () => {
    const disk = createMemoryDisk();
    const log = open(disk, { config });
    const lastOffsets = (count: number) => Array.from({ length: count }, (_, index) => 2 * index + 1);
    for (const count of [600, 513, 512, 256, 255, 300]) {
      log.truncateTo(at(2 * count));
      while (log.logEndOffset < 2 * count) for (const step of [write, end]) step(log, 1);
      expect(allAborted(log).map(({ lastOffset }) => lastOffset)).toEqual(lastOffsets(count));
    }
    log.roll();
    valueOf(await log.integrity.rebuildIndexes(at(0), pause));
    expect(valueOf(await log.abortedTransactionsAsync(at(510), at(514)))).toMatchObject([
      { lastOffset: 511 },
      { lastOffset: 513 },
    ]);
    await log.close();
    expect(restart(disk).recovery.scannedSegments).toBe(0);
  });

  it('is rebuilt in a compacted log without reopening a transaction whose marker is gone', async () => {
    const disk = createMemoryDisk();
    const log = open(disk, { config });
    // Compaction retains the first and the last batch of a segment, so those are not the transaction's.
    write(log, 2, 'retained');
    for (const id of [1, 2]) write(log, id);
    log.roll();
    end(log, 1, 'commit');
    write(log, 2);
    end(log, 2, 'commit');
    log.expireProducers(later(10 ** 10));
    for (const now of [0, 2000, 4000]) {
      log.reconfigure(config);
      write(log, 2);
      end(log, 2, 'commit');
      log.roll();
      // No two segments are merged.
      log.reconfigure({ ...config, segmentBytes: 1 });
      await compact(log, { now: later(now) });
    }
    expect(log.purgeOffset).toBe(4);
    await log.close();
    disk.open(`${DIR}/${nameOf(3)}`, { create: true }).pwrite(Buffer.of(1), 0);
    const restarted = restart(disk);
    expect(restarted.lastStableOffset(log.logEndOffset)).toBe(log.logEndOffset);
  });
});
