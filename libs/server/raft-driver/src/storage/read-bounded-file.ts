import { MalformedInput } from '@milena/bytes';
import type { Disk } from '@milena/platform';

/**
 * Reads an entire file; undefined if it does not exist. Throws DiskError on an I/O error, and MalformedInput if the
 * file exceeds `maxBytes`, because Milena cannot have written it.
 */
export function readBoundedFile(disk: Disk, path: string, maxBytes: number): Buffer | undefined {
  if (!disk.exists(path)) return undefined;
  const file = disk.open(path, { readOnly: true });
  try {
    const size = file.size();
    if (size > maxBytes) throw new MalformedInput(`its size of ${size} bytes exceeds the limit of ${maxBytes} bytes`);
    const content = Buffer.alloc(size);
    return content.subarray(0, file.pread(content, 0));
  } finally {
    file.close();
  }
}
