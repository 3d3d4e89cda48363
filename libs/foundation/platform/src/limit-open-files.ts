import { DiskError, type Disk } from './disk';
import { FilePool } from './file-pool';
import { PooledFile } from './pooled-file';

const OUT_OF_DESCRIPTORS: readonly string[] = ['EMFILE', 'ENFILE'];

/**
 * Wraps a disk so that all files opened `onDemand` share at most `openMax` descriptors. If another call fails because
 * the process is out of descriptors, the pool closes some and the call is retried.
 */
export function limitOpenFiles(disk: Disk, openMax: number): Disk {
  const pool = new FilePool(Math.max(1, openMax));
  const needsRoom = (error: unknown): boolean =>
    error instanceof DiskError && OUT_OF_DESCRIPTORS.includes(error.code) && pool.shrink();
  const withRoom = <T>(call: () => T): T => {
    try {
      return call();
    } catch (error) {
      if (!needsRoom(error)) throw error;
      return call();
    }
  };
  return {
    open(path, { onDemand = false, ...options } = {}) {
      const open = (): ReturnType<Disk['open']> => withRoom(() => disk.open(path, options));
      if (!onDemand) return open();
      return new PooledFile(path, pool, open, () => withRoom(() => disk.open(path, { ...options, create: false })));
    },
    exists: (path) => disk.exists(path),
    list: (folder) => withRoom(() => disk.list(folder)),
    isDirectory: (path) => disk.isDirectory(path),
    space: (path) => disk.space(path),
    bootId: () => disk.bootId(),
    makeDirectory: (path) => disk.makeDirectory(path),
    rename: (from, to) => disk.rename(from, to),
    modifiedMs: (path) => disk.modifiedMs(path),
    setModifiedMs: (path, wallMs) => disk.setModifiedMs(path, wallMs),
    makeReadOnly: (path) => disk.makeReadOnly(path),
    removeFile: (path) => disk.removeFile(path),
    removeDirectory: (path) => withRoom(() => disk.removeDirectory(path)),
    lock: (path) => withRoom(() => disk.lock(path)),
    lockHolder: (path) => disk.lockHolder(path),
    async fsyncDirectory(folder, options) {
      try {
        await disk.fsyncDirectory(folder, options);
      } catch (error) {
        if (!needsRoom(error)) throw error;
        await disk.fsyncDirectory(folder, options);
      }
    },
  };
}
