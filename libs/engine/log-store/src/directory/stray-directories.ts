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

  constructor(
    private readonly disk: Disk,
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

  /** Lists the directories, without those that an operator has moved away or deleted meanwhile. */
  list(): readonly StrayDirectory[] {
    if (this.#sizes.size === 0) return [];
    const present = new Set(unlessUnreadable(() => this.disk.list(this.path)) ?? this.#sizes.keys());
    return [...this.#sizes].flatMap(([name, sizeBytes]) => (present.has(name) ? [{ name, sizeBytes }] : []));
  }

  has(name: string): boolean {
    return this.#sizes.has(name);
  }

  /** Removes a directory for which `has` is true. Throws DiskError. */
  remove(name: string): void {
    // In one call: removing file by file would follow a symbolic link, which may lead to a live replica.
    this.disk.removeDirectory(`${this.path}/${name}`);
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
