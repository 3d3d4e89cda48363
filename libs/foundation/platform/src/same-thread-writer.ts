import { DiskError, type Disk } from './disk';
import { applyChange, type DiskWriter, type FileStatus } from './disk-writer';
import type { FilePool } from './file-pool';

/** A `DiskPlatform.diskWriter` that executes each change at once, for a process or a disk that needs no thread. */
export function sameThreadWriter(_root: string, target: Disk, pool?: FilePool): DiskWriter {
  let count = 0;
  return {
    target,
    pool,
    isSameThread: true,
    intercept: undefined,
    onBlockingRead: undefined,
    allocate: (bytes) => Buffer.allocUnsafeSlow(bytes),
    execute(take, done) {
      let error: DiskError | undefined;
      try {
        for (const change of take()) {
          applyChange(target, change);
          count += 1;
        }
      } catch (thrown) {
        if (!(thrown instanceof DiskError)) throw thrown;
        error = thrown;
      }
      const report = (): void => {
        const outcome = { count, error };
        count = 0;
        done(outcome);
      };
      if (error === undefined) report();
      else void Promise.resolve().then(report);
    },
    waitUntilIdle: () => count,
    stat: (path) => statusOf(target, path),
    space: (path) => Promise.resolve().then(() => target.space(path)),
    list: (dir) => Promise.resolve().then(() => target.list(dir)),
    close: () => Promise.resolve(),
  };
}

function statusOf(disk: Disk, path: string): FileStatus {
  if (disk.isDirectory(path)) return { isDirectory: true, size: 0, modifiedMs: 0 };
  const file = disk.open(path, { readOnly: true });
  try {
    return { isDirectory: false, size: file.size(), modifiedMs: disk.modifiedMs(path) };
  } finally {
    file.close();
  }
}
