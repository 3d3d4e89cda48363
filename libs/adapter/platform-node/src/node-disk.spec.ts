import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DiskError } from '@milena/platform';
import { describeDiskContract } from '@milena/platform/testing';
import { nodeDisk } from './node-disk';

const makeDir = (): string => mkdtempSync(join(tmpdir(), 'milena-disk-'));
const remove = (dir: string): void => rmSync(dir, { recursive: true, force: true });

describeDiskContract('the disk of Node', () => {
  const dir = makeDir();
  return { disk: nodeDisk, dir, settle: (promise) => promise, cleanUp: () => remove(dir) };
});

describe('nodeDisk', () => {
  let dir: string;
  beforeEach(() => {
    dir = makeDir();
  });
  afterEach(() => remove(dir));

  it('keeps the descriptor of a closed file open until its in-flight sync completes', async () => {
    const file = nodeDisk.open(`${dir}/a`, { create: true });
    file.pwrite(Buffer.from('x'), 0);
    const syncs = [file.fdatasync(), file.fdatasync()];
    file.close();
    const other = nodeDisk.open(`${dir}/b`, { create: true });
    await Promise.all(syncs);
    await expect(file.fdatasync()).rejects.toMatchObject({ code: 'EBADF' });
    other.close();
  });

  it('reports the path, operation and cause of an error', () => {
    writeFileSync(`${dir}/file`, '');
    try {
      nodeDisk.makeDirectory(`${dir}/file/below`);
      throw new Error('it should have failed');
    } catch (error) {
      expect(error).toBeInstanceOf(DiskError);
      expect(error).toMatchObject({
        code: 'ENOTDIR',
        path: `${dir}/file/below`,
        message: expect.stringContaining('makeDirectory'),
      });
      expect((error as DiskError).cause).toMatchObject({ syscall: 'mkdir' });
    }
  });

  it('reads and writes past 4 GiB', () => {
    const file = nodeDisk.open(`${dir}/large`, { create: true });
    const far = 5 * 2 ** 30;
    file.pwrite(Buffer.from('far'), far);
    const target = Buffer.alloc(3);
    expect(file.pread(target, far)).toBe(3);
    expect(target.toString()).toBe('far');
    expect(file.size()).toBe(far + 3);
    file.close();
  });
});

/** A script that locks the file argv[1] as `tryLock` does, prints a line, and holds the lock until it is killed. */
const HOLDER = `
  const { DatabaseSync } = require('node:sqlite');
  const database = new DatabaseSync(process.argv[1], { timeout: 0 });
  database.exec('PRAGMA journal_mode=MEMORY; BEGIN EXCLUSIVE');
  require('node:fs').writeFileSync(process.argv[1] + '.holder', process.pid + '\\n');
  console.log('held');
  setInterval(() => {}, 1000);
`;

describe('a lock between processes', () => {
  it('is denied while another process holds it, names that process, and is free once it is killed', async () => {
    const dir = makeDir();
    const path = `${dir}/.lock`;
    const child = spawn(process.execPath, ['-e', HOLDER, path], { stdio: ['ignore', 'pipe', 'inherit'] });
    try {
      await once(child.stdout, 'data');
      expect(nodeDisk.lock(path)).toBeUndefined();
      expect(nodeDisk.lockHolder(path)).toBe(`process ${child.pid}`);
      const exited = once(child, 'exit');
      child.kill('SIGKILL');
      await exited;
      expect(nodeDisk.lockHolder(path)).toBeUndefined();
      const lock = nodeDisk.lock(path);
      expect(lock).toBeDefined();
      expect(nodeDisk.lockHolder(path)).toBe(`process ${process.pid}`);
      expect(readdirSync(dir)).toEqual(['.lock', '.lock.holder']);
      lock?.release();
      lock?.release();
    } finally {
      child.kill('SIGKILL');
      remove(dir);
    }
  });

  it('is acquired on a corrupt lock file, which is truncated', () => {
    const dir = makeDir();
    writeFileSync(`${dir}/.lock`, 'this is no lock file, and long enough for SQLite to notice that '.repeat(20));
    const lock = nodeDisk.lock(`${dir}/.lock`);
    expect(lock).toBeDefined();
    expect(nodeDisk.lock(`${dir}/.lock`)).toBeUndefined();
    expect(statSync(`${dir}/.lock`).size).toBe(0);
    lock?.release();
    remove(dir);
  });
});
