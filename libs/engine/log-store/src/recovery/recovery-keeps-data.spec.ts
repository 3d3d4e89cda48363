import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { DiskError } from '@milena/platform';
import { createMemoryDisk, createRecordingLogger, type MemoryDisk } from '@milena/platform/testing';
import { parseOffsetCheckpoint } from '../checkpoints/offset-checkpoint';
import { readTextFile, writeFile } from '../checkpoints/small-file';
import { segmentFileName } from '../base/segment-files';
import { compact, TableWriter } from '../testing/keyed-log';
import {
  at,
  batch,
  contents,
  corruptFile,
  fileBytes,
  fill,
  DIR,
  logName,
  loseTail,
  open,
  openDirectory,
  TOPIC_ID,
  valueOf,
  queueFailureOf,
} from '../testing/log-fixture';
import type { PartitionLog } from '../log/partition-log';
import type { PartitionLogOptions } from '../base/log-options';

const TESTDATA = join(__dirname, '..', '..', 'testdata');
const BATCH_BYTES = batch(2).length;
const ORDERS = { topic: 'orders', partition: 0 };
const quarantined = (disk: MemoryDisk) => disk.list(DIR).filter((name) => name.endsWith('.quarantined'));

function removeIndexes(disk: MemoryDisk): void {
  for (const name of disk.list(DIR)) if (name.endsWith('index')) disk.removeFile(`${DIR}/${name}`);
}

/** Writes segments at 0, 20 and 40, of ten batches each. */
function fillThreeSegments(log: PartitionLog): void {
  for (const index of [0, 1, 2]) {
    if (index > 0) log.roll();
    fill(log, 10);
  }
}

async function threeSegments(): Promise<MemoryDisk> {
  const disk = createMemoryDisk();
  const log = open(disk);
  fillThreeSegments(log);
  await log.close();
  return disk;
}

describe.each(readdirSync(TESTDATA).filter((name) => name.endsWith('-compacted.json')))('%s', (fixture) => {
  const { offsets, files } = JSON.parse(readFileSync(join(TESTDATA, fixture), 'utf8')) as {
    offsets: number[];
    files: Record<string, string>;
  };
  const bytesOf = (name: string) => Buffer.from(files[name] ?? '', 'base64');
  const checkpoint = (kind: string) =>
    parseOffsetCheckpoint(bytesOf(`${kind}-offset-checkpoint`).toString()).get('compacted-0')!;

  describe.each([true, false])('with index files: %s', (hasIndexes) => {
    function copiedPartition(): MemoryDisk {
      const disk = createMemoryDisk();
      disk.makeDirectory(DIR);
      for (const name of Object.keys(files).filter((each) => each.includes('/')))
        writeFile(disk, name.replace('compacted-0', DIR), bytesOf(name));
      if (!hasIndexes) removeIndexes(disk);
      return disk;
    }

    it('serves every record that Kafka serves without any checkpoint file, also after a roll and a crash', async () => {
      const disk = copiedPartition();
      const log = (await openDirectory(disk)).get(ORDERS)!;
      expect(contents(log).map((line) => parseInt(line))).toEqual(offsets);
      log.roll();
      disk.crash('keep');
      expect(contents((await openDirectory(disk)).get(ORDERS)!)).toHaveLength(offsets.length);
      expect(quarantined(disk)).toEqual([]);
    });

    it.each<[string, Partial<PartitionLogOptions>]>([
      ['after a clean shutdown', { cleanShutdown: true }],
      ['below the recovery point', { recoveryPoint: checkpoint('recovery-point') }],
      ['after a crash, above all checkpoints', { recoveryPoint: at(1), isCheckpointed: true }],
    ])('serves every record that Kafka serves %s', (_name, options) => {
      const disk = copiedPartition();
      const log = open(disk, options);
      expect(contents(log).map((line) => parseInt(line))).toEqual(offsets);
      expect(log.recovery).toMatchObject({ truncatedBytes: 0, lostDurableData: false });
      disk.crash('keep');
      expect(contents(open(disk, { recoveryPoint: log.recoveryPoint }))).toHaveLength(offsets.length);
    });
  });
});

describe('an offset gap between two segments', () => {
  async function withGapBefore20(): Promise<MemoryDisk> {
    const disk = await threeSegments();
    loseTail(disk, 0);
    return disk;
  }

  it.each([
    [{ recoveryPoint: at(20) }, 60],
    [{ recoveryPoint: at(19) }, 2],
    [{ recoveryPoint: at(19), isCheckpointed: true }, 60],
  ])('ends the log only where it may be a lost unsynced write: %j', async (options, end) => {
    const disk = await withGapBefore20();
    removeIndexes(disk);
    expect(open(disk, options).logEndOffset).toBe(end);
  });

  it.each([
    [1, 60],
    [2, 2],
    [19, 2],
    [20, 60],
  ])('from 2 to 20 with a corrupt index that ends at offset %i leaves a log that ends at %i', async (indexed, end) => {
    const disk = await withGapBefore20();
    writeFile(disk, `${DIR}/${segmentFileName(at(0), 'index')}`, Buffer.from([0, 0, 0, indexed, 0, 0, 9, 0]));
    expect(open(disk, { recoveryPoint: at(60) }).logEndOffset).toBe(end);
  });

  it('may follow a segment that compaction emptied', async () => {
    const disk = await threeSegments();
    corruptFile(disk, logName(0), () => Buffer.alloc(0));
    for (const name of [segmentFileName(at(0), 'index'), segmentFileName(at(0), 'timeindex')])
      corruptFile(disk, name, () => Buffer.alloc(0));
    expect(contents(open(disk, { recoveryPoint: at(20) }))).toHaveLength(20);
  });

  it('is a loss below the recovery point too when the offset index has an entry in the gap', async () => {
    const disk = await withGapBefore20();
    const log = open(disk, { recoveryPoint: at(60) });
    expect([log.logEndOffset, log.recovery.lostDurableData]).toEqual([2, true]);
    expect(quarantined(disk)).toHaveLength(2);
  });
});

describe('a power failure that loses the tail of a closed segment', () => {
  const markers = (disk: MemoryDisk) => disk.list(DIR).filter((name) => name.endsWith('.unsynced'));

  async function writtenInDirectory() {
    const disk = createMemoryDisk();
    const directory = await openDirectory(disk);
    const log = valueOf(directory.getOrCreate(ORDERS, TOPIC_ID));
    fillThreeSegments(log);
    return { disk, directory, log };
  }

  async function logEndAfterLosingTail(disk: MemoryDisk, base: number): Promise<number> {
    disk.crash('keep');
    loseTail(disk, base);
    removeIndexes(disk);
    return (await openDirectory(disk)).get(ORDERS)!.logEndOffset;
  }

  it('ends a log that is not in any checkpoint yet', async () => {
    const { disk } = await writtenInDirectory();
    expect(await logEndAfterLosingTail(disk, 0)).toBe(2);
  });

  it.each([false, true])('ends a log whose checkpoint is older than a truncation (restarted: %s)', async (restarts) => {
    const { disk, directory, log } = await writtenInDirectory();
    await log.flush();
    await directory.checkpoint();
    disk.fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: 'recovery-point' });
    log.truncateTo(at(22));
    fill(log, 4, { epoch: 1 });
    if (restarts) disk.crash('keep');
    const current = restarts ? (await openDirectory(disk)).get(ORDERS)! : log;
    current.roll();
    fill(current, 1, { epoch: 1 });
    // The append after the truncation has started a segment at offset 22.
    expect(await logEndAfterLosingTail(disk, 22)).toBe(24);
  });

  it('ends a log whose owner has no checkpoint, and so no marker', async () => {
    const disk = await threeSegments();
    loseTail(disk, 20);
    removeIndexes(disk);
    expect(open(disk, { isCheckpointed: false }).logEndOffset).toBe(22);
  });

  describe('after a truncation', () => {
    async function checkpointed() {
      const written = await writtenInDirectory();
      await written.log.flush();
      await written.directory.checkpoint();
      return written;
    }

    it('is looked for from the truncation on, although the checkpoint is higher', async () => {
      const { disk, log } = await checkpointed();
      log.truncateTo(at(20));
      fill(log, 4, { epoch: 1 });
      disk.crash('keep');
      expect(open(disk, { recoveryPoint: at(60), isCheckpointed: true }).recoveryPoint).toBe(20);
    });

    it('needs no marker when the truncation is not below the recovery point', async () => {
      const { disk, directory, log } = await checkpointed();
      const { logEndOffset } = log;
      log.roll();
      await log.flush();
      await directory.checkpoint();
      fill(log, 2);
      log.truncateTo(logEndOffset);
      expect(markers(disk)).toEqual([]);
    });

    it('is marked at the recovery point when the log starts again at a higher offset', async () => {
      const { disk, log } = await checkpointed();
      log.truncateFullyAndStartAt(at(100));
      expect(markers(disk)).toEqual(['00000000000000000060.unsynced']);
    });

    it('does not wait for its marker to free the space of a full disk, and stops at another error of it', async () => {
      const full = await checkpointed();
      const broken = await checkpointed();
      full.disk.fail({ operation: 'open', code: 'ENOSPC', pathIncludes: '.unsynced' });
      broken.disk.fail({ operation: 'open', code: 'EIO', pathIncludes: '.unsynced' });
      broken.log.truncateTo(at(22));
      expect(await queueFailureOf(broken.log)).toBe('EIO');
      const before = full.disk.usedBytes();
      full.log.truncateTo(at(22));
      expect(await queueFailureOf(full.log)).toBeUndefined();
      expect(full.disk.usedBytes()).toBeLessThan(before);
    });
  });

  it('is ruled out once the checkpoint covers the closed segments, so the marker is removed', async () => {
    const { disk, directory, log } = await writtenInDirectory();
    expect(markers(disk)).toHaveLength(1);
    await log.flush();
    await directory.checkpoint();
    expect(markers(disk)).toEqual([]);
    log.roll();
    expect(markers(disk)).toEqual(['00000000000000000040.unsynced']);
    await directory.close();
    expect(markers(disk)).toEqual([]);
  });
});

it('the cleaner checkpoint never covers unsynced segments', async () => {
  const disk = createMemoryDisk();
  const unsynced = open(disk, { topicId: TOPIC_ID });
  const writer = new TableWriter();
  for (const key of ['a', 'b']) await writer.append(unsynced, { rows: [[key, 'value']] });
  unsynced.roll();
  disk.crash('keep');
  const directory = await openDirectory(disk);
  const log = directory.get(ORDERS)!;
  const checkpointed = async () => {
    await directory.checkpoint();
    return readTextFile(disk, '/data/cleaner-offset-checkpoint');
  };
  await compact(log);
  expect([log.firstDirtyOffset, await checkpointed()]).toEqual([2, '0\n1\norders 0 0\n']);
  await log.flush();
  expect(await checkpointed()).toBe('0\n1\norders 0 2\n');
});

describe('quarantine', () => {
  it('keeps and reports every byte that recovery removes, and later starts leave it alone', async () => {
    const disk = await threeSegments();
    const logger = createRecordingLogger();
    disk.flipBits(`${DIR}/${logName(20)}`, 3 * BATCH_BYTES + 65, 1);
    const removed = [fileBytes(disk, logName(20)).subarray(3 * BATCH_BYTES), fileBytes(disk, logName(40))];
    await open(disk, { logger }).close();
    expect(open(disk).logEndOffset).toBe(26);
    expect(quarantined(disk).map((name) => fileBytes(disk, name))).toEqual(removed);
    for (const name of quarantined(disk)) expect(JSON.stringify(logger.lines)).toContain(name);
  });

  it.each<[string, (bytes: Buffer) => Buffer]>([
    ['a torn append', (bytes) => bytes.subarray(0, -5)],
    ['a tail of zeros', (bytes) => Buffer.concat([bytes, Buffer.alloc(500)])],
  ])('does not keep %s', async (_name, change) => {
    const disk = await threeSegments();
    corruptFile(disk, logName(40), change);
    expect(open(disk).recovery.truncatedBytes).toBeGreaterThan(0);
    expect(quarantined(disk)).toEqual([]);
  });

  async function failingCopy(code: string): Promise<MemoryDisk> {
    const disk = await threeSegments();
    disk.flipBits(`${DIR}/${logName(40)}`, 65, 1);
    const openFile = disk.open.bind(disk);
    disk.open = (path, how) => {
      const file = openFile(path, how);
      const pwrite = (): never => {
        throw new DiskError(code, path, 'pwrite');
      };
      return path.endsWith('.quarantined') ? { ...file, pwrite } : file;
    };
    return disk;
  }

  it('leaves the segment unchanged when the copy fails', async () => {
    const disk = await failingCopy('EIO');
    expect(() => open(disk)).toThrow('EIO');
    expect(fileBytes(disk, logName(40))).toHaveLength(10 * BATCH_BYTES);
  });

  it('does not fail the start on a full disk', async () => {
    const disk = await failingCopy('ENOSPC');
    expect([open(disk).logEndOffset, quarantined(disk)]).toEqual([40, []]);
  });
});

describe.each([0, 1])('a message in format v%i', (magic) => {
  /** Offset 0, size, CRC-32, magic, attributes, timestamp (v1 only), an empty key and an empty value. */
  const message = Buffer.alloc(26 + 8 * magic);
  message.writeInt32BE(message.length - 12, 8);
  message.writeInt8(magic, 16);
  message.writeUInt32BE(crc32(message.subarray(16)), 12);

  it.each([0, 60])('fails the start and removes nothing, with recovery point %i', async (recoveryPoint) => {
    const disk = await threeSegments();
    corruptFile(disk, logName(0), () => message);
    const segments = () => [0, 20, 40].map((base) => fileBytes(disk, logName(base)));
    const before = segments();
    expect(() => open(disk, { recoveryPoint: at(recoveryPoint) })).toThrow(`message format v${magic}`);
    expect(segments()).toEqual(before);
  });

  it('is corruption when its CRC does not match', async () => {
    const disk = await threeSegments();
    corruptFile(disk, logName(0), () => Buffer.from(message).fill(1, message.length - 1));
    expect(open(disk).logEndOffset).toBe(0);
  });
});

describe('a batch with magic 3 at offset 24', () => {
  /** Sets the magic of `count` batches. Another checksum stands for a format with a different header. */
  async function withMagic3({ count, keepsCrc }: { count: number; keepsCrc: boolean }): Promise<MemoryDisk> {
    const disk = await threeSegments();
    corruptFile(disk, logName(20), (bytes) => {
      for (let index = 2; index < 2 + count; index += 1) {
        bytes.writeInt8(3, index * BATCH_BYTES + 16);
        if (!keepsCrc) bytes.writeInt32BE(0, index * BATCH_BYTES + 17);
      }
      return bytes;
    });
    removeIndexes(disk);
    return disk;
  }

  describe.each([
    { count: 1, keepsCrc: false },
    { count: 8, keepsCrc: true },
  ])('%j', (change) => {
    it.each([{ recoveryPoint: at(25) }, { cleanShutdown: true }, { cleanShutdown: true, isCheckpointed: true }])(
      'fails the start and removes nothing in the durable part of the log: %j',
      async (options) => {
        const disk = await withMagic3(change);
        const segments = () => [0, 20, 40].map((base) => fileBytes(disk, logName(base)));
        const before = segments();
        expect(() => open(disk, options)).toThrow('message format v3');
        expect(segments()).toEqual(before);
      },
    );

    it('is an incomplete write from the recovery point on', async () => {
      expect(open(await withMagic3(change), { recoveryPoint: at(24) }).logEndOffset).toBe(24);
    });
  });

  it('is bit rot when it is a single batch that is valid in format v2', async () => {
    const disk = await withMagic3({ count: 1, keepsCrc: true });
    expect(open(disk, { recoveryPoint: at(60) }).logEndOffset).toBe(24);
    expect(quarantined(disk)).toHaveLength(2);
  });
});
