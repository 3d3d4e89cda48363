// A disk of a few megabytes, in memory: only root may mount one.
import { run } from './process.ts';
import { temporaryDirectory } from './temporary-directory.ts';

/**
 * Mounts an empty tmpfs of `sizeMiB`. Returns its `directory`, and `resize`, which changes its size while it is in use.
 */
export async function mountSmallDisk(sizeMiB: number) {
  const directory = temporaryDirectory('milena-small-disk');
  await run('mount', ['-t', 'tmpfs', '-o', `size=${sizeMiB}m`, 'milena', directory]).catch((error: Error) => {
    throw new Error(`a tmpfs cannot be mounted, which takes root: ${error.message}`);
  });
  return {
    directory,
    resize: (toMiB: number) => run('mount', ['-o', `remount,size=${toMiB}m`, directory]),
    remove: () => run('umount', ['-l', directory]),
  };
}
