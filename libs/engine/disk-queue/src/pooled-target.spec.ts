import { FilePool, limitOpenFiles, sameThreadWriter, silentLogger, type Disk } from '@milena/platform';
import { createMemoryDisk, createVirtualTime } from '@milena/platform/testing';
import { openDiskQueue } from './write-behind-disk';

describe('a sync that waits in the queue while the pool of the target evicts its file', () => {
  it.each<[string, (disk: Disk) => void]>([
    ['is renamed', (disk) => disk.rename('/data/p/a', '/data/p/b')],
    ['moves with its directory', (disk) => disk.rename('/data/p', '/data/q')],
    ['is removed', (disk) => disk.removeFile('/data/p/a')],
  ])('succeeds if the file %s', async (_name, change) => {
    const time = createVirtualTime();
    const target = createMemoryDisk();
    target.makeDirectory('/data/p');
    const pooled = limitOpenFiles(target, new FilePool(1));
    const ports = { disk: pooled, diskWriter: sameThreadWriter, ...time, logger: silentLogger };
    const { disk, queue } = openDiskQueue(ports, { root: '/data', bufferBytes: 1 << 20, pageCache: undefined });
    queue.start();
    const file = disk.open('/data/p/a', { create: true, onDemand: true });
    file.pwrite(Buffer.from('records'), 0);
    disk.open('/data/other', { create: true, onDemand: true });

    const synced = file.fdatasync();
    change(disk);
    await expect(time.resolve(synced)).resolves.toBeUndefined();
  });
});

describe('changes that wait for space while the pool of the target evicts their file', () => {
  const move = (disk: Disk) => disk.rename('/data/p', '/data/q');
  describe.each([{ isOpenQueued: false }, { isOpenQueued: true }])('%j', ({ isOpenQueued }) => {
    it.each<[string, (disk: Disk) => void, Record<string, string>]>([
      ['is renamed', (disk) => disk.rename('/data/p/a', '/data/p/b'), { '/data/p/b': 'rec' }],
      ['moves with its directory', move, { '/data/q/a': 'rec' }],
      ['is removed', (disk) => disk.removeFile('/data/p/a'), {}],
    ])('do not reach the next file of that name if it %s', async (_name, change, kept) => {
      const time = createVirtualTime();
      const target = createMemoryDisk();
      target.makeDirectory('/data/p');
      const pooled = limitOpenFiles(target, new FilePool(1));
      const ports = { disk: pooled, diskWriter: sameThreadWriter, ...time, logger: silentLogger };
      const { disk, queue } = openDiskQueue(ports, { root: '/data', bufferBytes: 1 << 20, pageCache: undefined });
      queue.start();
      const create = (path: string) => disk.open(path, { create: true, onDemand: true });
      target.setCapacity(0);
      // Until the failure of this write is reported, the later changes stay in the queue.
      if (isOpenQueued) create('/data/first').pwrite(Buffer.from('first'), 0);
      const file = create('/data/p/a');
      file.pwrite(Buffer.from('records'), 0);
      file.truncate(3);
      file.close();
      create('/data/other');
      change(disk);
      disk.makeDirectory('/data/p');
      create('/data/p/a');
      await time.advance(1_000);

      target.setCapacity(Infinity);
      await time.advance(1_000);
      const expected = { ...kept, '/data/p/a': '' };
      const read = (path: string) => {
        const bytes = Buffer.alloc(10);
        return bytes.toString('latin1', 0, target.open(path).pread(bytes, 0));
      };
      expect(queue.failure).toBeUndefined();
      expect(Object.fromEntries(Object.keys(expected).map((path) => [path, read(path)]))).toEqual(expected);
    });
  });
});
