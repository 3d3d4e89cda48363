import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { DiskError, silentLogger } from '@milena/platform';
import {
  createMemoryDisk,
  createRecordingLogger,
  createSeededRandom,
  createVirtualTime,
  type MemoryDisk,
} from '@milena/platform/testing';
import { parseOffsetCheckpoint } from './checkpoints/offset-checkpoint';
import { readTextFile, writeFile } from './checkpoints/small-file';
import { openLogDirectory } from './directory/open-log-directory';
import type { PartitionLogOptions } from './partition-log';
import { segmentFileName } from './segments/segment-files';
import { compact, TableWriter } from './testing/keyed-log';
import {
  at,
  batch,
  contents,
  damage,
  fileBytes,
  fill,
  FOLDER,
  open,
  SMALL,
  TOPIC_ID,
  valueOf,
} from './testing/log-fixture';

const TESTDATA = join(__dirname, '..', 'testdata');
const BATCH_BYTES = batch(2).length;
const logName = (base: number) => segmentFileName(at(base), 'log');
const quarantined = (disk: MemoryDisk) => disk.list(FOLDER).filter((name) => name.endsWith('.quarantined'));

function removeIndexes(disk: MemoryDisk): void {
  for (const name of disk.list(FOLDER)) if (name.endsWith('index')) disk.removeFile(`${FOLDER}/${name}`);
}

/** Segments at 0, 20 and 40, of ten batches each. */
async function threeSegments(): Promise<MemoryDisk> {
  const disk = createMemoryDisk();
  const log = open(disk);
  for (const index of [0, 1, 2]) {
    if (index > 0) log.roll();
    fill(log, 10);
  }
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
    it.each<[string, Partial<PartitionLogOptions>]>([
      ['after a clean shutdown', { cleanShutdown: true }],
      ['below the recovery point', { recoveryPoint: checkpoint('recovery-point') }],
      ['below the cleaner checkpoint', { firstDirtyOffset: checkpoint('cleaner') }],
    ])('serves every record that Kafka serves %s', (_name, options) => {
      const disk = createMemoryDisk();
      disk.makeFolder(FOLDER);
      for (const name of Object.keys(files).filter((each) => each.includes('/')))
        writeFile(disk, name.replace('compacted-0', FOLDER), bytesOf(name));
      if (!hasIndexes) removeIndexes(disk);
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
    damage(disk, logName(0), (bytes) => bytes.subarray(0, BATCH_BYTES));
    return disk;
  }

  it.each([
    [{ recoveryPoint: at(20) }, 60],
    [{ recoveryPoint: at(19) }, 2],
    [{ firstDirtyOffset: at(20) }, 60],
    [{ firstDirtyOffset: at(19) }, 2],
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
    writeFile(disk, `${FOLDER}/${segmentFileName(at(0), 'index')}`, Buffer.from([0, 0, 0, indexed, 0, 0, 9, 0]));
    expect(open(disk, { recoveryPoint: at(60) }).logEndOffset).toBe(end);
  });

  it('may follow a segment that compaction emptied', async () => {
    const disk = await threeSegments();
    damage(disk, logName(0), () => Buffer.alloc(0));
    for (const name of [segmentFileName(at(0), 'index'), segmentFileName(at(0), 'timeindex')])
      damage(disk, name, () => Buffer.alloc(0));
    expect(contents(open(disk, { firstDirtyOffset: at(20) }))).toHaveLength(20);
  });

  it('is a loss below the recovery point too when the offset index has an entry in the gap', async () => {
    const disk = await withGapBefore20();
    const log = open(disk, { recoveryPoint: at(60) });
    expect([log.logEndOffset, log.recovery.lostDurableData]).toEqual([2, true]);
    expect(quarantined(disk)).toHaveLength(2);
  });
});

it('the cleaner checkpoint never covers unsynced segments', async () => {
  const disk = createMemoryDisk();
  const unsynced = open(disk, { topicId: TOPIC_ID });
  const writer = new TableWriter();
  for (const key of ['a', 'b']) await writer.append(unsynced, { rows: [[key, 'value']] });
  unsynced.roll();
  disk.crash('keep');
  const { clock, timers } = createVirtualTime();
  const platform = { disk, clock, timers, random: createSeededRandom(1), logger: silentLogger };
  const directory = valueOf(await openLogDirectory({ ...platform, path: '/data', config: SMALL }));
  const log = directory.get({ topic: 'orders', partition: 0 })!;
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
    const [disk, logger] = [await threeSegments(), createRecordingLogger()];
    disk.flipBits(`${FOLDER}/${logName(20)}`, 3 * BATCH_BYTES + 65, 1);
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
    damage(disk, logName(40), change);
    expect(open(disk).recovery.truncatedBytes).toBeGreaterThan(0);
    expect(quarantined(disk)).toEqual([]);
  });

  async function failingCopy(code: string): Promise<MemoryDisk> {
    const disk = await threeSegments();
    disk.flipBits(`${FOLDER}/${logName(40)}`, 65, 1);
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
    damage(disk, logName(0), () => message);
    const segments = () => [0, 20, 40].map((base) => fileBytes(disk, logName(base)));
    const before = segments();
    expect(() => open(disk, { recoveryPoint: at(recoveryPoint) })).toThrow(`message format v${magic}`);
    expect(segments()).toEqual(before);
  });

  it('is corruption when its CRC does not match', async () => {
    const disk = await threeSegments();
    damage(disk, logName(0), () => Buffer.from(message).fill(1, message.length - 1));
    expect(open(disk).logEndOffset).toBe(0);
  });
});
