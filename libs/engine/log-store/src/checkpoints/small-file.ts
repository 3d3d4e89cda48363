import { DiskError, type Disk } from '@milena/platform';

export function parentDirectory(path: string): string {
  const slash = path.lastIndexOf('/');
  return slash <= 0 ? '/' : path.slice(0, slash);
}

/** Reads a small file that Milena or Kafka wrote, as UTF-8 text. Returns undefined if the file does not exist. */
export function readTextFile(disk: Disk, path: string): string | undefined {
  return readSmallFile(disk, path)?.toString();
}

/** Reads all bytes of a small file. Returns undefined if the file does not exist. */
export function readSmallFile(disk: Disk, path: string): Buffer | undefined {
  if (!disk.exists(path)) return undefined;
  const file = disk.open(path, { readOnly: true });
  try {
    const bytes = Buffer.alloc(file.size());
    return bytes.subarray(0, file.pread(bytes, 0));
  } finally {
    file.close();
  }
}

/**
 * Replaces a small file atomically, so that a crash leaves either the old or the new content: temporary file,
 * fdatasync, rename, fsync of the directory. Resolves when the new content is durable. Rejects with DiskError, after
 * which neither content can be assumed to be on disk. Calls with the same path and `writer` (part of the temporary file
 * name) must not overlap.
 */
export async function replaceFile(
  disk: Disk,
  path: string,
  content: string | Uint8Array,
  { writer = 'new' }: { readonly writer?: string } = {},
): Promise<void> {
  const temporary = `${path}.${writer}.tmp`;
  const file = disk.open(temporary, { create: true });
  try {
    file.truncate(0);
    file.pwrite(typeof content === 'string' ? Buffer.from(content, 'utf8') : content, 0);
    await file.fdatasync();
  } catch (error) {
    // A queued write would otherwise wait for space that nothing needs any more.
    if (error instanceof DiskError && error.isOutOfSpace) disk.removeFile(temporary);
    throw error;
  } finally {
    file.close();
  }
  disk.rename(temporary, path);
  await disk.fsyncDirectory(parentDirectory(path));
}

/** Overwrites a file without fsync. This is enough for files that are validated on read, for example by a CRC. */
export function writeFile(disk: Disk, path: string, content: Uint8Array): void {
  const file = disk.open(path, { create: true });
  try {
    file.truncate(0);
    file.pwrite(content, 0);
  } finally {
    file.close();
  }
}
