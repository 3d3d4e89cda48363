import type { DiskQueue } from '@milena/disk-queue';
import { DiskError, type Disk } from '@milena/platform';
import { isStrayName } from './retired-directories';

/** The directory of a partition that the metadata does not assign to this broker, renamed to `*-stray`. */
export interface StrayDirectory {
  /** The directory's name, such as `orders-0.<32 hex digits>-stray`. */
  readonly name: string;
  readonly sizeBytes: number;
}

/** The stray directories of one log directory. Each is measured once, because nothing writes to it any more. */
export class StrayDirectories {
  readonly #sizes = new Map<string, number>();
  /** The directories that the last listing of the disk has not found. */
  #missing: ReadonlySet<string> = new Set();
  #refreshing: Promise<void> | undefined;

  constructor(
    private readonly disk: Disk,
    private readonly queue: DiskQueue,
    private readonly path: string,
  ) {
    for (const name of disk.list(path)) if (isStrayName(name)) this.add(name);
  }

  /** Adds a directory whose files are all closed. */
  add(name: string): void {
    const dir = `${this.path}/${name}`;
    const files = unlessUnreadable(() => this.disk.list(dir)) ?? [];
    const sizes = files.map((file) => unlessUnreadable(() => this.#sizeOf(`${dir}/${file}`)) ?? 0);
    const sizeBytes = sizes.reduce((sum, size) => sum + size, 0);
    this.#sizes.set(name, sizeBytes);
  }

  /** Lists the directories, without those that an operator had moved away or deleted by the last `refresh`. Starts the next. */
  list(): readonly StrayDirectory[] {
    if (this.#refreshing === undefined) void this.refresh();
    return [...this.#sizes].flatMap(([name, sizeBytes]) => (this.#missing.has(name) ? [] : [{ name, sizeBytes }]));
  }

  /** Looks which directories are still on disk. At most one listing is in flight. */
  async refresh(): Promise<void> {
    // A listing that is in flight may have missed the latest change.
    if (this.#refreshing !== undefined) await this.#refreshing;
    if (this.#sizes.size > 0) await (this.#refreshing ??= this.#findMissing());
  }

  async #findMissing(): Promise<void> {
    const names = [...this.#sizes.keys()];
    const present = new Set(await this.queue.listOnDisk(this.path).catch(() => names));
    this.#missing = new Set(names.filter((name) => !present.has(name)));
    this.#refreshing = undefined;
  }

  has(name: string): boolean {
    return this.#sizes.has(name);
  }

  /** Removes a directory for which `has` is true. Rejects with DiskError. */
  async remove(name: string): Promise<void> {
    const dir = `${this.path}/${name}`;
    // In one call: removing file by file would follow a symbolic link, which may lead to a live replica.
    await this.queue.removeInTurn(() => this.disk.removeDirectory(dir));
    // The queue only logs why a removal has failed.
    if ((await this.queue.listOnDisk(this.path)).includes(name)) {
      // The disk has forgotten the name, and would ignore the next attempt.
      this.disk.makeDirectory(dir);
      throw new DiskError('ENOTEMPTY', dir, 'removeDirectory');
    }
    this.#sizes.delete(name);
  }

  #sizeOf(path: string): number {
    if (this.disk.isDirectory(path)) return 0;
    const file = this.disk.open(path, { readOnly: true });
    try {
      return file.size();
    } finally {
      file.close();
    }
  }
}

/** The broker does not need a stray directory, so an unreadable one must not take its log directory offline. */
function unlessUnreadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof DiskError) return undefined;
    throw error;
  }
}
