import { readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';
import { DiskError, type DiskLock } from '@milena/platform';
import { diskCall, systemCode } from './disk-call';

/** SQLite's SQLITE_BUSY: another connection, in this process or another, holds the lock. */
const BUSY = 5;
/** SQLITE_NOTADB: the lock file has content but should be empty. SQLite reports it only if the lock is free. */
const NOT_EMPTY = 26;

/**
 * Node.js has no file locks, but its built-in SQLite does. An exclusive transaction holds a POSIX record lock on the
 * file until the process exits or is killed, and the kernel enforces it between all processes that see the file. The
 * file stays empty like Kafka's `.lock`, and Kafka's own lock on it conflicts with this one. No other code in this
 * process may open and close the file, because POSIX then releases all of the process's locks on it.
 */
function tryLock(path: string, isSecond = false): DatabaseSync | undefined {
  let database: DatabaseSync | undefined;
  try {
    // Loaded lazily: Node.js versions without SQLite also load this file, but never take locks.
    database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path, { timeout: 0 });
    database.exec('PRAGMA journal_mode=MEMORY; BEGIN EXCLUSIVE');
    return database;
  } catch (error) {
    database?.close();
    const { errcode } = error as { readonly errcode?: number };
    if (errcode === BUSY) return undefined;
    if (errcode !== NOT_EMPTY || isSecond) throw error;
    truncateSync(path);
    return tryLock(path, true);
  }
}

const holderPath = (path: string): string => `${path}.holder`;

/**
 * Finds out why a lock file is unusable, which SQLite does not report, by opening it again. Call it only while the file
 * is not locked.
 */
function lockError(error: unknown, path: string): DiskError {
  try {
    writeFileSync(path, '', { flag: 'a' });
    return new DiskError('EINVAL', path, 'lock', { cause: error });
  } catch (reason) {
    return new DiskError(systemCode(reason), path, 'lock', { cause: reason });
  }
}

/**
 * Locks a file, and writes the process ID to a `.holder` file next to it. Returns undefined if the lock is already
 * held.
 */
export function takeFileLock(path: string): DiskLock | undefined {
  let database: DatabaseSync | undefined;
  try {
    database = tryLock(path);
  } catch (error) {
    throw lockError(error, path);
  }
  if (database === undefined) return undefined;
  const held = database;
  diskCall('lock', path, () => writeFileSync(holderPath(path), `${process.pid}\n`));
  let released = false;
  return {
    release() {
      if (released) return;
      released = true;
      rmSync(holderPath(path), { force: true });
      held.close();
    },
  };
}

/** Describes the process that holds the lock on a file; undefined if the file is not locked. */
export function fileLockHolder(path: string): string | undefined {
  let pid: string;
  try {
    pid = readFileSync(holderPath(path), 'utf8').trim();
  } catch {
    pid = '';
  }
  const database = diskCall('lockHolder', path, () => tryLock(path));
  if (database === undefined) return /^\d+$/.test(pid) ? `process ${pid}` : 'another process';
  database.close();
  return undefined;
}
