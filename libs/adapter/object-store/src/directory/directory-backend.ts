import { randomUUID } from 'node:crypto';
import { link, mkdir, open, readdir, rename, stat, unlink, type FileHandle } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ByteRange, ObjectPage } from '@milena/platform';
import {
  StoreFailure,
  tooLarge,
  type ObjectContent,
  type StoreBackend,
  type StoreCall,
  type CopyKeys,
} from '../store-backend';
import { listFiles, removeEmptyDirectories, syncDirectories } from './directory-tree';
import { FileQueue, hasCode, unlessMissing, type RunInQueue } from './file-queue';

/** The directory of the files that are being written. No key begins with a dot. */
const TEMPORARY = '.tmp';
/** A temporary file that has not changed for this long belongs to a process that was killed. */
const ABANDONED_AFTER_MS = 3_600_000;
/** Limits the dirty pages of an upload, and the time that one fsync takes from the other calls. */
const UNSYNCED_BYTES_MAX = 32 * 1024 * 1024;
const READ_BYTES_MAX = 4 * 1024 * 1024;
const PUBLISH_ATTEMPTS = 5;
/** Objects hold records and backups of secrets, which other users must not read. */
const FILE_MODE = 0o660;
const WITH_PARENTS = { recursive: true, mode: 0o770 } as const;

/** Reads a range that lies within the file. */
async function readRange(run: RunInQueue, file: FileHandle, { position, length }: ByteRange): Promise<Buffer> {
  const bytes = Buffer.allocUnsafeSlow(length);
  for (let at = 0; at < length;) {
    const { bytesRead } = await run(() => file.read(bytes, at, Math.min(length - at, READ_BYTES_MAX), position + at));
    if (bytesRead === 0) throw new Error('the file was truncated');
    at += bytesRead;
  }
  return bytes;
}

async function* piecesOf(run: RunInQueue, file: FileHandle, sizeBytes: number): AsyncGenerator<Buffer> {
  for (let position = 0; position < sizeBytes; position += READ_BYTES_MAX) {
    yield await readRange(run, file, { position, length: Math.min(READ_BYTES_MAX, sizeBytes - position) });
  }
}

async function writeDurably(run: RunInQueue, file: FileHandle, { pieces }: ObjectContent): Promise<void> {
  let unsyncedBytes = 0;
  for await (const piece of pieces) {
    for (let at = 0; at < piece.length;) at += (await run(() => file.write(piece, at))).bytesWritten;
    unsyncedBytes += piece.length;
    if (unsyncedBytes < UNSYNCED_BYTES_MAX) continue;
    await run(() => file.datasync());
    unsyncedBytes = 0;
  }
  await run(() => file.sync());
}

/** Gives a complete temporary file its name. Tries again if a delete removes the directory, which is empty until then. */
async function publish(run: RunInQueue, temporary: string, path: string, ifAbsent: boolean): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await run(async () => {
        await mkdir(dirname(path), WITH_PARENTS);
        await (ifAbsent ? link : rename)(temporary, path);
      });
    } catch (error) {
      if (ifAbsent && hasCode(error, 'EEXIST')) throw new StoreFailure('exists', 'the object exists');
      if (attempt === PUBLISH_ATTEMPTS || !hasCode(error, 'ENOENT')) throw error;
    }
  }
}

/** Objects as files below a directory, which several processes may share. The first `put` creates the directory. */
export class DirectoryBackend implements StoreBackend {
  // Two queues, so that reads do not wait for fsyncs.
  readonly #reads = new FileQueue();
  readonly #writes = new FileQueue();
  #hasSeenFiles = false;
  #nextSweepMs = 0;

  constructor(private readonly root: string) {}

  async put(key: string, content: ObjectContent, { ifAbsent }: { ifAbsent: boolean }, call: StoreCall): Promise<void> {
    const run = this.#writes.for(call);
    const temporary = join(await this.#temporaryDirectory(run), randomUUID());
    const path = join(this.root, key);
    const file = await run(() => open(temporary, 'wx', FILE_MODE));
    try {
      await writeDurably(run, file, content);
      await publish(run, temporary, path, ifAbsent);
    } finally {
      await this.#writes.cleanUp(() => file.close().finally(() => unlink(temporary)));
    }
    // Another process may have created one of the directories, and not synced it yet.
    await syncDirectories(run, dirname(path), this.root);
  }

  get(key: string, bytesMax: number, call: StoreCall): Promise<Buffer> {
    return this.#withFile(join(this.root, key), call, (run, file, length) => {
      if (length > bytesMax) throw tooLarge(bytesMax);
      return readRange(run, file, { position: 0, length });
    });
  }

  getRange(key: string, { position, length }: ByteRange, call: StoreCall): Promise<Buffer> {
    return this.#withFile(join(this.root, key), call, (run, file, sizeBytes) =>
      readRange(run, file, { position, length: Math.max(0, Math.min(length, sizeBytes - position)) }),
    );
  }

  async list(prefix: string, after: string | undefined, call: StoreCall): Promise<ObjectPage> {
    const run = this.#reads.for(call);
    const page = await listFiles(run, this.root, { prefix, after: after ?? '' });
    await this.#checkRoot(run);
    return page;
  }

  async delete(keys: readonly string[], call: StoreCall): Promise<void> {
    const run = this.#writes.for(call);
    const paths = keys.map((key) => join(this.root, key));
    await this.#checkRoot(run);
    for (const path of paths) await unlessMissing(run(() => unlink(path)));
    for (const directory of new Set(paths.map((path) => dirname(path)))) {
      await removeEmptyDirectories(run, directory, this.root);
      await syncDirectories(run, directory, this.root);
    }
  }

  copyFrom(sourceUrl: string, { key, newKey }: CopyKeys, call: StoreCall): Promise<void> {
    return this.#withFile(join(fileURLToPath(sourceUrl), key), call, (run, file, sizeBytes) =>
      this.put(newKey, { sizeBytes, pieces: piecesOf(run, file, sizeBytes) }, { ifAbsent: false }, call),
    );
  }

  async #withFile<T>(
    path: string,
    call: StoreCall,
    use: (run: RunInQueue, file: FileHandle, sizeBytes: number) => Promise<T>,
  ): Promise<T> {
    const run = this.#reads.for(call);
    const file = await unlessMissing(run(() => open(path, 'r')));
    try {
      if (file === undefined || !this.#hasSeenFiles) await this.#checkRoot(run);
      const status = file && (await run(() => file.stat()));
      if (file === undefined || status?.isFile() !== true) throw new StoreFailure('not-found', 'no such object');
      return await use(run, file, status.size);
    } finally {
      if (file !== undefined) await this.#reads.cleanUp(() => file.close());
    }
  }

  /** A store that was used always has its temporary directory, so an empty root means that its volume is gone. */
  async #checkRoot(run: RunInQueue): Promise<void> {
    await run(async () => {
      // Read first: a put in the other queue may create the root while this listing is in progress.
      const hadFiles = this.#hasSeenFiles;
      const names = (await unlessMissing(readdir(this.root))) ?? [];
      if (names.length > 0) this.#hasSeenFiles = true;
      else if (hadFiles) throw new Error('the directory has disappeared; check that its volume is mounted');
    });
  }

  /** Creates the temporary directory if necessary, and from time to time removes the files of killed processes. */
  async #temporaryDirectory(run: RunInQueue): Promise<string> {
    const directory = join(this.root, TEMPORARY);
    await this.#checkRoot(run);
    const firstCreated = await run(() => mkdir(directory, WITH_PARENTS));
    this.#hasSeenFiles = true;
    if (firstCreated !== undefined) await syncDirectories(run, this.root, dirname(firstCreated));
    if (Date.now() < this.#nextSweepMs) return directory;
    this.#nextSweepMs = Date.now() + ABANDONED_AFTER_MS;
    for (const name of await run(() => readdir(directory))) {
      await this.#writes.cleanUp(async () => {
        const path = join(directory, name);
        if ((await stat(path)).mtimeMs < Date.now() - ABANDONED_AFTER_MS) await unlink(path);
      });
    }
    return directory;
  }
}
