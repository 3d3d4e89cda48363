import {
  chmodSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  statfsSync,
  unlinkSync,
  utimesSync,
  constants,
  type StatsFs,
} from 'node:fs';
import { open } from 'node:fs/promises';
import type { Disk, DiskSpace, OpenOptions } from '@milena/platform';
import { diskCall, diskError, systemCode } from './disk-call';
import { fileLockHolder, takeFileLock } from './file-lock';
import { NodeFile } from './node-file';

/** The permissions of a new file, before the umask. */
export const FILE_MODE = 0o644;

/** The flags of open(2) for the options of `Disk.open`. */
export function openFlags({ create = false, exclusive = false, readOnly = false }: OpenOptions): number {
  const access = readOnly ? constants.O_RDONLY : constants.O_RDWR;
  return access | (create ? constants.O_CREAT : 0) | (exclusive ? constants.O_EXCL : 0);
}

export function spaceOf({ blocks, bavail, bsize }: StatsFs): DiskSpace {
  return { totalBytes: blocks * bsize, freeBytes: bavail * bsize };
}

/** Runs a file system call, and returns `otherwise` if the file does not exist. */
function unlessMissing<T>(operation: string, path: string, call: () => T, otherwise: T): T {
  try {
    return call();
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return otherwise;
    throw diskError(error, path, operation);
  }
}

function openDescriptor(path: string, options: OpenOptions = {}): number {
  return diskCall('open', path, () => openSync(path, openFlags(options), FILE_MODE));
}

/** The `Disk` implementation for the real file system. */
export const nodeDisk: Disk = {
  open: (path, options) => new NodeFile(path, openDescriptor(path, options)),
  exists: existsSync,
  list(dir) {
    return unlessMissing('list', dir, () => readdirSync(dir).sort(), []);
  },
  isDirectory(path) {
    return unlessMissing('isDirectory', path, () => statSync(path).isDirectory(), false);
  },
  space: (path) => spaceOf(diskCall('space', path, () => statfsSync(path))),
  makeDirectory(path) {
    diskCall('makeDirectory', path, () => mkdirSync(path, { recursive: true }));
  },
  rename(from, to) {
    diskCall('rename', from, () => renameSync(from, to));
  },
  modifiedMs(path) {
    return Math.round(diskCall('modifiedMs', path, () => statSync(path)).mtimeMs);
  },
  setModifiedMs(path, wallMs) {
    diskCall('setModifiedMs', path, () => utimesSync(path, new Date(wallMs), new Date(wallMs)));
  },
  makeReadOnly(path) {
    diskCall('makeReadOnly', path, () => chmodSync(path, 0o444));
  },
  removeFile(path) {
    unlessMissing('removeFile', path, () => unlinkSync(path), undefined);
  },
  removeDirectory(path) {
    diskCall('removeDirectory', path, () => rmSync(path, { recursive: true, force: true }));
  },
  lock: takeFileLock,
  lockHolder: fileLockHolder,
  async fsyncDirectory(dir) {
    try {
      const handle = await open(dir, constants.O_RDONLY | constants.O_DIRECTORY);
      await handle.sync().finally(() => handle.close());
    } catch (error) {
      throw diskError(error, dir, 'fsyncDirectory');
    }
  },
};
