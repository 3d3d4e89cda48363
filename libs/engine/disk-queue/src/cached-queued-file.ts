import type { CachedFile, FileSlot, PageCache } from '@milena/platform';
import type { ChangeQueue } from './change-queue';
import { type CacheUse, type TreeNode } from './file-tree';

/** How far a read may make the kernel read ahead: twice a `read_ahead_kb` of 4096. The default is 128. */
const READ_AHEAD_BYTES = 8 * 1024 * 1024;

/** The `CachedFile` of a `QueuedFile`. */
export class CachedQueuedFile implements CachedFile {
  readonly #use: CacheUse;

  /** `isOpen` must be false before the closing of the file in `slot` is queued, because descriptors are reused. */
  constructor(
    private readonly cache: PageCache,
    private readonly changes: Pick<ChangeQueue, 'isExecuting' | 'failure'>,
    private readonly node: TreeNode,
    private readonly slot: FileSlot,
    private readonly isOpen: () => boolean,
  ) {
    this.#use = node.cacheUse ??= { misses: 0, watchedUpTo: 0, sentUpTo: 0 };
  }

  get pageBytes(): number {
    return this.cache.pageBytes;
  }

  get misses(): number {
    return this.#use.misses;
  }

  /** Only the event loop starts a batch, so a file that is not busy stays so during a call. */
  get isBusy(): boolean {
    return this.changes.isExecuting(this.node);
  }

  watch(end: number): void {
    this.#use.watchedUpTo = Math.max(this.#use.watchedUpTo, end);
  }

  isWritten(position: number, length: number): boolean {
    return position + length <= this.node.size && !this.node.unwritten.overlaps(position, length);
  }

  has(position: number, length: number): boolean {
    const { file } = this.slot;
    const isUsable = this.isOpen() && this.changes.failure === undefined && this.isWritten(position, length);
    return isUsable && file !== undefined && this.cache.has(file, position, length);
  }

  peek(target: Buffer, position: number): boolean {
    const { file } = this.slot;
    return file !== undefined && this.has(position, target.length) && this.cache.peek(file, target, position);
  }

  peekWithoutMiss(target: Buffer, position: number): boolean {
    return this.isOpen() && !this.#mayMiss(position, target.length) && this.peek(target, position);
  }

  send(socket: number, position: number, length: number): number | undefined {
    const { file } = this.slot;
    if (file === undefined || !this.isOpen() || this.isBusy) return undefined;
    const sent = this.cache.send(file, socket, position, length);
    this.#use.sentUpTo = Math.max(this.#use.sentUpTo, position + sent);
    return sent;
  }

  /** Even a read of cached bytes makes the kernel read ahead. */
  #mayMiss(position: number, length: number): boolean {
    const { watchedUpTo } = this.#use;
    if (watchedUpTo === 0) return false;
    const { file } = this.slot;
    const end = Math.max(position + length, Math.min(position + length + READ_AHEAD_BYTES, watchedUpTo));
    const upTo = Math.min(end, this.node.unwritten.from, this.node.size);
    return file === undefined || !this.cache.has(file, position, upTo - position);
  }

  /** Runs a read of the opened file in a thread. A miss counts at both ends of the read, which may take long. */
  async countMiss<T>(position: number, length: number, read: () => Promise<T>): Promise<T> {
    const use = this.#use;
    if (!this.#mayMiss(position, length)) return read();
    use.misses += 1;
    try {
      return await read();
    } finally {
      use.misses += 1;
    }
  }
}
