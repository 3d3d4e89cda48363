import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FilePool, type BatchOutcome, type DiskChange, type DiskWriter, type FileSlot } from '@milena/platform';
import { NodeDiskWriter } from './node-disk-writer';

describe('the writer thread of a directory', () => {
  let root: string;
  let writer: DiskWriter;

  const execute = (changes: readonly DiskChange[]) =>
    new Promise<BatchOutcome>((resolve) => writer.execute(() => changes, resolve));
  const slotOf = (name: string): FileSlot => ({ path: join(root, name), file: undefined });
  const create = (slot: FileSlot): DiskChange => ({
    kind: 'open',
    slot,
    path: slot.path,
    options: { create: true, exclusive: true },
  });

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'milena-writer-'));
    writer = new NodeDiskWriter(root, new FilePool(8));
  });
  afterEach(async () => {
    await writer.close();
    rmSync(root, { recursive: true, force: true });
  });

  it('executes every kind of change, in order', async () => {
    const buffer = writer.allocate(8).fill('xxxxxxyz');
    const slot = slotOf('a/ü.tmp');
    const others = ['gone/x', 'a/gone'].map(slotOf);
    const changes: DiskChange[] = [
      { kind: 'makeDirectory', path: `${root}/a` },
      { kind: 'makeDirectory', path: `${root}/gone` },
      ...others.flatMap((other): DiskChange[] => [create(other), { kind: 'close', slot: other }]),
      create(slot),
      { kind: 'pwrite', slot, buffer, start: 0, length: 6, position: 0 },
      { kind: 'truncate', slot, size: 3 },
      { kind: 'pwrite', slot, buffer, start: 6, length: 2, position: 3 },
      { kind: 'close', slot },
      { kind: 'setModifiedMs', path: slot.path, wallMs: 86_400_000 },
      { kind: 'makeReadOnly', path: slot.path },
      { kind: 'rename', path: slot.path, to: `${root}/a/log` },
      { kind: 'removeFile', path: `${root}/a/gone` },
      { kind: 'removeFile', path: `${root}/a/missing` },
      { kind: 'removeDirectory', path: `${root}/gone` },
    ];
    expect(await execute(changes)).toEqual({ count: changes.length, error: undefined });
    const { mtimeMs, mode } = statSync(`${root}/a/log`);
    expect({
      names: readdirSync(root, { recursive: true }),
      text: readFileSync(`${root}/a/log`, 'utf8'),
      mtimeMs,
      mode: mode & 0o777,
    }).toEqual({ names: ['a', 'a/log'], text: 'xxxyz', mtimeMs: 86_400_000, mode: 0o444 });
  });

  it('writes from memory that is not its own', async () => {
    const slot = slotOf('log');
    const buffers = [Buffer.from('-ab'), writer.allocate(3).fill('-cd'), Buffer.from('-ef'), Buffer.from('-gh')];
    const writes = buffers.map((buffer, index): DiskChange => ({
      kind: 'pwrite',
      slot,
      buffer,
      start: 1,
      length: 2,
      position: 2 * index,
    }));
    expect(await execute([create(slot), ...writes, { kind: 'close', slot }])).toEqual({ count: 6, error: undefined });
    expect(readFileSync(slot.path, 'utf8')).toBe('abcdefgh');
  });

  it('executes 10,000 changes of one turn, and leaves no descriptor open', async () => {
    const buffer = writer.allocate(10_000).fill('0123456');
    const slot = slotOf('log');
    const writes = [...buffer.keys()].map((start): DiskChange => ({
      kind: 'pwrite',
      slot,
      buffer,
      start,
      length: 1,
      position: start,
    }));
    await execute([create(slot), ...writes, { kind: 'close', slot }]);
    expect(readFileSync(slot.path, 'latin1')).toBe(buffer.toString('latin1'));
    if (process.platform !== 'linux') return;
    const isOurs = (fd: string) => statSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false })?.ino === inode;
    const inode = statSync(slot.path).ino;
    expect(readdirSync('/proc/self/fd').filter(isOurs)).toEqual([]);
  });

  it('stops at a failed change, and reports its code, path and operation', async () => {
    writeFileSync(`${root}/foreign`, 'text');
    const outcome = await execute([
      { kind: 'makeDirectory', path: `${root}/before` },
      create(slotOf('foreign')),
      { kind: 'makeDirectory', path: `${root}/after` },
    ]);
    expect(outcome).toMatchObject({ count: 1, error: { code: 'EEXIST', path: `${root}/foreign`, operation: 'open' } });
    expect(readdirSync(root)).toEqual(['before', 'foreign']);
  });

  (process.platform === 'linux' ? it : it.skip)('reports a write for which the device has no space', async () => {
    const slot: FileSlot = { path: '/dev/full', file: undefined };
    const outcome = await execute([
      { kind: 'open', slot, path: slot.path, options: {} },
      { kind: 'pwrite', slot, buffer: writer.allocate(4), start: 0, length: 4, position: 0 },
    ]);
    slot.file?.close();
    expect(outcome).toMatchObject({ count: 1, error: { code: 'ENOSPC', isOutOfSpace: true } });
  });
});
