import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, constants, mkdirSync, openSync, readFileSync, realpathSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Disk, DiskLock } from '@milena/platform';
import { systemCode } from '../disk-call';
import { nodeDisk } from '../node-disk';
import { windowsDisk } from './windows-disk';

/** The flags of open(2) for an exclusive lock, for which Node.js has no constants: libuv's, and that of macOS and BSD. */
const EXCLUSIVE_FLAGS = process.platform === 'win32' ? 0x1000_0000 : 0x20 | constants.O_NONBLOCK;
/**
 * The lengths of the socket names that lock a directory. Node.js 20 pads a name shorter than 108 bytes with zeros, and
 * Bun accepts only 107 bytes. With both names, the kernel lets every two runtimes exclude each other, except those
 * two, which have no name in common.
 */
const SOCKET_NAME_BYTES = process.versions['bun'] === undefined ? [107, 108] : [107];

/**
 * Creates a directory and locks it until the lock is released or this thread ends for any reason. Returns undefined if
 * the directory is already locked.
 */
export async function claimDirectory(dir: string): Promise<DiskLock | undefined> {
  mkdirSync(dir, { recursive: true });
  try {
    if (process.platform === 'linux') return await claimSocketNames(dir);
    const file = openSync(`${dir}/.lock`, constants.O_CREAT | constants.O_RDWR | EXCLUSIVE_FLAGS);
    return { release: () => closeSync(file) };
  } catch (error) {
    if (['EADDRINUSE', 'EAGAIN', 'EBUSY'].includes(systemCode(error))) return undefined;
    throw error;
  }
}

/** Linux has no flag that locks a file, but it has abstract sockets, whose names disappear with their process. */
async function claimSocketNames(dir: string): Promise<DiskLock | undefined> {
  const name = `milena-${createHash('sha256').update(realpathSync(dir)).digest('hex')}`;
  const servers = SOCKET_NAME_BYTES.map((bytes) =>
    createServer((socket) => socket.destroy()).listen(`\0${name}`.padEnd(bytes, '-')),
  );
  const release = (): void => servers.forEach((server) => server.close());
  try {
    await Promise.all(servers.map((server) => once(server, 'listening')));
  } catch (error) {
    release();
    throw error;
  }
  // Bun and Node.js 20 find each other here. Each binds before it looks, so at least the later one sees the other.
  if (boundSocketNames(name).size <= servers.length) return { release };
  release();
  return undefined;
}

/** The names of abstract sockets that begin with `prefix`. Returns none in a sandbox that hides the kernel's list. */
function boundSocketNames(prefix: string): Set<string> {
  try {
    return new Set(readFileSync('/proc/net/unix', 'latin1').match(new RegExp(`@${prefix}.*`, 'g')));
  } catch {
    return new Set();
  }
}

/** A `Disk` for use inside a directory locked with `claimDirectory`, so its own locks do nothing. */
export const claimedDisk: Disk = {
  ...(process.platform === 'win32' ? windowsDisk(nodeDisk) : nodeDisk),
  lock: () => ({ release() {} }),
  lockHolder: () => undefined,
};
