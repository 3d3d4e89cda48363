import { DiskError, type Disk, type DiskFile } from '../disk';

/** A disk under test. */
export interface DiskContractSubject {
  readonly disk: Disk;
  /** An empty directory for the test. */
  readonly folder: string;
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

function describeFiles(current: Current): void {
  const open = (name: string): DiskFile => current().disk.open(`${current().folder}/${name}`, { create: true });

  it('fails to open a missing file unless create is set', () => {
    const { disk, folder } = current();
    expect(codeOf(() => disk.open(`${folder}/missing`))).toBe('ENOENT');
    expect(codeOf(() => disk.open(`${folder}/no/folder`, { create: true }))).toBe('ENOENT');
    disk.open(`${folder}/made`, { create: true }).close();
    expect(disk.exists(`${folder}/made`)).toBe(true);
    expect(disk.open(`${folder}/made`).size()).toBe(0);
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
    const file = current().disk.open(`${current().folder}/a`, { readOnly: true });
    expect(codeOf(() => file.pwrite(Buffer.from('x'), 0))).toBe('EBADF');
    file.close();
    expect(codeOf(() => file.size())).toBe('EBADF');
    expect(codeOf(() => file.pread(Buffer.alloc(1), 0))).toBe('EBADF');
    await expect(current().settle(file.fdatasync())).rejects.toMatchObject({ code: 'EBADF' });
  });

  it('syncs files and directories', async () => {
    const { disk, folder, settle } = current();
    const file = open('a');
    file.pwrite(Buffer.from('x'), 0);
    await expect(settle(file.fdatasync())).resolves.toBeUndefined();
    await expect(settle(disk.fsyncDirectory(folder))).resolves.toBeUndefined();
    await expect(settle(disk.fsyncDirectory(`${folder}/missing`))).rejects.toMatchObject({ code: 'ENOENT' });
    file.close();
  });
}

function describeSpace(current: Current): void {
  it('reports total and free space', () => {
    const { disk, folder } = current();
    const { totalBytes, freeBytes } = disk.space(folder);
    expect(totalBytes).toBeGreaterThan(0);
    expect(freeBytes).toBeLessThanOrEqual(totalBytes);
    expect(codeOf(() => disk.space(`${folder}/missing`))).toBe('ENOENT');
  });
}

function describeModificationTimes(current: Current): void {
  it('retains the modification time of a file over a rename, until the next write', () => {
    const { disk, folder } = current();
    const thenMs = 1_600_000_000_123;
    disk.open(`${folder}/dated`, { create: true }).close();
    disk.setModifiedMs(`${folder}/dated`, thenMs);
    disk.rename(`${folder}/dated`, `${folder}/moved`);
    const file = disk.open(`${folder}/moved`);
    expect(disk.modifiedMs(file.path)).toBe(thenMs);
    file.pwrite(Buffer.from('new'), 0);
    file.close();
    expect(disk.modifiedMs(file.path)).not.toBe(thenMs);
    expect(codeOf(() => disk.modifiedMs(`${folder}/dated`))).toBe('ENOENT');
  });
}

function describeNames(current: Current): void {
  it('lists entries in sorted order, and none for a missing directory', () => {
    const { disk, folder } = current();
    for (const name of ['b', 'a', 'c']) disk.open(`${folder}/${name}`, { create: true }).close();
    disk.makeDirectory(`${folder}/aa/deep`);
    expect(disk.list(folder)).toEqual(['a', 'aa', 'b', 'c']);
    expect(disk.list(`${folder}/missing`)).toEqual([]);
    expect(disk.isDirectory(`${folder}/aa`)).toBe(true);
    expect(disk.isDirectory(`${folder}/a`)).toBe(false);
    expect(disk.isDirectory(`${folder}/missing`)).toBe(false);
    expect(codeOf(() => disk.list(`${folder}/a`))).toBe('ENOTDIR');
  });

  it('succeeds in creating a directory that already exists', () => {
    const { disk, folder } = current();
    disk.makeDirectory(`${folder}/x/y`);
    disk.open(`${folder}/x/y/file`, { create: true }).close();
    disk.makeDirectory(`${folder}/x/y`);
    expect(disk.list(`${folder}/x/y`)).toEqual(['file']);
  });

  it('renames a file over another one', () => {
    const { disk, folder } = current();
    const file = disk.open(`${folder}/new`, { create: true });
    file.pwrite(Buffer.from('new'), 0);
    disk.open(`${folder}/old`, { create: true }).close();
    disk.rename(`${folder}/new`, `${folder}/old`);
    expect(disk.list(folder)).toEqual(['old']);
    expect(textOf(disk.open(`${folder}/old`))).toBe('new');
    file.close();
  });

  it('renames and removes a read-only file', () => {
    const { disk, folder } = current();
    disk.open(`${folder}/frozen`, { create: true }).close();
    disk.makeReadOnly(`${folder}/frozen`);
    disk.rename(`${folder}/frozen`, `${folder}/moved`);
    expect(disk.open(`${folder}/moved`, { readOnly: true }).size()).toBe(0);
    disk.removeFile(`${folder}/moved`);
    expect(codeOf(() => disk.makeReadOnly(`${folder}/moved`))).toBe('ENOENT');
  });

  it('renames a directory with its content', () => {
    const { disk, folder } = current();
    disk.makeDirectory(`${folder}/t-0`);
    disk.open(`${folder}/t-0/log`, { create: true }).close();
    disk.rename(`${folder}/t-0`, `${folder}/t-0-delete`);
    expect(disk.list(folder)).toEqual(['t-0-delete']);
    expect(disk.list(`${folder}/t-0-delete`)).toEqual(['log']);
    expect(codeOf(() => disk.rename(`${folder}/t-0`, `${folder}/other`))).toBe('ENOENT');
  });

  it('removes files and directories, and ignores missing ones', () => {
    const { disk, folder } = current();
    disk.makeDirectory(`${folder}/x/y`);
    disk.open(`${folder}/x/y/file`, { create: true }).close();
    disk.open(`${folder}/file`, { create: true }).close();
    disk.removeFile(`${folder}/file`);
    disk.removeFile(`${folder}/file`);
    disk.removeDirectory(`${folder}/x`);
    disk.removeDirectory(`${folder}/x`);
    expect(disk.list(folder)).toEqual([]);
  });

  it('keeps an open file usable after it is unlinked', () => {
    const { disk, folder } = current();
    const file = disk.open(`${folder}/a`, { create: true });
    disk.removeFile(`${folder}/a`);
    file.pwrite(Buffer.from('still here'), 0);
    expect(textOf(file)).toBe('still here');
    file.close();
  });
}

function describeLocks(current: Current): void {
  it('grants a lock to one holder at a time, and reports the holder', () => {
    const { disk, folder } = current();
    const path = `${folder}/.lock`;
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
    const { disk, folder } = current();
    expect(codeOf(() => disk.lock(`${folder}/missing/.lock`))).toBe('ENOENT');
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
    describeSpace(() => subject);
    describeNames(() => subject);
    describeModificationTimes(() => subject);
    describeLocks(() => subject);
  });
}
