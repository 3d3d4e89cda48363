import { DiskError, type Disk, type DiskFile } from '../disk';

/** A disk under test. */
export interface DiskContractSubject {
  readonly disk: Disk;
  /** An empty directory for the test. */
  readonly dir: string;
  /** Awaits a promise of the disk, advancing virtual time if the implementation uses it. */
  settle<T>(promise: Promise<T>): Promise<T>;
  cleanUp(): void;
}

function codeOf(run: () => unknown): string {
  try {
    run();
    return 'no error';
  } catch (error) {
    return error instanceof DiskError ? error.code : `not a DiskError: ${String(error)}`;
  }
}

function textOf(file: DiskFile, position = 0, length = 100): string {
  const target = Buffer.alloc(length);
  return target.subarray(0, file.pread(target, position)).toString('latin1');
}

type Current = () => DiskContractSubject;

function openerIn(current: Current): (name: string) => DiskFile {
  return (name) => current().disk.open(`${current().dir}/${name}`, { create: true });
}

function describeFiles(current: Current): void {
  const open = openerIn(current);

  it('fails to open a missing file unless create is set', () => {
    const { disk, dir } = current();
    expect(codeOf(() => disk.open(`${dir}/missing`))).toBe('ENOENT');
    expect(codeOf(() => disk.open(`${dir}/no/directory`, { create: true }))).toBe('ENOENT');
    disk.open(`${dir}/made`, { create: true }).close();
    expect(disk.exists(`${dir}/made`)).toBe(true);
    expect(disk.open(`${dir}/made`).size()).toBe(0);
  });

  it('reads what was written, with a short read only at the end of the file', () => {
    const file = open('a');
    file.pwrite(Buffer.from('hello world'), 0);
    file.pwrite(Buffer.from('W'), 6);
    expect(textOf(file, 0, 5)).toBe('hello');
    expect(textOf(file, 6)).toBe('World');
    expect(textOf(file, 11)).toBe('');
    expect(textOf(file, 500)).toBe('');
    expect(file.size()).toBe(11);
    file.close();
  });

  it('completes an asynchronous read although the file is closed meanwhile, and rejects a later one', async () => {
    const file = open('a');
    file.pwrite(Buffer.from('hello world'), 0);
    const target = Buffer.alloc(100);
    const reading = file.read(target, 6);
    file.close();
    const other = open('b');
    expect(target.toString('latin1', 0, await current().settle(reading))).toBe('world');
    await expect(current().settle(file.read(target, 0))).rejects.toMatchObject({ code: 'EBADF' });
    other.close();
  });

  it('preserves the content when an existing file is opened with create', () => {
    const file = open('a');
    file.pwrite(Buffer.from('kept'), 0);
    file.close();
    expect(textOf(open('a'))).toBe('kept');
  });

  it('fills a gap with zeros', () => {
    const file = open('a');
    file.pwrite(Buffer.from('x'), 3);
    expect(textOf(file)).toBe('\0\0\0x');
    file.close();
  });

  it('truncates and extends a file, without restoring truncated data', () => {
    const file = open('a');
    file.pwrite(Buffer.from('abcdef'), 0);
    file.truncate(2);
    expect(file.size()).toBe(2);
    file.truncate(4);
    expect(textOf(file)).toBe('ab\0\0');
    file.close();
  });
}

function describeHandles(current: Current): void {
  const open = openerIn(current);

  it('shows the same content through two handles of a file', () => {
    const writer = open('a');
    const reader = open('a');
    writer.pwrite(Buffer.from('seen'), 0);
    expect(textOf(reader)).toBe('seen');
    writer.close();
    reader.close();
  });

  it('rejects writes to a read-only handle, and any use of a closed one', async () => {
    open('a').close();
    const file = current().disk.open(`${current().dir}/a`, { readOnly: true });
    expect(codeOf(() => file.pwrite(Buffer.from('x'), 0))).toBe('EBADF');
    file.close();
    expect(codeOf(() => file.size())).toBe('EBADF');
    expect(codeOf(() => file.pread(Buffer.alloc(1), 0))).toBe('EBADF');
    await expect(current().settle(file.fdatasync())).rejects.toMatchObject({ code: 'EBADF' });
  });

  it('syncs files and directories', async () => {
    const { disk, dir, settle } = current();
    const file = open('a');
    file.pwrite(Buffer.from('x'), 0);
    await expect(settle(file.fdatasync())).resolves.toBeUndefined();
    await expect(settle(disk.fsyncDirectory(dir))).resolves.toBeUndefined();
    await expect(settle(disk.fsyncDirectory(`${dir}/missing`))).rejects.toMatchObject({ code: 'ENOENT' });
    file.close();
  });
}

function describeSpace(current: Current): void {
  it('reports total and free space', () => {
    const { disk, dir } = current();
    const { totalBytes, freeBytes } = disk.space(dir);
    expect(totalBytes).toBeGreaterThan(0);
    expect(freeBytes).toBeLessThanOrEqual(totalBytes);
    expect(codeOf(() => disk.space(`${dir}/missing`))).toBe('ENOENT');
  });
}

function describeModificationTimes(current: Current): void {
  it('retains the modification time of a file over a rename, until the next write', () => {
    const { disk, dir } = current();
    const thenMs = 1_600_000_000_123;
    disk.open(`${dir}/dated`, { create: true }).close();
    disk.setModifiedMs(`${dir}/dated`, thenMs);
    disk.rename(`${dir}/dated`, `${dir}/moved`);
    const file = disk.open(`${dir}/moved`);
    expect(disk.modifiedMs(file.path)).toBe(thenMs);
    file.pwrite(Buffer.from('new'), 0);
    file.close();
    expect(disk.modifiedMs(file.path)).not.toBe(thenMs);
    expect(codeOf(() => disk.modifiedMs(`${dir}/dated`))).toBe('ENOENT');
  });
}

function describeNames(current: Current): void {
  it('lists entries in sorted order, and none for a missing directory', () => {
    const { disk, dir } = current();
    for (const name of ['b', 'a', 'c']) disk.open(`${dir}/${name}`, { create: true }).close();
    disk.makeDirectory(`${dir}/aa/deep`);
    expect(disk.list(dir)).toEqual(['a', 'aa', 'b', 'c']);
    expect(disk.list(`${dir}/missing`)).toEqual([]);
    expect(disk.isDirectory(`${dir}/aa`)).toBe(true);
    expect(disk.isDirectory(`${dir}/a`)).toBe(false);
    expect(disk.isDirectory(`${dir}/missing`)).toBe(false);
    expect(codeOf(() => disk.list(`${dir}/a`))).toBe('ENOTDIR');
  });

  it('succeeds in creating a directory that already exists', () => {
    const { disk, dir } = current();
    disk.makeDirectory(`${dir}/x/y`);
    disk.open(`${dir}/x/y/file`, { create: true }).close();
    disk.makeDirectory(`${dir}/x/y`);
    expect(disk.list(`${dir}/x/y`)).toEqual(['file']);
  });

  it('renames a file over another one', () => {
    const { disk, dir } = current();
    const file = disk.open(`${dir}/new`, { create: true });
    file.pwrite(Buffer.from('new'), 0);
    disk.open(`${dir}/old`, { create: true }).close();
    disk.rename(`${dir}/new`, `${dir}/old`);
    expect(disk.list(dir)).toEqual(['old']);
    expect(textOf(disk.open(`${dir}/old`))).toBe('new');
    file.close();
  });

  it('renames and removes a read-only file', () => {
    const { disk, dir } = current();
    disk.open(`${dir}/frozen`, { create: true }).close();
    disk.makeReadOnly(`${dir}/frozen`);
    disk.rename(`${dir}/frozen`, `${dir}/moved`);
    expect(disk.open(`${dir}/moved`, { readOnly: true }).size()).toBe(0);
    disk.removeFile(`${dir}/moved`);
    expect(codeOf(() => disk.makeReadOnly(`${dir}/moved`))).toBe('ENOENT');
  });

  it('renames a directory with its content', () => {
    const { disk, dir } = current();
    disk.makeDirectory(`${dir}/t-0`);
    disk.open(`${dir}/t-0/log`, { create: true }).close();
    disk.rename(`${dir}/t-0`, `${dir}/t-0-delete`);
    expect(disk.list(dir)).toEqual(['t-0-delete']);
    expect(disk.list(`${dir}/t-0-delete`)).toEqual(['log']);
    expect(codeOf(() => disk.rename(`${dir}/t-0`, `${dir}/other`))).toBe('ENOENT');
  });

  it('removes files and directories, and ignores missing ones', () => {
    const { disk, dir } = current();
    disk.makeDirectory(`${dir}/x/y`);
    disk.open(`${dir}/x/y/file`, { create: true }).close();
    disk.open(`${dir}/file`, { create: true }).close();
    disk.removeFile(`${dir}/file`);
    disk.removeFile(`${dir}/file`);
    disk.removeDirectory(`${dir}/x`);
    disk.removeDirectory(`${dir}/x`);
    expect(disk.list(dir)).toEqual([]);
  });

  it('keeps an open file usable after it is unlinked', () => {
    const { disk, dir } = current();
    const file = disk.open(`${dir}/a`, { create: true });
    disk.removeFile(`${dir}/a`);
    file.pwrite(Buffer.from('still here'), 0);
    expect(textOf(file)).toBe('still here');
    file.close();
  });
}

function describeLocks(current: Current): void {
  it('grants a lock to one holder at a time, and reports the holder', () => {
    const { disk, dir } = current();
    const path = `${dir}/.lock`;
    expect(disk.lockHolder(path)).toBeUndefined();
    const lock = disk.lock(path);
    expect(lock).toBeDefined();
    expect(disk.lock(path)).toBeUndefined();
    expect(disk.lockHolder(path)).toMatch(/process/);
    lock?.release();
    expect(disk.lockHolder(path)).toBeUndefined();
    const again = disk.lock(path);
    expect(again).toBeDefined();
    again?.release();
  });

  it('fails to lock a file in a missing directory', () => {
    const { disk, dir } = current();
    expect(codeOf(() => disk.lock(`${dir}/missing/.lock`))).toBe('ENOENT');
  });
}

/** Defines the contract tests that every Disk must pass, in the calling spec file. */
export function describeDiskContract(name: string, makeSubject: () => DiskContractSubject): void {
  describe(`${name} satisfies the Disk contract`, () => {
    let subject: DiskContractSubject;
    beforeEach(() => {
      subject = makeSubject();
    });
    afterEach(() => subject.cleanUp());
    describeFiles(() => subject);
    describeHandles(() => subject);
    describeSpace(() => subject);
    describeNames(() => subject);
    describeModificationTimes(() => subject);
    describeLocks(() => subject);
  });
}
