import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, closeSync, openSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import type { DiskLock } from '@milena/platform';
import { systemCode } from '../disk-call';

/** The longest address of a Unix socket that every runtime accepts. Some truncate a longer one silently. */
const ADDRESS_BYTES_MAX = 107;
const SOCKET_NAME = /^\.lock-[0-9a-f]{16}(\.tmp)?$/;

/** The result of one way to lock a directory. `unsupported`: it does not work on this machine or file system. */
export type LockAttempt = DiskLock | 'in-use' | 'unsupported';

/**
 * Locks a directory on Linux with a Unix socket in it, which every process of the same kernel can reach, whatever its
 * namespaces. A process listens under a name of its own before it looks for other sockets, so of two processes at least
 * the later one finds the other. A socket that refuses connections belongs to a process that has ended, and is removed.
 */
export async function lockWithSocket(dir: string): Promise<LockAttempt> {
  const name = `.lock-${randomBytes(8).toString('hex')}`;
  const descriptor = openSync(dir, 'r');
  const base = Buffer.byteLength(`${dir}/${name}.tmp`) <= ADDRESS_BYTES_MAX ? dir : `/proc/self/fd/${descriptor}`;
  const server = createServer((socket) => socket.destroy());
  const release = (): void => {
    rmSync(`${dir}/${name}`, { force: true });
    server.close();
    closeSync(descriptor);
  };
  let attempt: LockAttempt = 'unsupported';
  try {
    server.listen({ path: `${base}/${name}.tmp`, exclusive: true });
    const isListening = await once(server, 'listening').then(
      () => true,
      () => false,
    );
    if (isListening) attempt = publish(`${dir}/${name}`) && (await isAlone(base, name)) ? { release } : 'in-use';
    return attempt;
  } finally {
    if (typeof attempt === 'string') release();
  }
}

/**
 * Gives a listening socket its final name, under which it must never refuse a connection. Returns false if another
 * process has removed the temporary name.
 */
function publish(path: string): boolean {
  try {
    // Another user needs write permission to find out whether the socket is alive.
    chmodSync(`${path}.tmp`, 0o666);
    renameSync(`${path}.tmp`, path);
    return true;
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return false;
    throw error;
  }
}

async function isAlone(dir: string, ownName: string): Promise<boolean> {
  for (const name of readdirSync(dir).filter((each) => each !== ownName && SOCKET_NAME.test(each))) {
    // The owner of a temporary name has yet to look, and will find this process.
    if (!name.endsWith('.tmp') && (await mayBeAlive(`${dir}/${name}`))) return false;
    rmSync(`${dir}/${name}`, { force: true });
  }
  return true;
}

async function mayBeAlive(path: string): Promise<boolean> {
  const socket = connect(path);
  try {
    await once(socket, 'connect');
    return true;
  } catch (error) {
    return !['ECONNREFUSED', 'ENOENT'].includes(systemCode(error));
  } finally {
    socket.destroy();
  }
}
