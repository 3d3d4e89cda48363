import {
  chmodSync,
  closeSync,
  existsSync,
  fsync,
  fsyncSync,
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
} from 'node:fs';
import { promisify } from 'node:util';
import type { Disk, OpenOptions } from '@milena/platform';
import { diskCall, diskError, systemCode } from './disk-call';
import { fileLockHolder, takeFileLock } from './file-lock';
import { NodeFile } from './node-file';
import { SyncSlots } from './sync-slots';

const fsyncInThread = promisify(fsync);
/** One per process, like the thread pool that it divides. */
const syncSlots = new SyncSlots();

function openFlags({ create = false, readOnly = false }: OpenOptions): number {
  return (readOnly ? constants.O_RDONLY : constants.O_RDWR) | (create ? constants.O_CREAT : 0);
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
  return diskCall('open', path, () => openSync(path, openFlags(options), 0o644));
}

/** The `Disk` implementation for the real file system. */
export const nodeDisk: Disk = {
  open: (path, options) => new NodeFile(path, openDescriptor(path, options), syncSlots),
  exists: existsSync,
  list(dir) {
    return unlessMissing('list', dir, () => readdirSync(dir).sort(), []);
  },
  isDirectory(path) {
    return unlessMissing('isDirectory', path, () => statSync(path).isDirectory(), false);
  },
  space(path) {
    const { blocks, bavail, bsize } = diskCall('space', path, () => statfsSync(path));
    return { totalBytes: blocks * bsize, freeBytes: bavail * bsize };
  },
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
  async fsyncDirectory(dir, { urgent = false } = {}) {
    try {
      const descriptor = openSync(dir, constants.O_RDONLY | constants.O_DIRECTORY);
      try {
        if (urgent) fsyncSync(descriptor);
        else await syncSlots.run(descriptor, () => fsyncInThread(descriptor));
      } finally {
        closeSync(descriptor);
      }
    } catch (error) {
      throw diskError(error, dir, 'fsyncDirectory');
    }
  },
};
