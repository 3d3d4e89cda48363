import type { Disk, DiskLock } from '@milena/platform';
import { UnusableLogDirectory } from './meta-properties';

/** Locks a log directory, creating it if needed. Throws UnusableLogDirectory if another process holds the lock. */
export function lockLogDir(disk: Disk, logDir: string): DiskLock {
  const path = `${logDir}/.lock`;
  disk.makeDirectory(logDir);
  const lock = disk.lock(path);
  if (lock !== undefined) return lock;
  throw new UnusableLogDirectory(`log directory ${logDir} is in use by ${disk.lockHolder(path) ?? 'another process'}`);
}
