import {
  ConcurrencyLimiter,
  DiskError,
  type Disk,
  type DiskFile,
  type DiskLock,
  type DiskSpace,
  type OpenOptions,
  limitOpenFiles,
  applyChange,
  type DiskChange,
  type DiskWriter,
  type FileSlot,
  type Platform,
} from '@milena/platform';
import { ChangeQueue, type ChangeQueueOptions } from './change-queue';
import type { DiskQueue, DiskQueueListener, DiskQueueOptions, QueuedDisk } from './disk-queue';
import { FileTree, TreeNode } from './file-tree';
import { QueuedFile, type QueuedFileOwner } from './queued-file';
import { WriteBuffer } from './write-buffer';

/** Concurrent syncs of one directory tree. Each occupies a thread of the pool, for as long as its disk stalls. */
const SYNCS_PER_DISK_MAX = 4;

interface WriteBehindOptions extends DiskQueueOptions, Omit<ChangeQueueOptions, 'onOutOfDescriptors'> {}

/** Puts a queue in front of a directory tree (decision 96). Only the owner of the tree calls it. Throws DiskError. */
export function openDiskQueue(
  {
    disk: target,
    diskWriter,
    clock,
    timers,
    logger,
  }: Pick<Platform, 'disk' | 'diskWriter' | 'clock' | 'timers' | 'logger'>,
  { root, bufferBytes: wanted, pageCache }: DiskQueueOptions,
): QueuedDisk {
  const writer = diskWriter(root, target);
  const bufferBytes = Math.min(wanted, writer.bufferBytesMax ?? Infinity);
  const queue = new WriteBehindDisk({ writer, clock, timers, logger, root, bufferBytes, pageCache });
  // Behind the queue, the pool would reopen a file by a path that a rename has changed since its write was queued.
  const disk = writer.pool === undefined ? queue : limitOpenFiles(queue, writer.pool);
  return { disk: writer.intercept?.(disk, queue) ?? disk, queue };
}

/** Applies each change to a `FileTree` at once, and to the disk later. */
class WriteBehindDisk implements Disk, DiskQueue, QueuedFileOwner {
  readonly target: Disk;
  readonly writer: DiskWriter;
  readonly clock: WriteBehindOptions['clock'];
  readonly changes: ChangeQueue;
  readonly buffer: WriteBuffer;
  readonly pageCache: DiskQueueOptions['pageCache'];
  readonly bytesMax: number;
  isStarted = false;
  blockingReads = 0;
  readonly #tree: FileTree;
  readonly #syncs = new ConcurrencyLimiter(() => SYNCS_PER_DISK_MAX);
  #onSynced = (): void => undefined;
  readonly #removals = new ConcurrencyLimiter(() => 1);
  /** The last result of `DiskWriter.space`, and the bytes that were written before it. */
  #measured: { readonly space: DiskSpace | DiskError; readonly writtenBytes: number } | undefined;
  #isMeasuring = false;
  #isClosed = false;

  constructor(private readonly options: WriteBehindOptions) {
    const { writer, clock, timers, logger, root, bufferBytes } = options;
    const { target, pool } = writer;
    this.target = target;
    this.writer = writer;
    this.clock = clock;
    this.pageCache = options.pageCache;
    this.bytesMax = bufferBytes;
    this.changes = new ChangeQueue({ writer, clock, timers, logger, onOutOfDescriptors: () => void pool?.shrink() });
    this.buffer = new WriteBuffer(writer, bufferBytes);
    this.#tree = new FileTree({ list: (dir) => target.list(dir), stat: (path) => writer.stat(path) }, root);
  }

  // The queue.

  get queued(): number {
    return this.changes.queued;
  }

  get written(): number {
    return this.changes.written;
  }

  get queuedBytes(): number {
    return this.changes.queuedBytes;
  }

  get waitedMs(): number {
    return this.changes.waitedMs;
  }

  get failure(): DiskError | undefined {
    return this.changes.failure;
  }

  start(): void {
    if (!this.isStarted && !this.writer.isSameThread)
      this.#measured = { space: orError(() => this.target.space(this.options.root)), writtenBytes: 0 };
    this.isStarted = true;
  }

  listen(listener: DiskQueueListener): void {
    this.changes.listener = listener;
    const { failure } = this;
    if (failure !== undefined) void Promise.resolve().then(() => listener.onFailed(failure));
  }

  watchSyncs(onSynced: () => void): void {
    this.#onSynced = onSynced;
  }

  afterWritten(sequence: number, run: () => void): void {
    this.changes.afterWritten(sequence, run);
  }

  drained(): Promise<void> | undefined {
    return this.written === this.queued
      ? undefined
      : this.changes.barrier((aside) => aside.first).catch(() => undefined);
  }

  removeInTurn(remove: () => void): Promise<void> {
    return this.#removals.run(async () => {
      if (this.failure === undefined) remove();
      await this.drained();
    });
  }

  async listOnDisk(dir: string): Promise<readonly string[]> {
    await this.drained();
    return this.writer.list(dir);
  }

  async close(): Promise<void> {
    await this.changes.barrier(() => undefined).catch(() => undefined);
    await this.changes.end(new DiskError('EBADF', this.options.root, 'use after close of'));
    this.#isClosed = true;
    await this.writer.close();
  }

  submit(change: DiskChange, node: TreeNode, lanes?: readonly string[]): void {
    if (change.kind !== 'close' && this.failure !== undefined) throw this.failure;
    if (this.isStarted && !this.#isClosed) this.changes.add(change, node, lanes);
    else applyChange(this.target, change);
  }

  runSync(sync: () => Promise<void>): Promise<void> {
    return this.#syncs.run(sync).then(this.#onSynced);
  }

  blocked(path: string): void {
    if (!this.isStarted || this.writer.isSameThread) return;
    this.blockingReads += 1;
    this.writer.onBlockingRead?.(path);
  }

  // The disk.

  open(path: string, { create = false, readOnly = false }: OpenOptions = {}): DiskFile {
    const found = this.#tree.find(path);
    if (found?.loadError !== undefined) throw found.loadError;
    if (found?.entries !== undefined) throw new DiskError('EISDIR', path, 'open');
    if (found === undefined && !create) throw new DiskError('ENOENT', path, 'open');
    const { parent, name } = this.#tree.placeOf(path, 'open');
    const node = found ?? new TreeNode(name, undefined);
    const slot: FileSlot = { path, file: undefined };
    // A file that an operator has copied here since the startup is not in the tree, and must not be overwritten.
    const options = found === undefined ? { create, exclusive: true, readOnly } : { readOnly };
    this.#submitNamed({ kind: 'open', slot, path, options }, node);
    if (found === undefined) {
      node.modifiedMs = this.clock.wallMs();
      node.moveTo(parent, name);
    }
    return new QueuedFile(this, node, slot, readOnly);
  }

  exists(path: string): boolean {
    return orError(() => this.#tree.find(path)) instanceof TreeNode;
  }

  list(dir: string): readonly string[] {
    const node = this.#tree.find(dir);
    if (node?.loadError !== undefined) throw node.loadError;
    if (node !== undefined && node.entries === undefined) throw new DiskError('ENOTDIR', dir, 'list');
    return [...(node?.entries?.keys() ?? [])].sort();
  }

  isDirectory(path: string): boolean {
    return this.#tree.find(path)?.entries !== undefined;
  }

  /** Returns the previous measurement, less what was queued since, and starts the next one. */
  space(path: string): DiskSpace {
    if (this.#measured === undefined) return this.target.space(path);
    const { space, writtenBytes } = this.#measured;
    if (!this.#isMeasuring) void this.#measure();
    if (space instanceof DiskError) throw space;
    return { ...space, freeBytes: Math.max(0, space.freeBytes - (this.changes.totalBytes - writtenBytes)) };
  }

  makeDirectory(path: string): void {
    let dir = this.#tree.root;
    for (const name of this.#tree.partsOf(path)) {
      const found = dir.entries?.get(name);
      if (found !== undefined && found.entries === undefined) throw new DiskError('ENOTDIR', path, 'makeDirectory');
      const next = found ?? new TreeNode(name, new Map());
      if (found === undefined) {
        this.#submitNamed({ kind: 'makeDirectory', path: `${dir.path}/${name}` }, next);
        next.moveTo(dir, name);
      }
      dir = next;
    }
  }

  rename(from: string, to: string, { mayBeGone = false } = {}): void {
    const node = this.#existing(from, 'rename');
    const replaced = this.#tree.find(to);
    if (replaced === node) return;
    if (replaced?.entries !== undefined)
      throw new DiskError(replaced.entries.size > 0 ? 'ENOTEMPTY' : 'EISDIR', to, 'rename');
    if (replaced !== undefined && node.entries !== undefined) throw new DiskError('ENOTDIR', to, 'rename');
    const { parent, name } = this.#tree.placeOf(to, 'rename');
    this.#submitNamed({ kind: 'rename', path: from, to, mayBeGone }, node);
    node.moveTo(parent, name);
  }

  modifiedMs(path: string): number {
    return this.#existing(path, 'modifiedMs').modifiedMs;
  }

  setModifiedMs(path: string, wallMs: number): void {
    const node = this.#existing(path, 'setModifiedMs');
    this.#submitNamed({ kind: 'setModifiedMs', path, wallMs }, node);
    node.modifiedMs = wallMs;
  }

  makeReadOnly(path: string): void {
    this.#submitNamed({ kind: 'makeReadOnly', path }, this.#existing(path, 'makeReadOnly'));
  }

  removeFile(path: string): void {
    const node = this.#tree.find(path);
    if (node === undefined) return;
    if (node.entries !== undefined) throw new DiskError('EISDIR', path, 'removeFile');
    this.#submitNamed({ kind: 'removeFile', path }, node);
    node.unlink();
  }

  removeDirectory(path: string): void {
    const node = this.#tree.find(path);
    if (node === undefined) return;
    this.#submitNamed({ kind: 'removeDirectory', path }, node);
    node.unlink();
  }

  lock(path: string): DiskLock | undefined {
    return this.target.lock(path);
  }

  lockHolder(path: string): string | undefined {
    return this.target.lockHolder(path);
  }

  async fsyncDirectory(dir: string): Promise<void> {
    if (!this.#tree.contains(dir)) return this.runSync(() => this.target.fsyncDirectory(dir));
    const node = this.#existing(dir, 'fsyncDirectory');
    // The directory is synced by its path, so a rename in the meantime makes the sync miss it.
    for (let path = ''; path !== node.path && !node.isRemoved;) {
      path = node.path;
      const lane = this.#laneOf(path, node);
      await this.changes.barrier((aside) => (node === this.#tree.root ? aside.firstInRoot : aside.firstInLane(lane)));
      await this.runSync(() => this.target.fsyncDirectory(path)).catch((error: unknown) => {
        const isMoved = error instanceof DiskError && error.code === 'ENOENT' && (path !== node.path || node.isRemoved);
        if (!isMoved) throw error;
      });
    }
  }

  async #measure(): Promise<void> {
    const { totalBytes, queuedBytes } = this.changes;
    this.#isMeasuring = true;
    const space = await this.writer.space(this.options.root).catch(asDiskError);
    this.#isMeasuring = false;
    this.#measured = { space, writtenBytes: totalBytes - queuedBytes };
  }

  #existing(path: string, operation: string): TreeNode {
    const node = this.#tree.find(path);
    if (node === undefined) throw new DiskError('ENOENT', path, operation);
    return node;
  }

  /** Submits a change that finds its file by a path, and so depends on the earlier changes of names. */
  #submitNamed(change: Extract<DiskChange, { readonly path: string }>, node: TreeNode): void {
    const paths = change.kind === 'rename' ? [change.path, change.to] : [change.path];
    this.submit(
      change,
      node,
      paths.map((path) => this.#laneOf(path, node)),
    );
  }

  #laneOf(path: string, node: TreeNode): string {
    const [first = '', second] = this.#tree.partsOf(path);
    return second === undefined && node.entries === undefined ? '' : first;
  }
}

function orError<T>(call: () => T): T | DiskError {
  try {
    return call();
  } catch (error) {
    return asDiskError(error);
  }
}

function asDiskError(error: unknown): DiskError {
  if (error instanceof DiskError) return error;
  throw error;
}
