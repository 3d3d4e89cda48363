import { DiskError, type Disk } from './disk';
import type { FilePool } from './file-pool';
import { PooledFile } from './pooled-file';

/**
 * Wraps a disk so that all files opened `onDemand` share the descriptors of `pool`. If another call fails because
 * the process is out of descriptors, the pool closes some and the call is retried.
 */
export function limitOpenFiles(disk: Disk, pool: FilePool): Disk {
  const isOutOfDescriptors = (error: unknown): boolean =>
    error instanceof DiskError && error.isOutOfDescriptors && pool.shrink();
  const withFreeDescriptor = <T>(call: () => T): T => {
    try {
      return call();
    } catch (error) {
      if (!isOutOfDescriptors(error)) throw error;
      return call();
    }
  };
  return {
    open(path, { onDemand = false, ...options } = {}) {
      const open = (): ReturnType<Disk['open']> => withFreeDescriptor(() => disk.open(path, options));
      if (!onDemand) return open();
      return new PooledFile(path, pool, open, () =>
        withFreeDescriptor(() => disk.open(path, { ...options, create: false, exclusive: false })),
      );
    },
    exists: (path) => disk.exists(path),
    list: (dir) => withFreeDescriptor(() => disk.list(dir)),
    isDirectory: (path) => disk.isDirectory(path),
    space: (path) => disk.space(path),
    makeDirectory: (path) => disk.makeDirectory(path),
    rename(from, to, options) {
      pool.releaseReplaced(to);
      disk.rename(from, to, options);
    },
    modifiedMs: (path) => disk.modifiedMs(path),
    setModifiedMs: (path, wallMs) => disk.setModifiedMs(path, wallMs),
    makeReadOnly: (path) => disk.makeReadOnly(path),
    removeFile: (path) => disk.removeFile(path),
    removeDirectory: (path) => withFreeDescriptor(() => disk.removeDirectory(path)),
    lock: (path) => withFreeDescriptor(() => disk.lock(path)),
    lockHolder: (path) => disk.lockHolder(path),
    async fsyncDirectory(dir) {
      try {
        await disk.fsyncDirectory(dir);
      } catch (error) {
        if (!isOutOfDescriptors(error)) throw error;
        await disk.fsyncDirectory(dir);
      }
    },
  };
}
