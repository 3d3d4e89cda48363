import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, constants, mkdirSync, openSync, realpathSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Disk, DiskLock } from '@milena/platform';
import { systemCode } from '../disk-call';
import { nodeDisk } from '../node-disk';

/** Of macOS and the BSDs; Node has no name for it. */
const O_EXLOCK = 0x20;
/** Where names of sockets are no files, and go with their process. */
const SOCKET_NAMES: Partial<Record<NodeJS.Platform, string>> = { linux: '\0', win32: '\\\\.\\pipe\\' };

/** Makes a folder and takes it until the lock is released or this thread ends, however; undefined when another has it. */
export async function claimFolder(folder: string): Promise<DiskLock | undefined> {
  mkdirSync(folder, { recursive: true });
  const prefix = SOCKET_NAMES[process.platform];
  try {
    if (prefix === undefined) {
      const file = openSync(`${folder}/.lock`, constants.O_CREAT | constants.O_NONBLOCK | O_EXLOCK);
      return { release: () => closeSync(file) };
    }
    const name = createHash('sha256').update(realpathSync(folder)).digest('hex');
    // A socket's name has 108 bytes, which some versions of Node fill up with zeros and others do not.
    const server = createServer((socket) => socket.destroy()).listen(`${prefix}milena-${name}`.padEnd(108, '-'));
    await once(server, 'listening');
    return { release: () => void server.close() };
  } catch (error) {
    if (['EADDRINUSE', 'EAGAIN'].includes(systemCode(error))) return undefined;
    throw error;
  }
}

/** The file system below a folder that is claimed, so that nothing in it needs a lock. Windows cannot sync a folder. */
export const claimedDisk: Disk = {
  ...nodeDisk,
  lock: () => ({ release() {} }),
  lockHolder: () => undefined,
  ...(process.platform === 'win32' && { fsyncDirectory: () => Promise.resolve() }),
};
