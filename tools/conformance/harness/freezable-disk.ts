// A file system on a loop device that can be frozen, as a cloud volume stalls. Needs root.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from './message-of.ts';
import { run } from './process.ts';
import { temporaryDirectory } from './temporary-directory.ts';

const MiB = 1024 * 1024;
/** The Debian package that has each file system's mkfs. */
const PACKAGES = { ext4: 'e2fsprogs', xfs: 'xfsprogs' };
/** Thaws and unmounts the directory `$0` when stdin ends. */
const CLEAN_UP = 'read _; fsfreeze --unfreeze "$0"; umount --lazy "$0"';

/**
 * Formats a sparse image in the temporary directory, and mounts it at `directory`, which is empty except for ext4's
 * `lost+found`. mkfs.xfs needs 300 MB. Call `remove` in a `finally`. A case lists `ext4` or `xfs` in its `needs`.
 */
export async function mountFreezableDisk(fileSystem: keyof typeof PACKAGES, sizeMiB = 512) {
  const parent = temporaryDirectory('milena-freezable-disk');
  const image = join(parent, 'image');
  const directory = join(parent, 'mounted');
  try {
    writeFileSync(image, '');
    truncateSync(image, sizeMiB * MiB);
    await run(`mkfs.${fileSystem}`, ['-q', image]);
    await run('mount', ['--mkdir', '-o', 'loop', image, directory]);
  } catch (error) {
    const needs = `root, a loop device and ${PACKAGES[fileSystem]}`;
    throw new Error(`failed to mount an ${fileSystem} image, which needs ${needs}: ${messageOf(error)}`, {
      cause: error,
    });
  }
  // Not even SIGKILL ends a process that waits for a frozen file system, so another process thaws it if this one is
  // killed. It has its own session and environment, so that neither Ctrl-C nor the runner of a case kills it first.
  const cleaner = spawn('sh', ['-c', CLEAN_UP, directory], {
    stdio: ['pipe', 'ignore', 'ignore'],
    env: { PATH: process.env.PATH },
    detached: true,
  });
  const cleaned = once(cleaner, 'exit');
  return {
    directory,
    /**
     * Freezes the file system while `action` runs: every write blocks, and reads continue. Returns the action's result.
     * Only other processes may write meanwhile, because this one could not exit, and so would never thaw it.
     */
    async whileFrozen<Result>(action: () => Promise<Result>) {
      await run('fsfreeze', ['--freeze', directory]);
      try {
        return await action();
      } finally {
        await run('fsfreeze', ['--unfreeze', directory]);
      }
    },
    async remove() {
      cleaner.stdin.end();
      await cleaned;
    },
  };
}
