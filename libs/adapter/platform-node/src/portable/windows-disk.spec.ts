import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DiskError, type Disk } from '@milena/platform';
import { nodeDisk } from '../node-disk';
import { windowsDisk } from './windows-disk';

let dir: string;
beforeEach(() => void (dir = mkdtempSync(join(tmpdir(), 'milena-windows-'))));
afterEach(() => rmSync(dir, { recursive: true }));

/** A disk whose first `times` renames and removals of files fail with `code`. */
function failingDisk(code: string, times: number): Disk {
  let left = times;
  function check(path: string): void {
    left -= 1;
    if (left >= 0) throw new DiskError(code, path, 'spec');
  }
  return {
    ...nodeDisk,
    rename(from, to) {
      check(from);
      nodeDisk.rename(from, to);
    },
    removeFile(path) {
      check(path);
      nodeDisk.removeFile(path);
    },
  };
}

it('moves a directory that Windows would not rename, and its open files stay usable', () => {
  const disk = windowsDisk({
    ...nodeDisk,
    rename(from, to) {
      if (nodeDisk.isDirectory(from)) throw new DiskError('EPERM', from, 'rename');
      nodeDisk.rename(from, to);
    },
  });
  mkdirSync(`${dir}/orders-0`);
  const file = disk.open(`${dir}/orders-0/0.log`, { create: true });
  disk.rename(`${dir}/orders-0`, `${dir}/deleted`);
  file.pwrite(Buffer.from('a'), 0);
  file.close();
  expect(disk.list(dir)).toEqual(['deleted']);
  expect(readFileSync(`${dir}/deleted/0.log`, 'utf8')).toBe('a');
});

it('renames and removes a file that another program has open for a moment', () => {
  writeFileSync(`${dir}/a`, '');
  windowsDisk(failingDisk('EPERM', 3)).rename(`${dir}/a`, `${dir}/b`);
  expect(nodeDisk.list(dir)).toEqual(['b']);
  windowsDisk(failingDisk('EBUSY', 3)).removeFile(`${dir}/b`);
  expect(nodeDisk.list(dir)).toEqual([]);
});

it('reports a file that stays in use, and any other error without a retry', () => {
  expect(() => windowsDisk(failingDisk('EPERM', Infinity)).removeFile(`${dir}/a`)).toThrow('EPERM');
  expect(() => windowsDisk(failingDisk('EIO', 1)).removeFile(`${dir}/a`)).toThrow('EIO');
});
