import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { noMeter, noTracer, openDiskQueue, silentLogger, type QueuedDisk } from '@milena/platform';
import { createNodePlatform } from './node-platform';

describe('the writer thread of a directory', () => {
  let root: string;
  let opened: QueuedDisk | undefined;

  function start(): QueuedDisk {
    const platform = createNodePlatform({ logger: silentLogger, tracer: noTracer, meter: noMeter });
    opened = openDiskQueue(platform, { root, bufferBytes: 4096 });
    opened.queue.start();
    return opened;
  }

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'milena-writer-'));
  });
  afterEach(async () => {
    await opened?.queue.close();
    rmSync(root, { recursive: true, force: true });
  });

  it('executes every kind of change, in order', async () => {
    const { disk, queue } = start();
    for (const dir of ['a', 'gone']) disk.makeDirectory(`${root}/${dir}`);
    for (const name of ['gone/x', 'a/gone']) disk.open(`${root}/${name}`, { create: true }).close();
    const file = disk.open(`${root}/a/ü.tmp`, { create: true });
    file.pwrite(Buffer.from('x'.repeat(10_000)), 0);
    file.truncate(3);
    file.pwrite(Buffer.from('yz'), 3);
    file.close();
    disk.setModifiedMs(`${root}/a/ü.tmp`, 86_400_000);
    disk.makeReadOnly(`${root}/a/ü.tmp`);
    disk.rename(`${root}/a/ü.tmp`, `${root}/a/log`);
    disk.removeFile(`${root}/a/gone`);
    disk.removeDirectory(`${root}/gone`);
    expect(readdirSync(root)).toEqual([]);
    await queue.drained();
    const { mtimeMs, mode } = statSync(`${root}/a/log`);
    expect({
      names: readdirSync(root, { recursive: true }),
      text: readFileSync(`${root}/a/log`, 'utf8'),
      mtimeMs,
      mode: mode & 0o777,
    }).toEqual({ names: ['a', 'a/log'], text: 'xxxyz', mtimeMs: 86_400_000, mode: 0o444 });
  });

  it('executes 10,000 changes of one turn, and leaves no descriptor open', async () => {
    const { disk, queue } = start();
    disk.makeDirectory(`${root}/a`);
    await queue.drained();
    const files = ['x', 'y'].map((name) => disk.open(`${root}/a/${name}`, { create: true }));
    for (let at = 0; at < 5000; at += 1) for (const file of files) file.pwrite(Buffer.of(at % 256), at);
    await Promise.all(files.map((file) => file.fdatasync()));
    for (const file of files) file.close();
    await queue.drained();
    expect(readFileSync(`${root}/a/y`)).toEqual(Buffer.from(Array.from({ length: 5000 }, (_, at) => at % 256)));
    if (process.platform !== 'linux') return;
    const isOurs = (fd: string) => statSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false })?.ino === inode;
    const inode = statSync(`${root}/a/y`).ino;
    expect(readdirSync('/proc/self/fd').filter(isOurs)).toEqual([]);
  });

  it('reads a file whose rename and opening are queued or in flight', async () => {
    writeFileSync(`${root}/0`, 'text');
    const { disk, queue } = start();
    for (let round = 0; round < 40; round += 1) {
      disk.rename(`${root}/${round}`, `${root}/${round + 1}`);
      const file = disk.open(`${root}/${round + 1}`);
      if (round % 2 === 1) await new Promise(setImmediate);
      const bytes = Buffer.alloc(4);
      expect(bytes.toString('utf8', 0, file.pread(bytes, 0))).toBe('text');
      file.close();
    }
    await queue.drained();
    expect(readdirSync(root)).toEqual(['40']);
  });

  it('reports the code, path and operation of a failed change', async () => {
    const { disk, queue } = start();
    writeFileSync(`${root}/foreign`, 'text');
    disk.open(`${root}/foreign`, { create: true }).close();
    await queue.drained();
    expect(queue.failure).toMatchObject({ code: 'EEXIST', path: `${root}/foreign`, operation: 'open' });
  });

  (process.platform === 'linux' ? it : it.skip)('retains a write for which the device has no space', async () => {
    symlinkSync('/dev/full', `${root}/full`);
    const { disk, queue } = start();
    const file = disk.open(`${root}/full`);
    file.pwrite(Buffer.from('text'), 0);
    await expect(file.fdatasync()).rejects.toMatchObject({ code: 'ENOSPC', isOutOfSpace: true });
    expect(queue).toMatchObject({ failure: undefined, queuedBytes: 4 });
    file.close();
  });
});
