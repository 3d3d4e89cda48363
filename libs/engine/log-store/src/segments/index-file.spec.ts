import fc from 'fast-check';
import { DiskError } from '@milena/platform';
import { createMemoryDisk } from '@milena/platform/testing';
import { IndexFile } from './index-file';
import { awaitSteps, readAtStartup } from '../base/read-steps';

const PATH = '/data/0.index';
const BUFFERED = 3;

function entryOf(value: number): Buffer {
  const entry = Buffer.alloc(4);
  entry.writeInt32BE(value);
  return entry;
}
const bytesOf = (values: readonly number[]) => Buffer.concat(values.map(entryOf));

function setUp() {
  const disk = createMemoryDisk();
  disk.makeDirectory('/data');
  const onDisk = (): Buffer => {
    if (!disk.exists(PATH)) return Buffer.alloc(0);
    const file = disk.open(PATH);
    const bytes = Buffer.alloc(file.size());
    file.pread(bytes, 0);
    return bytes;
  };
  return { disk, onDisk, index: new IndexFile(disk, PATH, 4, BUFFERED) };
}

describe('a search of an index file', () => {
  it('finds any entry with a few reads, and reads no skipped entry', () => {
    const { disk, index } = setUp();
    const positions: number[] = [];
    const open = disk.open.bind(disk);
    disk.open = (path, options) => {
      const file = open(path, options);
      const pread = (target: Buffer, position: number): number => {
        positions.push(position);
        return file.pread(target, position);
      };
      return { ...file, pread };
    };
    for (let value = 0; value < 1000; value += 1) index.append(entryOf(value));
    for (let target = 0; target < 1000; target += 9) {
      positions.length = 0;
      const found = readAtStartup(index.lastWhere((entries, at) => entries.readInt32BE(at) <= target, 100));
      expect(found?.index).toBe(target < 100 ? undefined : target);
      expect(positions.length).toBeLessThanOrEqual(4);
      expect(Math.min(...positions)).toBeGreaterThanOrEqual(400);
    }
  });
});

describe('an index file with buffered entries', () => {
  it('reads as if every entry were written, and its file is always a prefix that lacks only a few', async () => {
    const step = fc.oneof(
      { weight: 8, arbitrary: fc.constant('append' as const) },
      { weight: 3, arbitrary: fc.constantFrom('append to a full disk' as const, 'finish' as const, 'sync' as const) },
      { weight: 1, arbitrary: fc.nat(5) },
    );
    const property = fc.asyncProperty(fc.array(step, { maxLength: 40, size: 'max' }), async (steps) => {
      const { disk, onDisk, index } = setUp();
      const values: number[] = [];
      for (const [value, each] of steps.entries()) {
        if (typeof each === 'number') {
          values.length = Math.max(0, values.length - each);
          index.truncateEntries(values.length);
        } else if (each === 'finish' || each === 'sync') {
          await index[each]();
          expect(onDisk()).toEqual(bytesOf(values));
        } else {
          if (each !== 'append') disk.fail({ operation: 'pwrite', code: 'ENOSPC' });
          try {
            index.append(entryOf(value));
            values.push(value);
          } catch (error) {
            if (!(error instanceof DiskError)) throw error;
          }
          disk.clearFaults();
        }
        expect(index.entryCount).toBe(values.length);
        expect(values.map((_, at) => readAtStartup(index.read(at)).readInt32BE())).toEqual(values);
        const from = value % (values.length + 1);
        expect(await awaitSteps(index.read(from, 3))).toEqual(bytesOf([...values.slice(from), 0, 0, 0].slice(0, 3)));
        const written = onDisk().length / 4;
        expect(onDisk()).toEqual(bytesOf(values.slice(0, written)));
        expect(written).toBeGreaterThanOrEqual(Math.max(Math.min(1, values.length), values.length - BUFFERED));
      }
    });
    await fc.assert(property, { numRuns: 30 });
  });

  it('writes the first entry at once and later ones together', () => {
    const { onDisk, index } = setUp();
    const written = [1, 2, 3, 4, 5].map((value) => (index.append(entryOf(value)), onDisk().length / 4));
    expect(written).toEqual([1, 1, 1, 1, 4]);
  });

  it('returns the right entries if the buffer is reused during an asynchronous read', async () => {
    const { index } = setUp();
    for (const value of [1, 2, 3]) index.append(entryOf(value));
    const reading = awaitSteps(index.read(0, 3, { skipsCopy: true }));
    for (const value of [4, 5, 6]) index.append(entryOf(value));
    expect(await reading).toEqual(bytesOf([1, 2, 3]));
  });
});
