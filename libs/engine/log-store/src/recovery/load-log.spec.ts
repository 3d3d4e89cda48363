import { crc32c } from '@milena/bytes';
import { DiskError } from '@milena/platform';
import { createMemoryDisk, createRecordingLogger, type MemoryDisk } from '@milena/platform/testing';
import { writeFile } from '../checkpoints/small-file';
import type { LogConfig } from '../base/log-config';
import { segmentFileName } from '../base/segment-files';
import { compact, recordsOf, TableWriter } from '../testing/keyed-log';
import {
  at,
  batch,
  corruptFile,
  DIR,
  fill,
  idempotent,
  loseTail,
  open,
  readNow,
  SMALL,
  valueOf,
  queueFailureOf,
} from '../testing/log-fixture';
import type { PartitionLog } from '../log/partition-log';
import type { PartitionLogOptions } from '../base/log-options';

const BATCH_BYTES = batch(2).length;
const EPOCH_AT = 15;
const MAGIC_AT = 16;
const EPOCHS = `${DIR}/leader-epoch-checkpoint`;
const STOPPED = { cleanShutdown: true, recoveryPoint: at(60) };
const name = (base: number, kind: Parameters<typeof segmentFileName>[1] = 'log') => segmentFileName(at(base), kind);
const path = (...file: Parameters<typeof name>) => `${DIR}/${name(...file)}`;
const epochsOf = (log: PartitionLog) => [0, 20, 40, 59].map((each) => log.epochAt(at(each)));
const snapshotsOf = (disk: MemoryDisk) =>
  disk
    .list(DIR)
    .filter((each) => each.endsWith('.snapshot'))
    .map((each) => parseInt(each));

function removeEpochMarker(disk: MemoryDisk): void {
  for (const each of disk.list(DIR)) if (each.startsWith('epochs-')) disk.removeFile(`${DIR}/${each}`);
}

function batchAt(offset: number): Buffer {
  const bytes = Buffer.from(batch(2));
  bytes.writeBigInt64BE(BigInt(offset));
  return bytes;
}

/** Returns a batch that consists of only a header, as compaction leaves it. */
function emptyBatchAt(offset: number): Buffer {
  const bytes = batch(1, { baseOffset: at(offset), partitionLeaderEpoch: 2 }).subarray(0, 61);
  bytes.writeInt32BE(49, 8);
  bytes.writeUInt32BE(crc32c(bytes.subarray(21)), 17);
  return bytes;
}

/** Writes segments at 0, 20 and 40, of ten batches each, in epochs 0, 1 and 2. */
async function written(disk = createMemoryDisk()): Promise<MemoryDisk> {
  const log = open(disk);
  for (const epoch of [0, 1, 2]) {
    if (epoch > 0) log.roll();
    fill(log, 9, { epoch });
    valueOf(log.appendAsLeader(idempotent(2, 2 * epoch), epoch));
  }
  await log.close();
  return disk;
}

function reopened(disk: MemoryDisk, options: Partial<PartitionLogOptions> = {}) {
  const log = open(disk, options);
  const isQuarantined = disk.list(DIR).some((each) => each.endsWith('.quarantined'));
  return { log, end: log.logEndOffset, recoveryPoint: log.recoveryPoint, isQuarantined, ...log.recovery };
}

describe('recovery quarantines what it removes', () => {
  it.each([8, 9])('for a bit flip in the length, magic, CRC or records of batch %i of ten', async (index) => {
    const bytes = [8, 9, 10, 11, MAGIC_AT, 20, BATCH_BYTES - 1];
    for (const [byte, bit] of bytes.flatMap((each) => [0, 1, 2, 3, 4, 5, 6, 7].map((one) => [each, one] as const))) {
      const disk = await written();
      disk.flipBits(path(40), index * BATCH_BYTES + byte, 1 << bit);
      const { end, isQuarantined } = reopened(disk);
      expect({ byte, bit, end, isQuarantined }).toEqual({ byte, bit, end: 40 + 2 * index, isQuarantined: true });
    }
  });

  it('except for a torn last append, wherever it was cut', async () => {
    for (let missing = 1; missing < BATCH_BYTES; missing += 1) {
      const disk = await written();
      corruptFile(disk, name(40), (bytes) => bytes.subarray(0, -missing));
      expect(reopened(disk)).toMatchObject({ end: 58, isQuarantined: false });
    }
  });

  it('for an empty batch with a corrupt length', async () => {
    const disk = await written();
    const empty = emptyBatchAt(60);
    empty.writeInt32BE(49 + 256, 8);
    corruptFile(disk, name(40), (bytes) => Buffer.concat([bytes, empty]));
    expect(reopened(disk)).toMatchObject({ end: 60, isQuarantined: true });
  });

  it('for a complete but invalid header, and for a batch whose offset decreases', async () => {
    for (const tail of [Buffer.alloc(61, 1), batch(2, { baseOffset: at(59), partitionLeaderEpoch: 2 })]) {
      const disk = await written();
      corruptFile(disk, name(40), (bytes) => Buffer.concat([bytes, tail]));
      expect(reopened(disk)).toMatchObject({ end: 60, isQuarantined: true });
    }
  });

  it.each([
    [10, true],
    [0, false],
  ])('for a segment of %i batches after a torn one: %s', async (batches, isQuarantined) => {
    const disk = await written();
    corruptFile(disk, name(20), (bytes) => Buffer.concat([bytes, Buffer.alloc(5)]));
    corruptFile(disk, name(40), (bytes) => bytes.subarray(0, batches * BATCH_BYTES));
    expect(reopened(disk)).toMatchObject({ end: 40, isQuarantined, truncatedBytes: 5 + batches * BATCH_BYTES });
  });

  it('for everything after a segment that looks like a placeholder, in a log without checkpoints', async () => {
    const disk = await written();
    writeFile(disk, path(20), Buffer.alloc(60));
    expect(reopened(disk)).toMatchObject({ end: 20, isQuarantined: true });
  });

  it('for everything after a segment that overlaps the previous one', async () => {
    const disk = await written();
    writeFile(disk, path(30), Buffer.alloc(0));
    expect(reopened(disk)).toMatchObject({ end: 40, isQuarantined: true });
  });
});

describe('the recovery point', () => {
  it.each([true, false])(
    'above the log end offset proves data loss only after a clean shutdown: %s',
    async (cleanShutdown) => {
      expect(reopened(await written(), { cleanShutdown, recoveryPoint: at(70) }).lostDurableData).toBe(cleanShutdown);
    },
  );

  it("at a segment's base offset skips the previous segment, retains the snapshot there and deletes later ones", async () => {
    const disk = await written();
    const logger = createRecordingLogger();
    expect(reopened(disk, { recoveryPoint: at(40), logger }).scannedSegments).toBe(1);
    expect([snapshotsOf(disk), logger.lines]).toEqual([[20, 40], []]);
  });

  it('in the checkpoint is ignored after a clean shutdown, unless the log had to be truncated', async () => {
    const disk = await written();
    expect(reopened(disk, { cleanShutdown: true }).recoveryPoint).toBe(60);
    expect(snapshotsOf(disk)).toEqual([20, 40, 60]);
    corruptFile(disk, name(40), (bytes) => bytes.subarray(0, -1));
    expect(reopened(disk, { cleanShutdown: true })).toMatchObject({ end: 58, recoveryPoint: 0 });
  });
});

describe.each([1, 4_096])(
  'a flipped base offset in the last batch, with an index entry every %i bytes',
  (indexIntervalBytes) => {
    const config = { ...SMALL, indexIntervalBytes };

    async function flipped(batches: number, bit: number): Promise<MemoryDisk> {
      const disk = createMemoryDisk();
      const log = open(disk, { config });
      fill(log, 20);
      log.roll();
      fill(log, batches);
      await log.close();
      corruptFile(disk, name(40), (bytes) => {
        const position = bytes.length - BATCH_BYTES + (bit >> 3);
        bytes.writeUInt8(bytes.readUInt8(position) ^ (1 << (bit % 8)), position);
        return bytes;
      });
      return disk;
    }

    it.each([1, 5])('of %i is truncated and reported as a loss after a clean shutdown', async (batches) => {
      const end = 40 + 2 * batches;
      for (let bit = 0; bit < 64; bit += 1) {
        const found = reopened(await flipped(batches, bit), { config, cleanShutdown: true, recoveryPoint: at(end) });
        expect({ bit, ...found }).toMatchObject({ bit, end: end - 2, lostDurableData: true, isQuarantined: true });
      }
    });

    it.each([
      [1, true],
      [5, true],
      [1, false],
      [5, false],
    ])('of %i is truncated without a recovery point (clean: %s)', async (batches, cleanShutdown) => {
      for (let bit = 0; bit < 64; bit += 1) {
        const found = reopened(await flipped(batches, bit), { config, cleanShutdown });
        expect({ bit, ...found }).toMatchObject({ bit, end: 38 + 2 * batches, isQuarantined: true });
      }
    });
  },
);

it('crash recovery truncates at a flipped base offset in any batch, also the last one of a closed segment', async () => {
  for (const offset of [20, 30, 38, 40, 58]) {
    for (let bit = 0; bit < 64; bit += 1) {
      const disk = await written();
      const base = offset - (offset % 20);
      disk.flipBits(path(base), ((offset - base) / 2) * BATCH_BYTES + (bit >> 3), 1 << (bit % 8));
      expect({ bit, end: reopened(disk).end }).toEqual({ bit, end: offset });
    }
  }
});

describe('a last batch after a real offset gap that looks like a flipped bit', () => {
  async function expectRetained(disk: MemoryDisk, log: PartitionLog): Promise<void> {
    const end = log.logEndOffset;
    await log.flush();
    for (const mode of ['lose-unsynced', 'keep'] as const) {
      disk.crash(mode);
      expect(reopened(disk)).toMatchObject({ end, truncatedBytes: 0 });
    }
  }

  it.each([
    ['in one append', [[0, 6]], 8],
    ['in an append of its own', [[0], [6]], 8],
    ['after a truncation', [[0, 6, 8], [10]], 8],
    ['after a truncation to an earlier gap', [[0, 6], [24]], 8],
    ['as the first batch', [[4]], 6],
  ])('survives crashes of a follower that received it %s', async (_name, appends, end) => {
    const disk = createMemoryDisk();
    const log = open(disk);
    await log.flush();
    for (const offsets of appends) valueOf(log.appendAsFollower(Buffer.concat(offsets.map(batchAt))));
    log.truncateTo(at(end));
    expect(log.logEndOffset).toBe(end);
    await expectRetained(disk, log);
  });

  it('survives crashes after a truncation into a compacted segment', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    const writer = new TableWriter();
    for (const key of ['a', 'b', 'a', 'c', 'b', 'd']) await writer.append(log, { rows: [[key, 'value']] });
    log.roll();
    await compact(log);
    log.truncateTo(at(3));
    expect((await recordsOf(log)).map(({ offset }) => offset)).toEqual([2]);
    await expectRetained(disk, log);
  });

  it('does not hide a flipped bit in a later batch', async () => {
    const disk = createMemoryDisk();
    valueOf(open(disk).appendAsFollower(Buffer.concat([0, 6, 8].map(batchAt))));
    disk.crash('keep');
    disk.flipBits(path(0), 2 * BATCH_BYTES + 7, 0x10);
    expect(reopened(disk)).toMatchObject({ end: 8, isQuarantined: true });
  });
});

it.each([
  ['no segment is unsynced', []],
  ['only the next segment is unsynced', [path(10, 'unsynced')]],
])("a batch between two offset gaps of Kafka's cleaner survives a crash if %s", (_name, markers) => {
  const disk = createMemoryDisk();
  disk.makeDirectory(DIR);
  writeFile(disk, path(0), Buffer.concat([0, 6].map(batchAt)));
  writeFile(disk, path(10), batchAt(10));
  for (const marker of markers) writeFile(disk, marker, Buffer.alloc(0));
  expect(reopened(disk, { isCheckpointed: true })).toMatchObject({ end: 12, truncatedBytes: 0 });
});

it('with recovery rules, the log ends before a batch whose leader epoch has a flipped bit', async () => {
  const disk = await written();
  disk.flipBits(path(40), 9 * BATCH_BYTES + EPOCH_AT, 1);
  const recoveryRules = { accepts: () => true, beforeCut: () => undefined };
  expect(reopened(disk, { recoveryRules }).end).toBe(58);
});

it('a last batch whose base offset has several corrupt bits is truncated after a clean shutdown', async () => {
  const disk = createMemoryDisk();
  const config = { ...SMALL, indexIntervalBytes: 4096 };
  const log = open(disk, { config });
  fill(log, 5);
  await log.close();
  disk.flipBits(path(0), 4 * BATCH_BYTES + 6, 0x35);
  const found = reopened(disk, { config, cleanShutdown: true, recoveryPoint: at(10) });
  expect(found).toMatchObject({ end: 8, lostDurableData: true, isQuarantined: true });
});

describe('a base offset that has moved up in the last batch but one', () => {
  async function movedUp(config: LogConfig): Promise<MemoryDisk> {
    const disk = createMemoryDisk();
    const log = open(disk, { config });
    fill(log, 10);
    await log.close();
    corruptFile(disk, name(0), (bytes) => {
      bytes.writeBigInt64BE(16n + 1024n, 8 * BATCH_BYTES);
      return bytes;
    });
    return disk;
  }

  it('is left to the scrubber if the segment needs no recovery, also without a recovery point', async () => {
    const config = { ...SMALL, indexIntervalBytes: 4096 };
    expect(reopened(await movedUp(config), { config, cleanShutdown: true })).toMatchObject({
      end: 20,
      truncatedBytes: 0,
    });
  });

  it.each([true, false])('is where recovery truncates, and the loss is reported (clean: %s)', async (cleanShutdown) => {
    // The batch has the last index entry, so its segment is recovered after a clean shutdown too.
    const found = reopened(await movedUp(SMALL), { cleanShutdown, recoveryPoint: at(20) });
    expect(found).toMatchObject({ end: 16, lostDurableData: true, isQuarantined: true });
  });
});

describe('after a clean shutdown, a last segment with an offset gap', () => {
  async function withGap(config: LogConfig, offsets: readonly number[]): Promise<MemoryDisk> {
    const disk = createMemoryDisk();
    const log = open(disk, { config });
    valueOf(log.appendAsFollower(Buffer.concat(offsets.map(batchAt))));
    await log.close();
    return disk;
  }

  it.each([1, 4_096])(
    'is not scanned, also without a recovery point (an index entry every %i bytes)',
    async (indexIntervalBytes) => {
      const config = { ...SMALL, indexIntervalBytes };
      const found = reopened(await withGap(config, [0, 6, 8]), { config, cleanShutdown: true });
      expect(found).toMatchObject({ end: 10, scannedSegments: 0 });
    },
  );

  it('is not truncated at a raised base offset if the recovery point confirms the last batch', async () => {
    const config = { ...SMALL, indexIntervalBytes: 4096 };
    const disk = await withGap(config, [0, 6, 8, 10]);
    disk.flipBits(path(0), 2 * BATCH_BYTES + 6, 4);
    const found = reopened(disk, { config, cleanShutdown: true, recoveryPoint: at(12) });
    expect(found).toMatchObject({ end: 12, truncatedBytes: 0 });
  });
});

describe.each([true, false])('a segment with an offset overflow (checkpointed: %s)', (isCheckpointed) => {
  const far = 2 ** 31 + 10;

  it.each([
    ['a batch', batchAt(far)],
    ['an empty batch', emptyBatchAt(far)],
  ])('in %s is rejected untouched', (_name, overflowing) => {
    const disk = createMemoryDisk();
    disk.makeDirectory(DIR);
    writeFile(disk, path(0), Buffer.concat([batchAt(0), overflowing]));
    writeFile(disk, path(far + 2), batchAt(far + 2));
    writeFile(disk, EPOCHS, Buffer.from('0\n1\n0 0\n'));
    const options = { cleanShutdown: true, isCheckpointed, recoveryPoint: at(far + 4) };
    expect(() => open(disk, options)).toThrow(
      `Cannot load ${path(0)}: the batch at position ${BATCH_BYTES} is more than 2^31`,
    );
    expect(disk.list(DIR).filter((each) => /\.(log|quarantined)$/.test(each))).toEqual([name(0), name(far + 2)]);
  });
});

it.each([[[1_000, 2 ** 31 + 500]], [[2 ** 31 - 10, 2 ** 31 + 10]], [[1_000, 2 ** 32, 2 ** 32 + 2]]])(
  'one append of batches at %j, too far ahead for the next segment, survives a crash',
  (offsets) => {
    const disk = createMemoryDisk();
    const log = open(disk);
    for (const each of [[0], offsets]) valueOf(log.appendAsFollower(Buffer.concat(each.map(batchAt))));
    disk.crash('keep');
    expect(reopened(disk)).toMatchObject({ end: log.logEndOffset, truncatedBytes: 0 });
  },
);

describe('a segment that spans 2^31 offsets, the most that its indexes allow,', () => {
  const BASE = 100;
  const NEXT = BASE + 2 ** 31;

  /** Writes the segment and one batch at offset `following`, and kills the process. */
  function followedBy(following: number): MemoryDisk {
    const disk = createMemoryDisk();
    const log = open(disk, { logStartOffset: at(BASE) });
    for (const offset of [BASE, NEXT - 2, following]) valueOf(log.appendAsFollower(batchAt(offset)));
    disk.crash('keep');
    return disk;
  }

  it('survives a crash', () => {
    expect(reopened(followedBy(NEXT))).toMatchObject({ end: NEXT + 2, truncatedBytes: 0 });
  });

  it('is truncated at a corrupt last batch, which is not mistaken for an offset overflow', () => {
    const disk = followedBy(NEXT);
    disk.flipBits(path(BASE), 2 * BATCH_BYTES - 1, 1);
    expect(reopened(disk)).toMatchObject({ end: BASE + 2, isQuarantined: true });
  });

  it('ends the log if a power failure has emptied it', () => {
    const disk = followedBy(NEXT);
    corruptFile(disk, name(BASE), () => Buffer.alloc(0));
    expect(reopened(disk)).toMatchObject({ end: BASE, isQuarantined: true });
  });

  it('ends the log if it has lost its tail and the empty segment before a wider gap', () => {
    const disk = followedBy(2 * NEXT);
    loseTail(disk, BASE);
    disk.removeFile(path(NEXT));
    expect(reopened(disk)).toMatchObject({ end: BASE + 2, isQuarantined: true });
  });
});

it('an offset gap between earlier batches stays, also if a corrupt checkpoint has a recovery point in it', async () => {
  const disk = await written();
  corruptFile(disk, name(40), (bytes) => {
    // As on a follower of a compacted topic: the last two batches begin at 66 and 68 instead of 56 and 58.
    for (const index of [8, 9]) bytes.writeBigInt64BE(BigInt(50 + 2 * index), index * BATCH_BYTES);
    return bytes;
  });
  disk.removeFile(path(40, 'index'));
  expect(reopened(disk, { cleanShutdown: true, recoveryPoint: at(58) })).toMatchObject({ end: 70, truncatedBytes: 0 });
});

describe('leader epochs are rebuilt from the batches', () => {
  it.each([
    ['after a crash', {}],
    ['with recovery rules', { ...STOPPED, recoveryRules: { accepts: () => true, beforeCut: () => undefined } }],
  ])('%s, whatever the checkpoint contains', async (_name, options) => {
    const disk = await written();
    writeFile(disk, EPOCHS, Buffer.from('0\n2\n0 0\n2 30\n'));
    expect(epochsOf(open(disk, options))).toEqual([0, 1, 2, 2]);
  });

  it('in a recovered segment, even if the checkpoint has an epoch without records there', async () => {
    const disk = await written();
    writeFile(disk, EPOCHS, Buffer.from('0\n3\n0 0\n1 20\n3 50\n'));
    expect(epochsOf(open(disk, { recoveryPoint: at(40) }))).toEqual([0, 1, 2, 2]);
  });

  it('in a recovered segment whose only batch contradicts the checkpoint, without the epoch marker', async () => {
    const disk = await written();
    loseTail(disk, 40);
    removeEpochMarker(disk);
    writeFile(disk, EPOCHS, Buffer.from('0\n3\n0 0\n1 20\n3 40\n'));
    expect(open(disk, { recoveryPoint: at(40) })).toMatchObject({ logEndOffset: 42, latestEpoch: 2 });
  });

  it('without moving the start of an epoch that began in an earlier segment', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 10);
    log.roll();
    fill(log, 10);
    await log.close();
    writeFile(disk, EPOCHS, Buffer.from('0\n2\n0 0\n3 30\n'));
    const recovered = open(disk, { recoveryPoint: at(20) });
    expect([recovered.epochAt(at(0)), recovered.latestEpoch]).toEqual([0, 0]);
  });

  it.each([true, false])(
    'without their checkpoint, and only a segment without its index is recovered (epoch marker: %s)',
    async (hasMarker) => {
      const disk = await written();
      if (!hasMarker) removeEpochMarker(disk);
      for (const gone of [EPOCHS, path(20, 'index')]) disk.removeFile(gone);
      const { log, scannedSegments } = reopened(disk, STOPPED);
      expect([epochsOf(log), scannedSegments]).toEqual([[0, 1, 2, 2], 1]);
    },
  );

  it('except for batches without an epoch', () => {
    const disk = createMemoryDisk();
    valueOf(open(disk).appendAsFollower(batch(2, { partitionLeaderEpoch: -1 })));
    expect(open(disk)).toMatchObject({ logEndOffset: 2, latestEpoch: -1 });
  });
});

describe('after a clean shutdown, corruption that the indexes do not reveal is truncated when it is found', () => {
  async function rotten(index: number): Promise<MemoryDisk> {
    const disk = createMemoryDisk();
    const log = open(disk, {
      config: { ...SMALL, segmentBytes: 1 << 23, segmentIndexBytes: 1 << 12, indexIntervalBytes: 1 << 21 },
    });
    for (let each = 0; each < 6; each += 1) valueOf(log.appendAsLeader(large(), Math.min(each, 1)));
    await log.close();
    disk.flipBits(path(0), index * large().length + MAGIC_AT, 0x40);
    return disk;
  }
  const large = () => batch(1, { records: [{ value: Buffer.alloc(600_000) }] });

  it('at the end of the log', async () => {
    expect(reopened(await rotten(5), STOPPED)).toMatchObject({ end: 5, isQuarantined: true });
  });

  it('while rebuilding the leader epochs', async () => {
    const disk = await rotten(3);
    disk.removeFile(EPOCHS);
    expect(reopened(disk, STOPPED)).toMatchObject({ end: 3, isQuarantined: true });
  });

  it('and the leader epoch of a removed batch does not overrule that of a retained one', async () => {
    const disk = await rotten(3);
    disk.removeFile(EPOCHS);
    removeEpochMarker(disk);
    for (const byte of [EPOCH_AT, 100]) disk.flipBits(path(0), 2 * large().length + byte, 1);
    expect(open(disk, STOPPED)).toMatchObject({ logEndOffset: 2, latestEpoch: 1 });
  });
});

describe('a corrupt closed segment in a log directory with checkpoints', () => {
  /** Starts with a flipped bit in the fifth batch of the segment at 20, and without the `removed` files. */
  async function started(byte: number, removed: readonly string[], options: Partial<PartitionLogOptions> = STOPPED) {
    const disk = await written();
    disk.flipBits(path(20), 4 * BATCH_BYTES + byte, 0x40);
    for (const each of removed) disk.removeFile(each);
    const { log, end, isQuarantined } = reopened(disk, { ...options, isCheckpointed: true });
    return { end, isQuarantined, corrupt: log.integrity.corruptRanges().map(({ from, upTo }) => `${from}..${upTo}`) };
  }

  it('is not scanned at startup while its indexes are intact', async () => {
    expect(await started(BATCH_BYTES - 1, [])).toEqual({ end: 60, isQuarantined: false, corrupt: [] });
  });

  it.each([BATCH_BYTES - 1, EPOCH_AT])('stays for repair if an index rebuild finds a flip in byte %i', async (byte) => {
    expect(await started(byte, [path(20, 'index')])).toEqual({ end: 60, isQuarantined: false, corrupt: ['20..40'] });
  });

  it.each([
    ['it was not fsynced before a crash', [], { recoveryPoint: at(20) }],
    ['the leader epochs must be rebuilt from it', [EPOCHS, path(20, 'index')], STOPPED],
  ])('is truncated if %s', async (_name, removed, options) => {
    expect(await started(BATCH_BYTES - 1, removed, options)).toEqual({ end: 28, isQuarantined: true, corrupt: [] });
  });
});

it.each([{}, STOPPED])('a read error is never mistaken for corruption: %j', async (options) => {
  for (let failing = 1, hasFailed = true; hasFailed; failing += 1) {
    const disk = await written();
    disk.removeFile(EPOCHS);
    const openFile = disk.open.bind(disk);
    let reads = 0;
    disk.open = (...how) => {
      const file = openFile(...how);
      const pread: typeof file.pread = (...what) => {
        if (file.path.endsWith('.log') && (reads += 1) === failing) throw new DiskError('EIO', file.path, 'pread');
        return file.pread(...what);
      };
      return { ...file, pread };
    };
    const outcome = await Promise.resolve()
      .then(() => open(disk, options).logEndOffset)
      .catch((error: DiskError) => error.code);
    hasFailed = reads >= failing;
    expect(outcome).toBe(hasFailed ? 'EIO' : 60);
  }
});

it.each<[string, Partial<PartitionLogOptions>, readonly string[], boolean]>([
  ['nothing after a clean shutdown', STOPPED, [], false],
  ['a rebuilt index', STOPPED, [path(40, 'index')], true],
  ['rebuilt leader epochs', STOPPED, [EPOCHS], true],
  ['leader epochs truncated by a higher log start offset', { ...STOPPED, logStartOffset: at(25) }, [], true],
  ['everything after a crash', { recoveryPoint: at(60) }, [], true],
])('the first flush syncs %s', async (_name, options, removed, isSynced) => {
  const operations = new Set<string>();
  const disk = await written(createMemoryDisk({ onChange: (operation) => operations.add(operation) }));
  for (const each of removed) disk.removeFile(each);
  operations.clear();
  await open(disk, options).flush();
  expect(operations.has('fdatasync')).toBe(isSynced);
});

it('a first segment that is re-created after a clean shutdown is fsynced by the first flush', async () => {
  const disk = createMemoryDisk();
  disk.makeDirectory(DIR);
  await disk.fsyncDirectory('/');
  writeFile(disk, EPOCHS, Buffer.from('0\n0\n'));
  await open(disk, { cleanShutdown: true }).flush();
  expect(disk.listDurable(DIR)).toContain(name(0));
});

it('segments are loaded in offset order, regardless of the directory listing order', async () => {
  const disk = await written();
  const list = disk.list.bind(disk);
  disk.list = (dir) => list(dir).toReversed();
  expect(reopened(disk)).toMatchObject({ end: 60, truncatedBytes: 0 });
});

describe('truncation', () => {
  it('retains the producer snapshot at the new log end offset; a full truncation retains none', async () => {
    const disk = await written();
    const log = open(disk, STOPPED);
    log.truncateTo(at(40));
    expect(snapshotsOf(disk)).toEqual([20, 40]);
    log.truncateFullyAndStartAt(at(30));
    expect(snapshotsOf(disk)).toEqual([]);
  });

  it('of the entire log does not leave the old producers if it is interrupted before it deletes their snapshots', async () => {
    const disk = await written();
    const log = open(disk, STOPPED);
    disk.fail({ operation: 'removeFile', code: 'EIO', pathIncludes: '.snapshot', times: 1 });
    log.truncateFullyAndStartAt(at(20));
    expect(await queueFailureOf(log)).toBe('EIO');
    disk.crash('keep');
    const recovered = open(disk);
    expect([recovered.logEndOffset, [...recovered.producers()]]).toEqual([20, []]);
  });

  it.each([0, 20, 40])('of the entire log keeps its start if it fails to remove the segment at %i', async (base) => {
    const disk = await written();
    const log = open(disk, STOPPED);
    disk.fail({ operation: 'rename', code: 'EIO', pathIncludes: name(base), times: 1 });
    log.truncateFullyAndStartAt(at(0));
    expect(await queueFailureOf(log)).toBe('EIO');
    disk.crash('keep');
    expect(open(disk)).toMatchObject({ logStartOffset: 0, logEndOffset: base + 20 });
  });

  it('below the first segment restarts the log at that offset', () => {
    const log = open(undefined, { logStartOffset: at(10) });
    fill(log, 1);
    expect(log.truncateTo(at(4))).toBe(true);
    fill(log, 1);
    expect(readNow(log, { from: at(4), upTo: at(6), maxBytes: 999, minOneBatch: true })).toMatchObject({
      value: { nextOffset: 6 },
    });
  });

  it("into the offset gap after a segment's last batch removes nothing from that segment", () => {
    const log = open();
    fill(log, 1);
    valueOf(log.appendAsFollower(batch(2, { baseOffset: at(10) })));
    for (const to of [8, 5]) log.truncateTo(at(to));
    expect([log.logEndOffset, log.sizeInBytes]).toEqual([5, BATCH_BYTES]);
  });

  it("into the offset gap after a segment's last batch succeeds although an earlier batch is corrupt", () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 6);
    valueOf(log.appendAsFollower(batchAt(20)));
    log.truncateTo(at(18));
    disk.flipBits(path(0), BATCH_BYTES + MAGIC_AT, 0x40);
    log.truncateTo(at(15));
    expect([log.logEndOffset, log.sizeInBytes]).toEqual([15, 6 * BATCH_BYTES]);
  });

  it("fails if the last batch has a corrupt offset, and with the disk's error on an I/O error", async () => {
    const rotten = await written();
    const failing = await written();
    const first = open(rotten);
    const second = open(failing);
    rotten.flipBits(path(40), 9 * BATCH_BYTES + 6, 1);
    failing.fail({ operation: 'truncate', code: 'EROFS' });
    expect(() => first.truncateTo(at(58))).toThrow('EBADMSG');
    second.truncateTo(at(58));
    expect(await queueFailureOf(second)).toBe('EROFS');
  });
});
