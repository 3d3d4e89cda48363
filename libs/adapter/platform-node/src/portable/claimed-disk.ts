import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, constants, mkdirSync, openSync, realpathSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Disk, DiskLock } from '@milena/platform';
import { systemCode } from '../disk-call';
import { nodeDisk } from '../node-disk';

/** The open(2) flag for an exclusive lock on macOS and the BSDs. Node.js has no constant for it. */
const O_EXLOCK = 0x20;
/** Prefixes of socket names that are not files and disappear with their process: abstract sockets and named pipes. */
const SOCKET_NAMES: Partial<Record<NodeJS.Platform, string>> = { linux: '\0', win32: '\\\\.\\pipe\\' };

/**
 * Creates a directory and locks it until the lock is released or this thread ends for any reason. Returns undefined if
 * the directory is already locked.
 */
export async function claimDirectory(dir: string): Promise<DiskLock | undefined> {
  mkdirSync(dir, { recursive: true });
  const prefix = SOCKET_NAMES[process.platform];
  try {
    if (prefix === undefined) {
      const file = openSync(`${dir}/.lock`, constants.O_CREAT | constants.O_NONBLOCK | O_EXLOCK);
      return { release: () => closeSync(file) };
    }
    const name = createHash('sha256').update(realpathSync(dir)).digest('hex');
    // Pad the name to the full 108 bytes, because only some Node.js versions pad it with zeros.
    const server = createServer((socket) => socket.destroy()).listen(`${prefix}milena-${name}`.padEnd(108, '-'));
    await once(server, 'listening');
    return { release: () => void server.close() };
  } catch (error) {
    if (['EADDRINUSE', 'EAGAIN'].includes(systemCode(error))) return undefined;
    throw error;
  }
}

/**
 * A `Disk` for use inside a directory locked with `claimDirectory`, so its own locks do nothing. On Windows, which cannot
 * sync a directory, `fsyncDirectory` does nothing either.
 */
export const claimedDisk: Disk = {
  ...nodeDisk,
  lock: () => ({ release() {} }),
  lockHolder: () => undefined,
  ...(process.platform === 'win32' && { fsyncDirectory: () => Promise.resolve() }),
};
