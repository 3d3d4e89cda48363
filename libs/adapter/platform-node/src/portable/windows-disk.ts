import { DiskError, type Disk } from '@milena/platform';

/** The errors with which Windows reports that another program, such as a virus scanner, has a file open. */
const IN_USE_CODES: readonly string[] = ['EPERM', 'EACCES', 'EBUSY'];
/** The delays double from 1 ms up to this one, about a second in total. */
const RETRY_DELAY_MS_MAX = 512;

/** Repeats a call while its file is in use. It blocks the thread, because the methods of `Disk` are synchronous. */
function retryWhileInUse(call: () => void): void {
  for (let delayMs = 1; delayMs <= RETRY_DELAY_MS_MAX; delayMs *= 2) {
    try {
      return call();
    } catch (error) {
      if (!(error instanceof DiskError && IN_USE_CODES.includes(error.code))) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
    }
  }
  call();
}

/**
 * Adapts a disk to Windows, which can neither sync a directory, nor replace a read-only file, nor rename a directory
 * with open files. It can rename an open file, so a directory is moved file by file. That is not atomic, and thus fit
 * only for the directory of a deleted or stray partition: milena-kafka renames no other.
 */
export function windowsDisk(disk: Disk): Disk {
  function rename(from: string, to: string): void {
    if (!disk.isDirectory(from)) return retryWhileInUse(() => disk.rename(from, to));
    disk.makeDirectory(to);
    // In sorted order the segments go before partition.metadata, so no record is ever left without its topic id.
    for (const name of disk.list(from)) rename(`${from}/${name}`, `${to}/${name}`);
    retryWhileInUse(() => disk.removeDirectory(from));
  }
  return {
    ...disk,
    rename,
    removeFile: (path) => retryWhileInUse(() => disk.removeFile(path)),
    makeReadOnly() {},
    fsyncDirectory: () => Promise.resolve(),
  };
}
