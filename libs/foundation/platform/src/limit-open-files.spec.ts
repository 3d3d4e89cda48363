import { DiskError, type Disk, type DiskFile } from './disk';
import { FilePool } from './file-pool';
import { limitOpenFiles } from './limit-open-files';
import { createMemoryDisk, createVirtualTime, describeDiskContract, type MemoryDisk } from './testing';

/** Opens every file on demand, so that each file of the contract loses its descriptor when another is used. */
function onDemand(disk: Disk): Disk {
  return { ...disk, open: (path, options) => disk.open(path, { ...options, onDemand: true }) };
}

describeDiskContract('a disk with one descriptor', () => {
  const disk = createMemoryDisk();
  disk.makeDirectory('/work');
  return {
    disk: onDemand(limitOpenFiles(disk, new FilePool(1))),
    dir: '/work',
    settle: (promise) => promise,
    cleanUp: () => undefined,
  };
});

/** Wraps a disk to count its open files. */
function counted(disk: MemoryDisk): { readonly disk: Disk; readonly open: () => number; readonly most: () => number } {
  let open = 0;
  let most = 0;
  const count = (file: DiskFile): DiskFile => {
    most = Math.max(most, ++open);
    return { ...file, close: () => ((open -= 1), file.close()) };
  };
  const counting = limitedTo(disk, (path, options) => count(disk.open(path, options)));
  return { disk: counting, open: () => open, most: () => most };
}

function limitedTo(disk: MemoryDisk, open: Disk['open']): Disk {
  return new Proxy(disk, {
    get(target, key) {
      const value: unknown = key === 'open' ? open : Reflect.get(target, key);
      return typeof value === 'function' ? (value.bind(target) as unknown) : value;
    },
  });
}

describe('files that share descriptors', () => {
  const text = (file: DiskFile): string => {
    const bytes = Buffer.alloc(file.size());
    return bytes.toString('latin1', 0, file.pread(bytes, 0));
  };
  const openMany = (disk: Disk, count: number): DiskFile[] =>
    Array.from({ length: count }, (_, index) => disk.open(`/${index}`, { create: true, onDemand: true }));

  it('are all usable within the limit plus two background syncs, and release all descriptors when closed', async () => {
    const { disk, open, most } = counted(createMemoryDisk());
    const files = openMany(limitOpenFiles(disk, new FilePool(10)), 200);
    for (const [index, file] of files.entries()) file.pwrite(Buffer.from(`file ${index}`), 0);
    expect(files.map(text)).toEqual(files.map((_, index) => `file ${index}`));
    expect(most()).toBe(12);
    for (const file of files) file.close();
    await new Promise(setImmediate);
    expect(open()).toBe(0);
  });

  it('stay open while in frequent use, as other files are evicted', () => {
    const memory = createMemoryDisk();
    const opened: string[] = [];
    const disk = limitedTo(memory, (path, options) => (opened.push(path), memory.open(path, options)));
    const limited = limitOpenFiles(disk, new FilePool(10));
    const others = openMany(limited, 200);
    const hot = limited.open('/hot', { create: true, onDemand: true });
    for (const file of others) {
      hot.size();
      file.size();
    }
    expect(opened.filter((path) => path === '/hot')).toHaveLength(1);
  });

  it('are durable after a sync, even if written through an evicted descriptor', async () => {
    const disk = createMemoryDisk();
    const limited = limitOpenFiles(disk, new FilePool(1));
    const [first, second] = openMany(limited, 2);
    first?.pwrite(Buffer.from('first'), 0);
    second?.pwrite(Buffer.from('second'), 0);
    await Promise.all([first?.fdatasync(), second?.fdatasync(), disk.fsyncDirectory('/')]);
    disk.crash('lose-unsynced');
    expect(disk.readDurable('/0')?.toString()).toBe('first');
    expect(disk.readDurable('/1')?.toString()).toBe('second');
  });

  it('fail every later sync if data was lost while they had no descriptor', async () => {
    const time = createVirtualTime();
    const disk = createMemoryDisk({ timers: time.timers, syncLatencyMs: { min: 1, max: 1 } });
    const limited = limitOpenFiles(disk, new FilePool(1));
    const [first, second] = openMany(limited, 2);
    first?.pwrite(Buffer.from('lost'), 0);
    disk.fail({ operation: 'fdatasync', code: 'EIO', times: 1 });
    second?.size();
    for (let attempt = 0; attempt < 2; attempt += 1) {
      await expect(time.resolve(first?.fdatasync() ?? Promise.resolve(), 100)).rejects.toMatchObject({ code: 'EIO' });
    }
    await time.resolve(second?.fdatasync() ?? Promise.resolve(), 100);
  });

  it('release descriptors for other calls when the process runs out of them', async () => {
    const { disk, open } = counted(createMemoryDisk());
    const full = (path: string): void => {
      if (open() >= 4) throw new DiskError('EMFILE', path, 'open');
    };
    const limited = limitOpenFiles(
      new Proxy(disk, {
        get(target, key) {
          const value = Reflect.get(target, key) as (...given: readonly unknown[]) => unknown;
          if (key !== 'open' && key !== 'fsyncDirectory') return value;
          return (path: string, ...others: readonly unknown[]) => {
            full(path);
            return value(path, ...others);
          };
        },
      }),
      new FilePool(4),
    );
    const files = openMany(limited, 4);
    expect(open()).toBe(4);
    limited.open('/brief', { create: true }).close();
    for (const file of files) file.size();
    await limited.fsyncDirectory('/');
    expect(files.map(text)).toEqual(['', '', '', '']);
  });
});
