import type { MemoryDisk } from '@milena/platform/testing';

/** Takes a crash-consistent snapshot of `source` during the call, and resolves when it is durable on the empty `target`. */
export async function copyDisk(source: MemoryDisk, target: MemoryDisk): Promise<void> {
  const syncs: Promise<void>[] = [];
  const copyDirectory = (dir: string): void => {
    for (const name of source.listDurable(dir)) {
      const path = `${dir}/${name}`;
      const bytes = source.readDurable(path);
      if (bytes === undefined) {
        target.makeDirectory(path);
        copyDirectory(path);
        continue;
      }
      const file = target.open(path, { create: true });
      file.pwrite(bytes, 0);
      if (source.exists(path)) target.setModifiedMs(path, source.modifiedMs(path));
      syncs.push(file.fdatasync().then(() => file.close()));
    }
    syncs.push(target.fsyncDirectory(dir || '/'));
  };
  copyDirectory('');
  await Promise.all(syncs);
}
