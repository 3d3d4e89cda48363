import {
  type Clock,
  DiskError,
  type Disk,
  type DiskFile,
  type DiskChange,
  type DiskWriter,
  type FileSlot,
  type PageCache,
} from '@milena/platform';
import { CachedQueuedFile } from './cached-queued-file';
import type { ChangeQueue } from './change-queue';
import { isWithin, type TreeNode } from './file-tree';
import { copyBytes, holdForWriting, type WriteBuffer } from './write-buffer';

/** The parts of a `WriteBehindDisk` that its files use. */
export interface QueuedFileOwner {
  /** The disk behind the queue. */
  readonly target: Disk;
  readonly writer: DiskWriter;
  readonly clock: Clock;
  readonly changes: ChangeQueue;
  readonly buffer: WriteBuffer;
  readonly pageCache: PageCache | undefined;
  readonly isStarted: boolean;
  /** Queues a change, or executes it during the startup. Throws DiskError. */
  submit(change: DiskChange, node: TreeNode): void;
  /** Runs a sync when it is its turn. */
  runSync(sync: () => Promise<void>): Promise<void>;
  blocked(path: string): void;
}

/** An open file of a `WriteBehindDisk`. A read returns what is on disk, with the queued changes applied to it. */
export class QueuedFile implements DiskFile {
  readonly path: string;
  /** The sequence number of the change that opens the file. */
  readonly #openedBy: number;
  #isOpen = true;
  #callsInFlight = 0;
  #cached: CachedQueuedFile | undefined;

  /** Call it right after the change that fills `slot` was submitted. */
  constructor(
    private readonly owner: QueuedFileOwner,
    readonly node: TreeNode,
    private readonly slot: FileSlot,
    private readonly isReadOnly: boolean,
  ) {
    this.path = slot.path;
    this.#openedBy = owner.changes.queued;
  }

  size(): number {
    this.#check('size');
    return this.node.size;
  }

  cachedFrom(): number {
    return this.owner.writer.isSameThread ? 0 : this.node.cache.from(this.node.size);
  }

  pread(target: Buffer, position: number): number {
    this.#check('pread');
    const wanted = this.#withinFile(target, position);
    if (wanted.length === 0 || this.node.cache.read(wanted, position)) return wanted.length;
    return this.#readBlocking(wanted, position);
  }

  peek(target: Buffer, position: number): number | undefined {
    if (!this.owner.isStarted) return this.pread(target, position);
    this.#check('peek');
    const wanted = this.#withinFile(target, position);
    if (wanted.length === 0 || this.node.cache.read(wanted, position)) return wanted.length;
    if (!this.owner.writer.isSameThread) return undefined;
    if (this.slot.file === undefined) return this.#readBlocking(wanted, position);
    const count = this.slot.file.peek(wanted, position);
    return count === undefined ? undefined : this.node.unwritten.capture(wanted, position)(count);
  }

  async read(target: Buffer, position: number): Promise<number> {
    this.#check('read');
    const wanted = this.#withinFile(target, position);
    if (wanted.length === 0) return 0;
    const { node, slot } = this;
    // The followers of a stalled leader need its unwritten records, and must not wait for its disk.
    const isUnwritten = node.unwritten.overlaps(position, wanted.length);
    if (isUnwritten && (node.cache.read(wanted, position) || node.unwritten.read(wanted, position)))
      return wanted.length;
    if (this.owner.writer.isSameThread && slot.file === undefined) return this.#readBlocking(wanted, position);
    const applyQueued = node.unwritten.capture(wanted, position);
    return this.#inFlight(async () => {
      if (slot.file === undefined) await this.owner.changes.barrier((aside) => aside.openingOf(slot), this.#openedBy);
      const read = () => this.#opened().read(wanted, position);
      return applyQueued(await (this.pageCache()?.countMiss(position, wanted.length, read) ?? read()));
    });
  }

  #readBlocking(target: Buffer, position: number): number {
    const { owner, slot } = this;
    owner.blocked(this.path);
    const applyQueued = this.node.unwritten.capture(target, position);
    const executed = slot.file === undefined ? owner.writer.waitUntilIdle() : 0;
    if (slot.file !== undefined || owner.changes.openErrors.has(slot))
      return applyQueued(this.#opened().pread(target, position));
    const path = this.#pathOnDisk(executed);
    const file = path === undefined ? undefined : owner.target.open(path, { readOnly: true });
    try {
      return applyQueued(file?.pread(target, position) ?? 0);
    } finally {
      file?.close();
    }
  }

  pageCache(): CachedQueuedFile | undefined {
    const { pageCache, changes } = this.owner;
    if (pageCache === undefined) return undefined;
    return (this.#cached ??= new CachedQueuedFile(pageCache, changes, this.node, this.slot, () => this.#isOpen));
  }

  pwrite(source: Uint8Array, position: number): void {
    this.#check('pwrite', true);
    if (source.length === 0) return;
    const { owner, node } = this;
    if (owner.isStarted) this.#queueWrite(source, position);
    else this.#opened().pwrite(source, position);
    node.size = Math.max(node.size, position + source.length);
    node.modifiedMs = owner.clock.wallMs();
  }

  truncate(size: number): void {
    this.#check('truncate', true);
    const { owner, node, slot } = this;
    owner.submit({ kind: 'truncate', slot, size, isSent: size < (node.cacheUse?.sentUpTo ?? 0) }, node);
    node.cache.truncate(size);
    node.size = size;
    node.modifiedMs = owner.clock.wallMs();
  }

  async fdatasync(): Promise<void> {
    this.#check('fdatasync');
    const { changes } = this.owner;
    const earlierError = this.node.syncError;
    await this.#inFlight(async () => {
      await changes.barrier((aside) => aside.firstOf(this.node));
      await this.owner.runSync(() => this.#sync(earlierError));
    });
  }

  /** A sync that has waited in the queue must not repeat one that has failed meanwhile: Linux would let it succeed. */
  async #sync(earlierError: DiskError | undefined): Promise<void> {
    const { node } = this;
    if (node.syncError !== undefined && node.syncError !== earlierError) throw node.syncError;
    try {
      await this.#opened().fdatasync();
    } catch (error) {
      if (error instanceof DiskError) node.syncError = error;
      throw error;
    }
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#closeWhenIdle();
  }

  #queueWrite(source: Uint8Array, position: number): void {
    const { node, slot } = this;
    const { changes, buffer } = this.owner;
    if (changes.failure !== undefined) throw changes.failure;
    if (this.#queueWithoutCopy(source, position)) return;
    for (let done = 0; done < source.length;) {
      const chunk = buffer.chunkToFill(changes.written);
      const start = chunk.usedBytes;
      const length = Math.min(source.length - done, chunk.bytes.length - start);
      copyBytes(length === source.length ? source : source.subarray(done, done + length), chunk.bytes, start);
      if (buffer.isCache) node.cache.add(position + done, chunk, start, length);
      chunk.usedBytes += length;
      const write = { kind: 'pwrite', slot, buffer: chunk.bytes, start, length, position: position + done } as const;
      changes.addWrite(write, node, chunk);
      chunk.lastSequence = changes.queued;
      done += length;
    }
  }

  /** A copy of a large write would double its memory, and enlarge the write buffer for good. It is not cached either. */
  #queueWithoutCopy(source: Uint8Array, position: number): boolean {
    const { node, slot } = this;
    const pieces = holdForWriting(source);
    if (pieces === undefined) return false;
    node.cache.truncate(position);
    let at = position;
    for (const { bytes, release } of pieces) {
      const { length } = bytes;
      const chunk = { bytes, usedBytes: length, lastSequence: 0, unwrittenBytes: 0, caches: [], release };
      this.owner.changes.addWrite({ kind: 'pwrite', slot, buffer: bytes, start: 0, length, position: at }, node, chunk);
      at += length;
    }
    return true;
  }

  #withinFile(target: Buffer, position: number): Buffer {
    const length = Math.max(0, this.node.size - position);
    return length < target.length ? target.subarray(0, length) : target;
  }

  /**
   * Returns the path that the file has on disk while its opening is queued, by undoing the renames before that. Returns
   * undefined if it does not exist yet. The writer must be idle, after `executed` changes of its batch.
   */
  #pathOnDisk(executed: number): string | undefined {
    const { changes } = this.owner;
    if (changes.failure !== undefined) throw changes.failure;
    let { path } = this;
    for (const { change, node, sequence } of changes.unfinished(executed).toReversed()) {
      if (sequence > this.#openedBy) continue;
      if (change.kind === 'open' && change.options.create === true && node === this.node) return undefined;
      if (change.kind === 'rename' && isWithin(path, change.to)) path = change.path + path.slice(change.to.length);
    }
    return path;
  }

  #opened(): DiskFile {
    const { slot } = this;
    if (slot.file !== undefined) return slot.file;
    throw this.owner.changes.openErrors.get(slot) ?? new DiskError('EBADF', this.path, 'open');
  }

  async #inFlight<T>(call: () => Promise<T>): Promise<T> {
    this.#callsInFlight += 1;
    try {
      return await call();
    } finally {
      this.#callsInFlight -= 1;
      this.#closeWhenIdle();
    }
  }

  /** The kernel reuses the numbers of descriptors, so a read or a sync in flight could otherwise hit another file. */
  #closeWhenIdle(): void {
    if (!this.#isOpen && this.#callsInFlight === 0) this.owner.submit({ kind: 'close', slot: this.slot }, this.node);
  }

  #check(operation: string, writes = false): void {
    if (!this.#isOpen || (writes && this.isReadOnly)) throw new DiskError('EBADF', this.path, operation);
  }
}
