import type { Clock } from '../clock';
import { DiskError, type Disk, type DiskFile, type DiskLock, type DiskSpace, type OpenOptions } from '../disk';
import type { Timers } from '../timers';
import type { FileStatus } from '../disk-writer';
import { DiskFaults, type DiskFault, type DiskOperation } from './disk-faults';
import { MemoryFile } from './memory-file';
import { MemoryDirectory, type CrashMode, type MemoryEntry } from './memory-directory';
import { createSeededRandom, type SeededRandom } from './seeded-random';

export interface MemoryDiskOptions {
  /** Source of modification times. Without it, a write sets the modification time to 0. */
  readonly clock?: Pick<Clock, 'wallMs'>;
  /** If set, syncs take simulated time. Otherwise they complete at once. */
  readonly timers?: Timers;
  /** Source of latencies, and of the sectors that survive a torn write. */
  readonly random?: SeededRandom;
  /** How long a sync takes, milliseconds; drawn uniformly. Needs `timers`. */
  readonly syncLatencyMs?: { readonly min: number; readonly max: number };
  /** How long an asynchronous read takes, milliseconds; drawn uniformly. Needs `timers`. Default: no time. */
  readonly readLatencyMs?: { readonly min: number; readonly max: number } | undefined;
  /**
   * Called before every modifying operation, and with `synced` just before a sync takes effect or fails. A crash
   * triggered in this callback prevents the operation.
   */
  readonly onChange?: (operation: DiskOperation | 'synced', path: string) => void;
}

/** The process incarnation that uses the disk until the next crash. */
interface DiskIncarnation {
  alive: boolean;
  readonly locks: Set<string>;
}

const partsOf = (path: string): readonly string[] => path.split('/').filter((part) => part !== '' && part !== '.');

/**
 * An in-memory disk that loses unsynced data in a simulated crash. File contents are durable after `fdatasync`, and
 * directory entries after `fsyncDirectory` of their directory. Neither implies the other, and a rename between two
 * directories needs both directories synced.
 */
export class MemoryDisk implements Disk {
  #root = new MemoryDirectory();
  readonly #faults = new DiskFaults();
  readonly #random: SeededRandom;
  #incarnation: DiskIncarnation = { alive: true, locks: new Set() };
  #capacityBytes = Infinity;
  /** The syncs and reads that wait while the disk is stalled; undefined if it is not stalled. */
  #stalled: (() => void)[] | undefined;

  constructor(readonly options: MemoryDiskOptions) {
    this.#random = options.random ?? createSeededRandom(0);
  }

  /**
   * Simulates a process crash or a power failure, depending on `mode`. Open files and locks become invalid, and
   * in-flight syncs and reads never settle. Afterwards a new process can use the disk.
   */
  crash(mode: CrashMode = 'lose-unsynced'): void {
    this.#incarnation.alive = false;
    this.#incarnation = { alive: true, locks: new Set() };
    this.#root.crash(mode, this.#random);
  }

  /** Injects a fault into future calls. */
  fail(fault: DiskFault): void {
    this.#faults.add(fault);
  }

  clearFaults(): void {
    this.#faults.clear();
  }

  /** The total size of all files, in bytes. */
  usedBytes(): number {
    return this.#root.usedBytes();
  }

  /** The sorted entries of a directory that would survive a power failure. */
  listDurable(dir: string): readonly string[] {
    const entry = this.#findDurable(dir);
    return entry instanceof MemoryDirectory ? [...entry.durableNames.keys()].sort() : [];
  }

  /** The content of a file that would survive a power failure; undefined if its directory entry would not survive. */
  readDurable(path: string): Buffer | undefined {
    const entry = this.#findDurable(path);
    return entry instanceof MemoryFile ? entry.durableBytes() : undefined;
  }

  /** Erases everything, as if the disk were replaced. Call it only while no process uses the disk. */
  wipe(): void {
    this.#root = new MemoryDirectory();
  }

  /** Sets the disk size. A write beyond it stores the part that fits and then fails with ENOSPC. */
  setCapacity(bytes: number): void {
    this.#capacityBytes = bytes;
  }

  /** Flips stored bits of one byte, in cache and on disk. */
  flipBits(path: string, position: number, mask: number): void {
    this.#file(path, 'flipBits').flipBits(position, mask);
  }

  /** Simulates a misdirected write: replaces stored bytes in the page cache and on disk. Never grows the file. */
  overwrite(path: string, position: number, bytes: Uint8Array): void {
    this.#file(path, 'overwrite').overwrite(position, bytes);
  }

  /** Simulates a hung disk: syncs, asynchronous reads and queued changes that start from now on wait for `unstall`. */
  stall(): void {
    this.#stalled ??= [];
  }

  get isStalled(): boolean {
    return this.#stalled !== undefined;
  }

  /** Calls `run` when the current stall ends. */
  afterStall(run: () => void): void {
    this.#stalled?.push(run);
  }

  /** Returns what `DiskWriter.stat` does. */
  stat(path: string): FileStatus {
    if (this.isDirectory(path)) return { isDirectory: true, size: 0, modifiedMs: 0 };
    const { size, modifiedMs } = this.#file(path, 'stat');
    return { isDirectory: false, size, modifiedMs };
  }

  /** Ends a `stall`. The waiting calls complete after their normal latency. */
  unstall(): void {
    const waiting = this.#stalled ?? [];
    this.#stalled = undefined;
    for (const begin of waiting) begin();
  }

  open(path: string, options: OpenOptions = {}): DiskFile {
    this.#faults.check('open', path);
    const existing = this.#find(path);
    if (existing instanceof MemoryDirectory) throw new DiskError('EISDIR', path, 'open');
    if (existing === undefined && options.create !== true) throw new DiskError('ENOENT', path, 'open');
    if (existing !== undefined && options.exclusive === true) throw new DiskError('EEXIST', path, 'open');
    if (existing?.isReadOnly === true && options.readOnly !== true) throw new DiskError('EACCES', path, 'open');
    return this.#handle(path, existing ?? this.#create(path), options.readOnly === true);
  }

  exists(path: string): boolean {
    return this.#find(path) !== undefined;
  }

  list(dir: string): readonly string[] {
    this.#faults.check('list', dir);
    const entry = this.#find(dir);
    if (entry === undefined) return [];
    if (entry instanceof MemoryFile) throw new DiskError('ENOTDIR', dir, 'list');
    return [...entry.names.keys()].sort();
  }

  isDirectory(path: string): boolean {
    return this.#find(path) instanceof MemoryDirectory;
  }

  space(path: string): DiskSpace {
    if (this.#find(path) === undefined) throw new DiskError('ENOENT', path, 'space');
    return { totalBytes: this.#capacityBytes, freeBytes: this.#freeBytes() };
  }

  #freeBytes(): number {
    return this.#capacityBytes === Infinity ? Infinity : Math.max(0, this.#capacityBytes - this.#root.usedBytes());
  }

  makeDirectory(path: string): void {
    this.#changes('makeDirectory', path);
    this.#faults.check('makeDirectory', path);
    let dir = this.#root;
    for (const part of partsOf(path)) {
      let next = dir.names.get(part);
      if (next instanceof MemoryFile) throw new DiskError('ENOTDIR', path, 'makeDirectory');
      if (next === undefined) {
        const made = new MemoryDirectory();
        dir.change((names) => names.set(part, made));
        next = made;
      }
      dir = next;
    }
  }

  rename(from: string, to: string): void {
    this.#changes('rename', from);
    this.#faults.check('rename', from);
    const moved = this.#find(from);
    if (moved === undefined) throw new DiskError('ENOENT', from, 'rename');
    const replaced = this.#find(to);
    if (replaced === moved) return;
    if (replaced instanceof MemoryDirectory)
      throw new DiskError(replaced.names.size > 0 ? 'ENOTEMPTY' : 'EISDIR', to, 'rename');
    if (replaced !== undefined && moved instanceof MemoryDirectory) throw new DiskError('ENOTDIR', to, 'rename');
    const [source, oldName] = this.#parent(from, 'rename');
    const [target, newName] = this.#parent(to, 'rename');
    const add = (names: Map<string, MemoryEntry>): void => void names.set(newName, moved);
    const remove = (names: Map<string, MemoryEntry>): void => void names.delete(oldName);
    if (source === target) {
      source.change((names) => {
        remove(names);
        add(names);
      });
    } else {
      target.change(add);
      source.change(remove);
    }
  }

  modifiedMs(path: string): number {
    return this.#file(path, 'modifiedMs').modifiedMs;
  }

  setModifiedMs(path: string, wallMs: number): void {
    this.#file(path, 'setModifiedMs').modifiedMs = wallMs;
  }

  makeReadOnly(path: string): void {
    this.#file(path, 'makeReadOnly').isReadOnly = true;
  }

  removeFile(path: string): void {
    this.#changes('removeFile', path);
    this.#faults.check('removeFile', path);
    const entry = this.#find(path);
    if (entry === undefined) return;
    if (entry instanceof MemoryDirectory) throw new DiskError('EISDIR', path, 'removeFile');
    this.#remove(path, 'removeFile');
  }

  removeDirectory(path: string): void {
    this.#changes('removeDirectory', path);
    this.#faults.check('removeDirectory', path);
    const entry = this.#find(path);
    if (entry === undefined) return;
    if (entry instanceof MemoryFile) throw new DiskError('ENOTDIR', path, 'removeDirectory');
    this.#remove(path, 'removeDirectory');
  }

  lock(path: string): DiskLock | undefined {
    const incarnation = this.#incarnation;
    if (incarnation.locks.has(path)) return undefined;
    this.open(path, { create: true }).close();
    incarnation.locks.add(path);
    return { release: () => void incarnation.locks.delete(path) };
  }

  lockHolder(path: string): string | undefined {
    return this.#incarnation.locks.has(path) ? 'this process' : undefined;
  }

  fsyncDirectory(path: string): Promise<void> {
    const dir = this.#find(path);
    if (!(dir instanceof MemoryDirectory)) return Promise.reject(new DiskError('ENOENT', path, 'fsyncDirectory'));
    const makeDurable = dir.beginSync();
    return this.#sync(path, this.#faults.next('fsyncDirectory', path), makeDurable, () => {});
  }

  #handle(path: string, file: MemoryFile, readOnly: boolean): DiskFile {
    const incarnation = this.#incarnation;
    let open = true;
    const check = (operation: string, writes = false): void => {
      if (!open || !incarnation.alive || (writes && readOnly)) throw new DiskError('EBADF', path, operation);
    };
    const pread = (target: Buffer, position: number): number => {
      check('pread');
      this.#faults.check('pread', path);
      return file.read(target, position);
    };
    return {
      path,
      size: () => {
        check('size');
        return file.size;
      },
      cachedFrom: () => 0,
      pread,
      peek: pread,
      pageCache: () => undefined,
      read: async (target, position) => {
        const bytes = pread(target, position);
        if (this.options.readLatencyMs === undefined && this.#stalled === undefined) return bytes;
        await new Promise<void>((resolve) => this.#after(this.options.readLatencyMs, resolve));
        // A real read may or may not see the writes that are made while it is in flight.
        return this.#random.chance(0.5) ? bytes : file.read(target, position);
      },
      pwrite: (source, position) => {
        check('pwrite', true);
        this.#changes('pwrite', path);
        this.#faults.check('pwrite', path);
        this.#touch(file);
        this.#write(path, file, source, position);
      },
      truncate: (size) => {
        check('truncate', true);
        this.#changes('truncate', path);
        this.#faults.check('truncate', path);
        this.#touch(file);
        file.truncate(size);
      },
      fdatasync: () => {
        if (!open || !incarnation.alive) return Promise.reject(new DiskError('EBADF', path, 'fdatasync'));
        this.options.onChange?.('fdatasync', path);
        if (!incarnation.alive) return Promise.reject(new DiskError('EBADF', path, 'fdatasync'));
        const error = this.#faults.next('fdatasync', path);
        const sync = file.beginSync();
        return this.#sync(
          path,
          error,
          () => file.completeSync(sync),
          () => file.failSync(sync),
        );
      },
      close: () => {
        open = false;
      },
    };
  }

  #write(path: string, file: MemoryFile, source: Uint8Array, position: number): void {
    const growth = Math.max(0, position + source.length - file.size);
    const free = growth === 0 ? 0 : this.#freeBytes();
    if (growth <= free) return file.write(source, position);
    file.write(source.subarray(0, Math.max(0, source.length - (growth - free))), position);
    throw new DiskError('ENOSPC', path, 'pwrite');
  }

  /** Settles after the sync latency, or never if the process crashes first. */
  #sync(path: string, error: DiskError | undefined, succeed: () => void, fail: () => void): Promise<void> {
    const incarnation = this.#incarnation;
    return new Promise((resolve, reject) => {
      this.#after(this.options.syncLatencyMs, () => {
        this.options.onChange?.('synced', path);
        if (!incarnation.alive) return;
        if (error === undefined) {
          succeed();
          resolve();
        } else {
          fail();
          reject(error);
        }
      });
    });
  }

  /** Calls `finish` after any stall and a random latency, unless the process crashes first. */
  #after({ min, max } = { min: 0, max: 0 }, finish: () => void): void {
    const { timers } = this.options;
    const incarnation = this.#incarnation;
    const end = (): void => {
      if (incarnation.alive) finish();
    };
    const begin = (): void => {
      if (timers === undefined) end();
      else timers.after(min + this.#random.fraction() * (max - min), end);
    };
    if (this.#stalled === undefined) begin();
    else this.#stalled.push(begin);
  }

  /** Calls `onChange` before a modification, and throws EBADF if that callback crashed the process. */
  #changes(operation: DiskOperation, path: string): void {
    const { onChange } = this.options;
    if (onChange === undefined) return;
    const incarnation = this.#incarnation;
    onChange(operation, path);
    if (!incarnation.alive) throw new DiskError('EBADF', path, operation);
  }

  #findDurable(path: string): MemoryEntry | undefined {
    let entry: MemoryEntry | undefined = this.#root;
    for (const part of partsOf(path)) {
      if (!(entry instanceof MemoryDirectory)) return undefined;
      entry = entry.durableNames.get(part);
    }
    return entry;
  }

  /** Every operation looks up a path, so this builds no array of its parts. */
  #find(path: string): MemoryEntry | undefined {
    let entry: MemoryEntry | undefined = this.#root;
    for (let start = 0; start < path.length;) {
      const slash = path.indexOf('/', start);
      const part = path.slice(start, slash === -1 ? path.length : slash);
      start += part.length + 1;
      if (part === '' || part === '.') continue;
      if (!(entry instanceof MemoryDirectory)) return undefined;
      entry = entry.names.get(part);
    }
    return entry;
  }

  #file(path: string, operation: string): MemoryFile {
    const entry = this.#find(path);
    if (!(entry instanceof MemoryFile)) throw new DiskError('ENOENT', path, operation);
    return entry;
  }

  #touch(file: MemoryFile): void {
    file.modifiedMs = this.options.clock?.wallMs() ?? 0;
  }

  #parent(path: string, operation: string): readonly [MemoryDirectory, string] {
    const parts = partsOf(path);
    const name = parts.at(-1);
    let dir: MemoryEntry | undefined = this.#root;
    for (let depth = 0; depth < parts.length - 1; depth++) {
      dir = dir instanceof MemoryDirectory ? dir.names.get(parts[depth] ?? '') : undefined;
    }
    if (name === undefined || !(dir instanceof MemoryDirectory)) throw new DiskError('ENOENT', path, operation);
    return [dir, name];
  }

  #create(path: string): MemoryFile {
    const [dir, name] = this.#parent(path, 'open');
    const file = new MemoryFile();
    this.#touch(file);
    dir.change((names) => names.set(name, file));
    return file;
  }

  #remove(path: string, operation: string): void {
    const [dir, name] = this.#parent(path, operation);
    dir.change((names) => names.delete(name));
  }
}

/** Creates an empty in-memory disk. */
export function createMemoryDisk(options: MemoryDiskOptions = {}): MemoryDisk {
  return new MemoryDisk(options);
}
