import { LARGE_BYTES } from '@milena/bytes';
import { createMemoryDisk } from '@milena/platform/testing';
import { at, batch, DIR, diskOf, fileBytes, logName, open, SMALL, valueOf } from '../testing/log-fixture';
import type { CopySource } from './fetch-copy';

const MIB = 1024 * 1024;
const EPOCH_POSITION = 15;
const SMALL_BYTES = batch(1).length;
const large = batch(0, { records: [{ value: Buffer.alloc(LARGE_BYTES + 12_345, 'a large record') }] });

/** A log with a large batch between two small ones. `largest` has the sizes of its largest read and write since. */
function replica() {
  const disk = createMemoryDisk();
  const config = { ...SMALL, segmentBytes: 64 * MIB, segmentIndexBytes: MIB };
  const log = open(disk, { config });
  for (const each of [batch(1), large, batch(1)]) valueOf(log.appendAsLeader(each, 3));
  const largest = { read: 0, write: 0 };
  const queued = diskOf(log);
  const openFile = queued.open.bind(queued);
  queued.open = (path, options) => {
    const file = openFile(path, options);
    const pwrite = file.pwrite.bind(file);
    file.pwrite = (bytes, position) => {
      largest.write = Math.max(largest.write, bytes.length);
      pwrite(bytes, position);
    };
    return file;
  };
  const pause = (bytes: number) => ((largest.read = Math.max(largest.read, bytes)), Promise.resolve(true));
  const scan = async () => valueOf(await log.integrity.scan(at(0), pause));
  const source: CopySource = async (from, upTo) => valueOf(await log.integrity.readCopy(from, upTo));
  const repair = async (sources: CopySource[]) =>
    valueOf(await log.integrity.repair(at(0), { sources, isCompacted: false, highWatermark: at(3), pause }));
  const flip = (position: number) => disk.flipBits(`${DIR}/${logName(0)}`, position, 1);
  return { largest, scan, source, repair, flip, content: () => fileBytes(disk, logName(0)) };
}

describe('a segment with a large batch', () => {
  it.each([
    { corrupt: 'the end of that batch', position: SMALL_BYTES + large.length - 1, from: 1, hasPeer: true },
    { corrupt: 'the batch before it', position: SMALL_BYTES - 1, from: 0, hasPeer: true },
    { corrupt: 'its leader epoch', position: SMALL_BYTES + EPOCH_POSITION, from: 1, hasPeer: false },
  ])('is scanned and repaired in pieces if $corrupt is corrupt', async ({ position, from, hasPeer }) => {
    const victim = replica();
    const intact = victim.content();
    victim.flip(position);
    expect((await victim.scan()).corruptRanges).toMatchObject([{ from, upTo: from + 1 }]);

    await victim.repair(hasPeer ? [replica().source] : []);
    expect(victim.content().equals(intact)).toBe(true);
    expect(await victim.scan()).toMatchObject({ corruptRanges: [], hasIntactIndexes: true });
    expect(victim.largest.read).toBeLessThanOrEqual(MIB);
    expect(victim.largest.write).toBeLessThanOrEqual(MIB);
  });

  it('gives another replica that batch in a copy of its own', async () => {
    const { source } = replica();
    const sizes = [];
    for (const from of [0, 1, 2]) sizes.push((await source(at(from), at(3)))?.records.length);
    expect(sizes).toEqual([SMALL_BYTES, large.length, SMALL_BYTES]);
  });
});
