import type { Clock, Disk, DiskFile } from '@milena/platform';
import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import { contentOf } from './read-log';
import { withMethods } from './with-methods';

/**
 * What a directory tree must contain once its writer has executed all queued changes. It is a copy to which every change is
 * applied at once, so it shares no code with the queue, and a checker that reads it does not disturb the process.
 */
export class ExpectedFiles {
  readonly disk: MemoryDisk;
  /** The paths that were changed since the last comparison. */
  readonly #changed = new Set<string>();
  /** Counts the changes that may shorten the file at some path. */
  #shrinks = 0;

  /** Copies the tree at `root` from `actual`, the disk behind the queue. */
  constructor(
    private readonly actual: MemoryDisk,
    readonly root: string,
    clock: Clock,
    /** Called when a sync of the file at `path` has succeeded without the writes that were queued before it. */
    private readonly onEarlySync: (path: string) => void,
  ) {
    this.disk = createMemoryDisk({ clock });
    this.#copy(root);
  }

  /** Wraps the queued disk of the tree. Each change that it accepts is also applied to the copy. */
  follow(queued: Disk): Disk {
    const inBoth = (paths: readonly string[], change: (disk: Disk) => void): void => {
      change(queued);
      change(this.disk);
      this.#shrinks += 1;
      for (const path of paths) this.#changed.add(path);
    };
    return withMethods(queued, {
      open: (path, options) => {
        const file = queued.open(path, options);
        return options?.readOnly === true && options.create !== true ? file : this.#followFile(file);
      },
      makeDirectory: (path) => inBoth([path], (disk) => disk.makeDirectory(path)),
      rename: (from, to) => inBoth([from, to], (disk) => disk.rename(from, to)),
      setModifiedMs: (path, wallMs) => inBoth([], (disk) => disk.setModifiedMs(path, wallMs)),
      removeFile: (path) => inBoth([path], (disk) => disk.removeFile(path)),
      removeDirectory: (path) => inBoth([path], (disk) => disk.removeDirectory(path)),
    });
  }

  /** Returns the paths that were changed since the last call, and that differ on the actual disk. The queue must be empty. */
  takeDifferences(): readonly string[] {
    const different = [...this.#changed].filter((path) => !this.#isEqual(path));
    this.#changed.clear();
    return different;
  }

  #isEqual(path: string): boolean {
    const { actual, disk } = this;
    if (!disk.exists(path) || !actual.exists(path)) return disk.exists(path) === actual.exists(path);
    return disk.isDirectory(path) || contentOf(disk, path).equals(contentOf(actual, path));
  }

  #followFile(file: DiskFile): DiskFile {
    const copy = this.disk.open(file.path, { create: true });
    const inBoth = (change: (each: DiskFile) => void): void => {
      change(file);
      change(copy);
      this.#changed.add(file.path);
    };
    return withMethods(file, {
      pwrite: (source, position) => inBoth((each) => each.pwrite(source, position)),
      truncate: (size) => {
        inBoth((each) => each.truncate(size));
        this.#shrinks += 1;
      },
      fdatasync: async () => {
        const { path } = file;
        const size = copy.size();
        const shrinks = this.#shrinks;
        const isAtPath = sizeOf(this.disk, path) === size;
        await file.fdatasync();
        if (isAtPath && shrinks === this.#shrinks && sizeOf(this.actual, path) < size) this.onEarlySync(path);
      },
    });
  }

  #copy(path: string): void {
    const { actual, disk } = this;
    if (actual.isDirectory(path)) {
      disk.makeDirectory(path);
      for (const name of actual.list(path)) this.#copy(`${path}/${name}`);
      return;
    }
    disk.open(path, { create: true }).pwrite(contentOf(actual, path), 0);
    disk.setModifiedMs(path, actual.modifiedMs(path));
  }
}

function sizeOf(disk: MemoryDisk, path: string): number {
  return disk.exists(path) ? disk.stat(path).size : 0;
}
