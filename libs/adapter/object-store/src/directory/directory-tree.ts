import { open, readdir, rmdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isObjectKey, OBJECT_KEYS_MAX, type ObjectPage } from '@milena/platform';
import { hasCode, unlessMissing, type RunInQueue } from './file-queue';

async function syncDirectory(path: string): Promise<void> {
  const handle = await open(path, 'r');
  await handle.sync().finally(() => handle.close());
}

/** Makes the entries of `path` durable, and those of its ancestors up to and including `top`. */
export async function syncDirectories(run: RunInQueue, path: string, top: string): Promise<void> {
  for (let each = path; each.length >= top.length; each = dirname(each)) {
    // Another process may have deleted the object, and with it the directory.
    await unlessMissing(run(() => syncDirectory(each)));
    if (each === top) return;
  }
}

/** Removes `path` and its ancestors below `root` while they are empty. A writer that loses its directory creates it again. */
export async function removeEmptyDirectories(run: RunInQueue, path: string, root: string): Promise<void> {
  for (let each = path; each !== root; each = dirname(each)) {
    const isGone = await run(() => rmdir(each)).then(
      () => true,
      (error: unknown) => hasCode(error, 'ENOENT'),
    );
    if (!isGone) return;
  }
}

/** Returns a page of the files below `root` as objects. Also removes the empty directories that a crash left there. */
export async function listFiles(
  run: RunInQueue,
  root: string,
  { prefix, after }: { readonly prefix: string; readonly after: string },
): Promise<ObjectPage> {
  const objects: { key: string; sizeBytes: number }[] = [];
  /** `directory` is empty or ends with a slash, which also makes it sort like the keys below it. */
  async function visit(directory: string): Promise<void> {
    const path = join(root, directory.slice(0, -1));
    const entries = await unlessMissing(run(() => readdir(path, { withFileTypes: true })));
    if (entries?.length === 0) await removeEmptyDirectories(run, path, root);
    const keys = (entries ?? [])
      .filter(({ name }) => isObjectKey(directory + name))
      .map((entry) => `${directory}${entry.name}${entry.isDirectory() ? '/' : ''}`)
      .filter((key) => key.startsWith(prefix) && (key > after || (key.endsWith('/') && after.startsWith(key))));
    for (const key of keys.sort()) {
      if (objects.length > OBJECT_KEYS_MAX) return;
      if (key.endsWith('/')) await visit(key);
      else {
        const file = await unlessMissing(run(() => stat(join(root, key))));
        if (file?.isFile() === true) objects.push({ key, sizeBytes: file.size });
      }
    }
  }
  await visit(prefix.slice(0, prefix.lastIndexOf('/') + 1));
  return { objects: objects.slice(0, OBJECT_KEYS_MAX), hasMore: objects.length > OBJECT_KEYS_MAX };
}
