import { producerId } from '@milena/model';
import { DiskError, FilePool, silentLogger, type Disk, type DiskFile } from '@milena/platform';
import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import type { PartitionLog } from '../log/partition-log';
import { compact, later, recordsOf, TableWriter, type Row } from '../testing/keyed-log';
import {
  at,
  batch,
  contents,
  DIR,
  fileBytes,
  fill,
  logName,
  open,
  readAsync,
  readNow,
  SMALL,
  valueOf,
} from '../testing/log-fixture';
import type { CopySource } from './fetch-copy';
import { CHUNK_BYTES } from './segment-reader';

const BATCH_BYTES = batch(2).length;
const pause = (): Promise<boolean> => Promise.resolve(true);

interface Replica {
  readonly disk: MemoryDisk;
  readonly log: PartitionLog;
}

/** A log of 30 batches of two records, in epochs 3 and 4. */
function replica(segmentBytes = 1000): Replica {
  const disk = createMemoryDisk();
  const log = open(disk, { config: { ...SMALL, segmentBytes }, logger: silentLogger });
  fill(log, 5, { epoch: 3 });
  fill(log, 25, { epoch: 4 });
  return { disk, log };
}

function flip({ disk }: Pick<Replica, 'disk'>, position: number, mask = 1, name = logName(0)): void {
  disk.flipBits(`${DIR}/${name}`, position, mask);
}

async function scan({ log }: Pick<Replica, 'log'>, base = 0): Promise<readonly string[]> {
  const { corruptRanges } = valueOf(await log.integrity.scan(at(base), pause));
  return corruptRanges.map(({ from, upTo }) => `${from}..${upTo}`);
}

async function repair({ log }: Replica, others: readonly Replica[], isCompacted = false, base = 0): Promise<void> {
  const sources = others.map((other): CopySource => async (from, upTo) => {
    const copy = await other.log.integrity.readCopy(from, upTo);
    return copy.ok ? copy.value : undefined;
  });
  await scan({ log }, base);
  valueOf(await log.integrity.repair(at(base), { sources, isCompacted, highWatermark: log.logEndOffset, pause }));
}

/** A disk that denies a rename over an open file, as Windows does. */
function withoutReplacingOpenFiles(disk: Disk): Disk {
  const openFiles = new Set<DiskFile>();
  const overrides: Partial<Disk> = {
    open(path, options) {
      const file = disk.open(path, options);
      openFiles.add(file);
      return { ...file, close: () => (openFiles.delete(file), file.close()) };
    },
    rename(from, to) {
      if ([...openFiles].some(({ path }) => path === to)) throw new DiskError('EPERM', to, 'rename');
      disk.rename(from, to);
    },
  };
  return new Proxy(disk, { get: (target, key: keyof Disk) => overrides[key] ?? target[key].bind(target) });
}

describe('LogIntegrity', () => {
  it('repairs a segment on a disk that cannot replace an open file', async () => {
    const { disk, log: first } = replica();
    await first.close();
    const pool = new FilePool(100, { canReplaceOpenFiles: false });
    const victim = { disk, log: open(disk, { config: SMALL, disk: withoutReplacingOpenFiles(disk), pool }) };
    const intact = replica();
    flip(victim, 70);
    await repair(victim, [intact]);
    expect(await scan(victim)).toEqual([]);
    expect(contents(victim.log)).toEqual(contents(intact.log));
  });

  it.each([0, 5, 11])('finds a flip in any byte of batch %i, and only that batch is corrupt', async (index) => {
    const victim = replica(12 * BATCH_BYTES);
    expect(await scan(victim)).toEqual([]);
    for (let bit = 0; bit < BATCH_BYTES * 8; bit += 1) {
      const place = [index * BATCH_BYTES + (bit >> 3), 1 << (bit % 8)] as const;
      flip(victim, ...place);
      expect([bit, await scan(victim)]).toEqual([bit, [`${index * 2}..${index * 2 + 2}`]]);
      flip(victim, ...place);
    }
  });

  it.each([0, 5, 11])('lets reads continue at every offset after the corrupt batch %i', async (index) => {
    const victim = replica(12 * BATCH_BYTES);
    const intact = replica(12 * BATCH_BYTES);
    flip(victim, index * BATCH_BYTES + 70);
    await scan(victim);
    const readFrom = (from: number) => ({ from: at(from), upTo: at(60), maxBytes: 1, minOneBatch: true });
    expect(await readAsync(victim.log, readFrom(index * 2 + 1))).toMatchObject({ error: { code: 'CORRUPT_MESSAGE' } });
    for (let from = 30; from >= index * 2 + 2; from -= 1)
      expect(await readAsync(victim.log, readFrom(from))).toEqual(readNow(intact.log, readFrom(from)));
  });

  it('checks a part of a segment from any offset, and continues past a corrupt range', async () => {
    const victim = replica(12 * BATCH_BYTES);
    flip(victim, 3 * BATCH_BYTES + 70);
    const check = async (from: number, upTo: number) => {
      const part = valueOf(await victim.log.integrity.checkPart(at(from), at(upTo), pause));
      return [part.batches.map(({ baseOffset }) => baseOffset), part.corruptRanges.map((each) => each.from), part.upTo];
    };
    expect(await check(3, 12)).toEqual([[2, 4, 8, 10], [6], 12]);
    expect(await check(20, 60)).toEqual([[20, 22], [], 24]);
  });

  it('starts a check at an earlier index entry if the nearest one is corrupt, not at the start of the segment', async () => {
    const disk = createMemoryDisk();
    const log = open(disk, { config: { ...SMALL, segmentBytes: 4 * CHUNK_BYTES, segmentIndexBytes: CHUNK_BYTES } });
    fill(log, Math.ceil((2 * CHUNK_BYTES) / BATCH_BYTES));
    const index = logName(0).replace('log', 'index');
    const last = log.logEndOffset - 2;
    // The positions of the last two entries, one of which is the nearest to the last batch.
    for (const fromEnd of [1, 9]) flip({ disk }, fileBytes(disk, index).length - fromEnd, 1, index);
    let bytesRead = 0;
    const count = (bytes: number): Promise<boolean> => ((bytesRead += bytes), pause());
    const { batches } = valueOf(await log.integrity.checkPart(at(last), log.logEndOffset, count));
    expect(batches.map(({ baseOffset }) => baseOffset)).toEqual([last]);
    expect(bytesRead).toBeLessThan(CHUNK_BYTES);
  });

  it('ends a checked part after 2,048 batches', async () => {
    const log = open(createMemoryDisk(), { config: { ...SMALL, segmentBytes: 1_000_000, segmentIndexBytes: 100_000 } });
    fill(log, 2050);
    const first = valueOf(await log.integrity.checkPart(at(0), log.logEndOffset, pause));
    const second = valueOf(await log.integrity.checkPart(first.upTo, log.logEndOffset, pause));
    expect([first.batches.length, second.batches.length, second.upTo]).toEqual([2048, 2, log.logEndOffset]);
  });

  it('restores the bytes from a replica with other segment boundaries, and quarantines the corrupt ones', async () => {
    const victim = replica();
    const healthy = replica(300);
    const original = fileBytes(victim.disk, logName(0));
    victim.disk.overwrite(`${DIR}/${logName(0)}`, BATCH_BYTES, Buffer.alloc(6 * BATCH_BYTES, 7));
    await repair(victim, [healthy]);
    expect(fileBytes(victim.disk, logName(0))).toEqual(original);
    expect(contents(victim.log)).toEqual(contents(healthy.log));
    const saved = victim.disk.list(DIR).filter((name) => name.endsWith('.quarantined'));
    expect(saved.map((name) => fileBytes(victim.disk, name))).toEqual([Buffer.alloc(6 * BATCH_BYTES, 7)]);
  });

  it('repairs what has a copy, from replicas that are corrupt elsewhere, and leaves the rest in place', async () => {
    const first = replica();
    const second = replica();
    for (const each of [first, second]) flip(each, 4 * BATCH_BYTES + 9);
    const expected = fileBytes(first.disk, logName(0));
    flip(first, 7 * BATCH_BYTES + 70);
    flip(second, 8 * BATCH_BYTES + 16);
    await repair(first, [second]);
    await repair(second, [first]);
    for (const each of [first, second]) {
      expect(fileBytes(each.disk, logName(0))).toEqual(expected);
      expect(each.log.integrity.corruptRanges()).toMatchObject([{ from: 8, upTo: 10 }]);
    }
  });

  it('repairs the start of a range, which frees the last copy of a batch between two corrupt ones', async () => {
    const first = replica();
    const second = replica();
    const original = fileBytes(first.disk, logName(0));
    flip(first, 3 * BATCH_BYTES + 70);
    flip(first, 5 * BATCH_BYTES + 4);
    flip(second, 4 * BATCH_BYTES + 70);
    expect([await scan(first), await scan(second)]).toEqual([['6..12'], ['8..10']]);
    await repair(first, [second]);
    expect(await scan(first)).toEqual(['10..12']);
    await repair(second, [first]);
    await repair(first, [second]);
    for (const { disk } of [first, second]) expect(fileBytes(disk, logName(0))).toEqual(original);
  });

  it('rejects a copy from another leader epoch', async () => {
    const victim = replica();
    const disk = createMemoryDisk();
    const diverged = { disk, log: open(disk) };
    fill(diverged.log, 30, { epoch: 3 });
    flip(victim, 7 * BATCH_BYTES + 70);
    await repair(victim, [diverged]);
    expect(await scan(victim)).toEqual(['14..16']);
  });

  it('treats a read error as corruption', async () => {
    const victim = replica();
    victim.disk.fail({ operation: 'pread', pathIncludes: logName(0), code: 'EIO', times: 2 });
    expect(valueOf(await victim.log.integrity.scan(at(0), pause)).corruptRanges).toMatchObject([
      { from: 0, upTo: 2, reason: 'read error' },
    ]);
  });

  it.each(['index', 'timeindex'])('finds and rebuilds a corrupt .%s file', async (kind) => {
    const victim = replica();
    const name = logName(0).replace('log', kind);
    const original = fileBytes(victim.disk, name);
    const isIntact = async () => valueOf(await victim.log.integrity.scan(at(0), pause)).hasIntactIndexes;
    expect(await isIntact()).toBe(true);
    flip(victim, 7, 4, name);
    expect(await isIntact()).toBe(false);
    valueOf(await victim.log.integrity.rebuildIndexes(at(0), pause));
    expect(fileBytes(victim.disk, name)).toEqual(original);
  });

  it('does not truncate at a corrupt closed segment when it starts', async () => {
    const { disk, log } = replica();
    const healthy = replica();
    await log.close();
    flip({ disk }, fileBytes(disk, logName(0)).length - BATCH_BYTES + 16);
    const victim = { disk, log: open(disk, { cleanShutdown: true, isCheckpointed: true, recoveryPoint: at(60) }) };
    expect(victim.log.logEndOffset).toBe(60);
    await repair(victim, [healthy]);
    expect(contents(victim.log)).toEqual(contents(healthy.log));
  });

  it('truncates its active segment whatever has flipped in the segment before', () => {
    for (let position = 0; position < 3 * BATCH_BYTES; position += 1) {
      const disk = createMemoryDisk();
      const log = open(disk);
      for (let index = 0; index < 5; index += 1) {
        if (index === 3) log.roll();
        valueOf(
          log.appendAsLeader(batch(2, { producerId: producerId(7), producerEpoch: 0, baseSequence: 2 * index }), 0),
        );
      }
      flip({ disk }, position, 0x40);
      log.truncateTo(at(8));
      expect([position, log.logEndOffset]).toEqual([position, 8]);
    }
  });

  it.each([true, false])(
    'starts with any flip in a closed segment (snapshots: %s), and invents no producer',
    async (hasSnapshots) => {
      const options = { config: { ...SMALL, indexIntervalBytes: 100 }, logger: silentLogger };
      for (let bit = 0; bit < 5 * BATCH_BYTES * 8; bit += 1) {
        const disk = createMemoryDisk();
        const log = open(disk, options);
        for (let index = 0; index < 6; index += 1) {
          if (index === 5) log.roll();
          const producer = { producerId: producerId(7), producerEpoch: 0, baseSequence: 2 * index };
          valueOf(log.appendAsLeader(batch(2, producer), 0));
        }
        await log.close();
        flip({ disk }, bit >> 3, 1 << (bit % 8));
        for (const name of disk.list(DIR))
          if (!hasSnapshots && name.endsWith('.snapshot')) disk.removeFile(`${DIR}/${name}`);
        const started = open(disk, { ...options, cleanShutdown: true, isCheckpointed: true, recoveryPoint: at(12) });
        const producers = [...started.producers()].map((each) => [each.producerId, each.epoch]);
        expect([bit, producers, started.lastStableOffset(started.logEndOffset)]).toEqual([bit, [[7, 0]], 12]);
      }
    },
  );
});

describe('the repair of a compacted log', () => {
  const SEGMENTS: readonly (readonly Row[])[] = [
    [
      ['deleted', 'old'],
      ['a', '1'],
    ],
    [
      ['deleted', null],
      ['b', '1'],
    ],
    [['a', '2']],
  ];

  /** Segments at offsets 0, 2 and 4, of one batch each, which compaction does not merge. */
  async function table(): Promise<Replica> {
    const disk = createMemoryDisk();
    const log = open(disk, { config: { ...SMALL, segmentBytes: 110 } });
    const writer = new TableWriter();
    for (const rows of SEGMENTS) await writer.append(log, { rows });
    log.roll();
    return { disk, log };
  }

  async function expireTombstones({ log }: Replica): Promise<void> {
    await compact(log, { upTo: at(4) });
    await compact(log, { now: later(5000) });
  }

  const keysOf = async ({ log }: Replica) => (await recordsOf(log)).map(({ key }) => key?.toString());

  it('returns no checksum that differs between a compacted replica and one that is not compacted yet', async () => {
    const dirty = await table();
    const compacted = await table();
    await compact(compacted.log);
    const checksums = async ({ log }: Replica) => {
      const { integrity, logEndOffset } = log;
      const parts = integrity.segmentOffsets().map((base) => integrity.checkPart(base, logEndOffset, pause));
      return (await Promise.all(parts)).flatMap((part) => valueOf(part).batches);
    };
    const before = await checksums(dirty);
    const after = await checksums(compacted);
    expect(after.some(({ crc }) => crc === undefined)).toBe(true);
    expect(before).toMatchObject(
      before.map(({ baseOffset }) => after.find((each) => each.baseOffset === baseOffset) ?? {}),
    );
  });

  /** One segment with five batches of the same size, at offsets 0, 2, 3, 5 and 6. */
  async function withGaps(): Promise<Replica> {
    const disk = createMemoryDisk();
    const log = open(disk, { config: { ...SMALL, segmentBytes: 1000 }, logger: silentLogger });
    const writer = new TableWriter();
    for (const key of 'axbcxxd') await writer.append(log, { rows: [[key, '1']] });
    log.roll();
    await compact(log);
    return { disk, log };
  }

  it('restores two replicas between which every batch has one intact copy, whichever side of a gap is corrupt', async () => {
    const original = fileBytes((await withGaps()).disk, logName(0));
    for (let mask = 0; mask < 2 ** 5; mask += 1) {
      const first = await withGaps();
      const second = await withGaps();
      for (let index = 0; index < 5; index += 1)
        flip(mask & (1 << index) ? first : second, (index * original.length) / 5 + 65);
      for (let round = 0; round < 5; round += 1) {
        await repair(first, [second], true);
        await repair(second, [first], true);
      }
      for (const { disk } of [first, second]) expect([mask, fileBytes(disk, logName(0))]).toEqual([mask, original]);
    }
  });

  it('does not bring back a key whose tombstone the source has removed', async () => {
    const victim = await table();
    const source = await table();
    await expireTombstones(source);
    flip(victim, 70, 1, logName(2));
    await repair(victim, [source], true, 2);
    expect(await keysOf(victim)).toEqual(['b', 'a']);
  });

  it('does not bring back a key from a source that has not compacted yet', async () => {
    const victim = await table();
    const source = await table();
    await expireTombstones(victim);
    flip(victim, 30);
    await repair(victim, [source], true);
    expect(await scan(victim)).toEqual(['0..2']);
    await expireTombstones(source);
    await repair(victim, [source], true);
    expect([await scan(victim), await keysOf(victim)]).toEqual([[], ['b', 'a']]);
  });
});
