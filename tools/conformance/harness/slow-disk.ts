// Limits how fast processes read from the disk of the temporary directory, with a blkio cgroup (v1). Needs root.
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmdirSync,
  statfsSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { release, tmpdir } from 'node:os';
import { join } from 'node:path';
import { capture, run } from './process.ts';

const hierarchy = '/sys/fs/cgroup/blkio';
const limitFile = 'blkio.throttle.read_bps_device';

/** Returns `major:minor` of the disk that holds the temporary directory; undefined if that is not a block device. */
function diskNumber() {
  const { dev } = statSync(tmpdir());
  const link = `/sys/dev/block/${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >> 12) & 0xfff00)}`;
  if (!existsSync(link)) return undefined;
  const device = realpathSync(link);
  return readFileSync(join(device, existsSync(join(device, 'partition')) ? '..' : '.', 'dev'), 'utf8').trim();
}

/** Returns why this machine cannot limit reads, or undefined if it can. */
export function slowDiskUnsupported() {
  if (process.getuid?.() !== 0 || !existsSync(join(hierarchy, limitFile)))
    return 'limiting disk reads needs root and the blkio controller of cgroups v1';
  return diskNumber() === undefined ? `${tmpdir()} is not on a block device` : undefined;
}

/** Returns the thread ids of a process. */
export const threadsOf = (pid: number) => readdirSync(`/proc/${pid}/task`);

/** Returns the ids of the threads in which a Node.js process runs its asynchronous file operations. */
export const threadPoolOf = (pid: number) =>
  threadsOf(pid).filter((id) => readFileSync(`/proc/${pid}/task/${id}/comm`, 'utf8').trim() === 'libuv-worker');

/** Moves the threads into a new cgroup, in which they share `bytesPerSecond`. `remove` moves them back. */
export function limitReads(threadIds: readonly string[], bytesPerSecond: number) {
  const home = join(hierarchy, capture(/:blkio:(.*)/, readFileSync('/proc/self/cgroup', 'utf8')));
  const group = mkdtempSync(join(existsSync(home) ? home : hierarchy, 'milena-slow-disk-'));
  const setLimit = (limit: number) => writeFileSync(join(group, limitFile), `${diskNumber()} ${limit}`);
  setLimit(bytesPerSecond);
  for (const id of threadIds) writeFileSync(join(group, 'tasks'), id);
  return {
    setLimit,
    remove() {
      setLimit(0);
      for (const pid of readFileSync(join(group, 'cgroup.procs'), 'utf8').split('\n').filter(Boolean))
        writeFileSync(join(group, '..', 'cgroup.procs'), pid);
      rmdirSync(group);
    },
  };
}

/** Writes the files to disk and drops them from the page cache. */
export async function dropFromPageCache(files: string[]) {
  await run('sync', files);
  for (const file of files) await run('dd', [`if=${file}`, 'iflag=nocache', 'count=0', 'status=none']);
}

export const WITHOUT_CACHESTAT = 'zero copy needs Linux 6.5, and the temporary directory on ext4 or XFS';

export function hasCachestat() {
  const [major = 0, minor = 0] = release().split('.').map(Number);
  const ext4 = 0xef53;
  const xfs = 0x58465342;
  return (major > 6 || (major === 6 && minor >= 5)) && [ext4, xfs].includes(statfsSync(tmpdir()).type);
}

/** Reads the executable and the shared libraries of a process into the page cache. */
export function cacheCode(pid: number) {
  const mappings = readFileSync(`/proc/${pid}/maps`, 'utf8').matchAll(/^\S+ r-xp \S+ \S+ \d+ +(\/\S+)$/gm);
  for (const [, file] of mappings) readFileSync(file!);
}

/** Returns the bytes that a process has read from disks, not from the page cache. */
export const bytesReadFromDisk = (pid: number) =>
  Number(capture(/^read_bytes: (\d+)/m, readFileSync(`/proc/${pid}/io`, 'utf8')));
