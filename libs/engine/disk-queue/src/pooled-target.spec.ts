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
