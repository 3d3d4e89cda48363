import { spawnSync } from 'node:child_process';
import { closeSync, constants, mkdirSync, openSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { Disk, DiskLock } from '@milena/platform';
import { systemCode } from '../disk-call';
import { nodeDisk } from '../node-disk';
import { lockWithSocket, type LockAttempt } from './socket-lock';
import { windowsDisk } from './windows-disk';

/** The flags of open(2) for an exclusive lock, for which Node.js has no constants: libuv's, and that of macOS and BSD. */
const EXCLUSIVE_FLAGS = process.platform === 'win32' ? 0x1000_0000 : 0x20 | constants.O_NONBLOCK;
const LOCK_FLAGS = constants.O_CREAT | constants.O_RDWR;
/** Two processes that start together can both find the other's socket, so each tries again after a random delay. */
const ATTEMPTS = 4;
const RETRY_MS_MAX = 50;

/**
 * Creates a directory and locks it until the lock is released or this thread ends for any reason. Returns undefined if
 * the directory is already locked. Throws if it cannot be locked.
 */
export async function claimDirectory(dir: string): Promise<DiskLock | undefined> {
  mkdirSync(dir, { recursive: true });
  if (process.platform !== 'linux') return claimByOpening(dir);
  for (let attempt = 1; ; attempt += 1) {
    const lock = await claimOnLinux(dir);
    if (lock !== undefined || attempt === ATTEMPTS) return lock;
    await delay(Math.random() * RETRY_MS_MAX);
  }
}

function claimByOpening(dir: string): DiskLock | undefined {
  try {
    const file = openSync(`${dir}/.lock`, LOCK_FLAGS | EXCLUSIVE_FLAGS);
    return { release: () => closeSync(file) };
  } catch (error) {
    if (['EAGAIN', 'EBUSY'].includes(systemCode(error))) return undefined;
    throw error;
  }
}

/**
 * Linux has no flag that locks a file, and neither substitute works everywhere, so this takes both. Only flock reaches
 * other machines and file systems without sockets, and only a socket works in an image without programs.
 */
async function claimOnLinux(dir: string): Promise<DiskLock | undefined> {
  const held: DiskLock[] = [];
  const release = (): void => held.splice(0).forEach((lock) => lock.release());
  let isClaimed = false;
  try {
    for (const lock of [lockWithFlock, lockWithSocket]) {
      const attempt = await lock(dir);
      if (attempt === 'in-use') return undefined;
      if (attempt !== 'unsupported') held.unshift(attempt);
    }
    isClaimed = held.length > 0;
    if (isClaimed) return { release };
    throw new Error(
      `failed to lock ${dir}: install the program flock, or use a file system that supports Unix sockets`,
    );
  } finally {
    if (!isClaimed) release();
  }
}

/** The lock that flock(1) takes on an inherited descriptor belongs to the open file, and so outlives that program. */
function lockWithFlock(dir: string): LockAttempt {
  const file = openSync(`${dir}/.lock`, LOCK_FLAGS);
  const outcome = runFlock(['0'], file);
  // Deno passes /dev/null in place of the descriptor, so only a conflict proves that the file is locked.
  if (outcome === 'locked' && runFlock([`${dir}/.lock`, 'true'], 'ignore') === 'in-use')
    return { release: () => closeSync(file) };
  closeSync(file);
  return outcome === 'locked' ? 'unsupported' : outcome;
}

function runFlock(args: readonly string[], stdin: number | 'ignore'): 'locked' | 'in-use' | 'unsupported' {
  try {
    const { status, stderr } = spawnSync('flock', ['-n', ...args], { stdio: [stdin, 'ignore', 'pipe'] });
    if (status === 0) return 'locked';
    // BusyBox exits with 1 after any error, but is silent only about a conflict.
    return status === 1 && stderr.length === 0 ? 'in-use' : 'unsupported';
  } catch {
    // The permissions of the runtime deny child processes.
    return 'unsupported';
  }
}

/** A `Disk` for use inside a directory locked with `claimDirectory`, so its own locks do nothing. */
export const claimedDisk: Disk = {
  ...(process.platform === 'win32' ? windowsDisk(nodeDisk) : nodeDisk),
  lock: () => ({ release() {} }),
  lockHolder: () => undefined,
};
