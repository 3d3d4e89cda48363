// A thinly provisioned XFS volume on a loop device, which can drop out or run out of backing space. Needs root.
import { statfsSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from './process.ts';
import { mountSmallDisk } from './small-disk.ts';

const MiB = 1024 * 1024;

/** Formats and mounts an empty volume at `directory`. mkfs.xfs needs 300 MB. The image is sparse. */
export async function mountXfsVolume(sizeMiB = 512) {
  const backing = await mountSmallDisk(sizeMiB);
  const image = join(backing.directory, 'image');
  const directory = join(backing.directory, 'mounted');
  const mount = () => run('mount', ['--mkdir', '-o', 'loop', image, directory]);
  try {
    writeFileSync(image, '');
    truncateSync(image, sizeMiB * MiB);
    await run('mkfs.xfs', ['-q', image]);
    await mount();
  } catch (error) {
    await backing.remove();
    throw new Error(
      `an XFS volume cannot be mounted, which takes root and xfsprogs: ${error instanceof Error ? error.message : error}`,
      {
        cause: error,
      },
    );
  }
  return {
    directory,
    /** Writes everything back, as the kernel does about every 30 seconds. */
    sync: () => run('sync', ['--file-system', directory]),
    /** FS_IOC_SHUTDOWN without a flush: unsynced data is lost, and every call fails with EIO until `remount`. */
    drop: () => run('xfs_io', ['-x', '-c', 'shutdown', directory]),
    /** Uses up the backing space until `remount`. The volume still reports free space and accepts writes, but syncs fail. */
    async exhaust() {
      const { blocks, bfree, bsize } = statfsSync(backing.directory);
      await backing.resize(Math.ceil(((blocks - bfree) * bsize) / MiB));
      await run('dd', ['if=/dev/zero', `of=${join(backing.directory, 'filler')}`, 'bs=4096'], { anyExit: true });
    },
    /** Mounts the volume again, without a reboot. No process may have a file open on it. */
    async remount() {
      await run('umount', [directory]);
      await backing.resize(sizeMiB);
      await mount();
    },
    async remove() {
      await run('umount', ['-l', directory], { anyExit: true });
      await backing.remove();
    },
  };
}
