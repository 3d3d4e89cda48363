// A disk of a few megabytes, in memory: only root may mount one.
import { mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from './process.ts';

/**
 * Mounts an empty tmpfs of `sizeMiB`. Returns its `directory`, and `resize`, which changes its size while it is in use.
 */
export async function mountSmallDisk(sizeMiB: number) {
  const directory = mkdtempSync(join(tmpdir(), 'milena-small-disk-'));
  await run('mount', ['-t', 'tmpfs', '-o', `size=${sizeMiB}m`, 'milena', directory]).catch((error) => {
    rmdirSync(directory);
    throw new Error(`a tmpfs cannot be mounted, which takes root: ${error.message}`);
  });
  return {
    directory,
    resize: (toMiB: number) => run('mount', ['-o', `remount,size=${toMiB}m`, directory]),
    async remove() {
      await run('umount', ['-l', directory]);
      rmdirSync(directory);
    },
  };
}
