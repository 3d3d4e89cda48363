import type { Disk } from '@milena/platform';

const CHUNK_BYTES = 1024 * 1024;

/**
 * Copies the segments and snapshots of a metadata log that `to` lacks or has with another size. Each file appears
 * atomically, and all are durable when this resolves.
 */
export async function copyLog(disk: Disk, { from, to }: { readonly from: string; readonly to: string }): Promise<void> {
  disk.makeDirectory(to);
  for (const name of disk.list(from).filter((each) => /\.(log|checkpoint)$/.test(each))) {
    const source = `${from}/${name}`;
    const target = `${to}/${name}`;
    if (disk.exists(target) && sizeOf(disk, target) === sizeOf(disk, source)) continue;
    await copyFile(disk, { from: source, to: `${target}.tmp` });
    disk.rename(`${target}.tmp`, target);
  }
  await disk.fsyncDirectory(to);
}

function sizeOf(disk: Disk, path: string): number {
  const file = disk.open(path, { readOnly: true });
  try {
    return file.size();
  } finally {
    file.close();
  }
}

async function copyFile(disk: Disk, { from, to }: { readonly from: string; readonly to: string }): Promise<void> {
  const source = disk.open(from, { readOnly: true });
  const target = disk.open(to, { create: true });
  try {
    target.truncate(0);
    const chunk = Buffer.alloc(CHUNK_BYTES);
    for (let position = 0; position < source.size(); position += CHUNK_BYTES) {
      target.pwrite(chunk.subarray(0, source.pread(chunk, position)), position);
    }
    await target.fdatasync();
  } finally {
    source.close();
    target.close();
  }
}
