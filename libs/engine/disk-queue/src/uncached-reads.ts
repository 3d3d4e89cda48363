import { DiskError } from '@milena/platform';
import type { TreeNode } from './file-tree';

/** The least that one miss loads. A search in an index also needs the bytes before it, so a block starts at a multiple. */
const BLOCK = { bytes: 256 * 1024, alignment: 64 * 1024 } as const;
/** The bytes that one call of `withoutBlocking` retains. It then drops its oldest blocks. */
const LOADED_BYTES_MAX = 16 * 1024 * 1024;

/** A file whose bytes are not in the write buffer. */
export interface UncachedFile {
  readonly node: TreeNode;
  read(target: Buffer, position: number): Promise<number>;
  /** Like `read`, on the event loop. */
  readBlocking(target: Buffer, position: number): number;
}

/** Bytes that were loaded from `position` up to `end`. `bytes` is shorter if the file on disk has lost its end. */
interface LoadedBlock {
  readonly node: TreeNode;
  readonly position: number;
  end: number;
  bytes: Buffer;
  /** Set if another process has deleted the file. The work gets it from its read, as it would without a write queue. */
  missing?: DiskError;
}

/** The state of one call of `ifCached` or `withoutBlocking`. */
interface Attempt {
  readonly loads: boolean;
  readonly blocks: LoadedBlock[];
  /** The blocks that were dropped for their size, without their bytes. */
  readonly dropped: Omit<LoadedBlock, 'bytes'>[];
  /** Whether the work has changed the disk, so that it can no longer be repeated. */
  hasChanged: boolean;
  loading: Promise<void> | undefined;
}

/** Aborts the work of an attempt. No code between that attempt and `pread` may catch it. */
class UncachedRead extends Error {
  override readonly name = 'UncachedRead';
}

/** Serves the `pread` calls that miss the write buffer. Implements `DiskQueue.ifCached` and `withoutBlocking`. */
export class UncachedReads {
  #running: Attempt | undefined;
  /** The attempts that have loaded blocks, or are loading one. */
  readonly #loaded = new Set<Attempt>();

  ifCached<T>(work: () => T): T | undefined {
    try {
      return this.#run({ loads: false, blocks: [], dropped: [], hasChanged: false, loading: undefined }, work);
    } catch (error) {
      if (error instanceof UncachedRead) return undefined;
      throw error;
    }
  }

  withoutBlocking<T>(work: () => T): T | Promise<T> {
    const attempt: Attempt = { loads: true, blocks: [], dropped: [], hasChanged: false, loading: undefined };
    try {
      return this.#run(attempt, work);
    } catch (error) {
      if (error instanceof UncachedRead) return this.#repeat(attempt, work);
      throw error;
    }
  }

  /** Reports a change of the disk. For a change of a file's content, the bytes of `node` from `position` on are stale. */
  changed(node?: TreeNode, position = 0): void {
    if (this.#running !== undefined) this.#running.hasChanged = true;
    if (this.#loaded.size === 0) return;
    for (const { blocks } of this.#loaded) {
      for (const block of blocks) if (block.node === node) block.end = Math.min(block.end, position);
    }
  }

  /** Fills `target`, which must end within the file, and returns the byte count. */
  read(file: UncachedFile, target: Buffer, position: number): number {
    const attempt = this.#running;
    if (attempt === undefined) return file.readBlocking(target, position);
    const covers = (block: Omit<LoadedBlock, 'bytes'>): boolean =>
      block.node === file.node && block.position <= position && position + target.length <= block.end;
    const block = attempt.blocks.findLast(covers);
    if (block?.missing !== undefined) throw block.missing;
    if (block !== undefined) return block.bytes.subarray(position - block.position).copy(target);
    // Work that needs more than its blocks can hold would otherwise load them in turn for ever.
    if (attempt.hasChanged || attempt.dropped.filter(covers).length > 1) return file.readBlocking(target, position);
    if (attempt.loads) attempt.loading = this.#load(attempt, file, { position, length: target.length });
    throw new UncachedRead(`${file.node.path} is not cached at position ${position}`);
  }

  #run<T>(attempt: Attempt, work: () => T): T {
    const outer = this.#running;
    this.#running = attempt;
    try {
      return work();
    } finally {
      this.#running = outer;
      if (outer !== undefined) outer.hasChanged ||= attempt.hasChanged;
    }
  }

  async #repeat<T>(attempt: Attempt, work: () => T): Promise<T> {
    try {
      for (;;) {
        await attempt.loading;
        try {
          return this.#run(attempt, work);
        } catch (error) {
          if (!(error instanceof UncachedRead)) throw error;
        }
      }
    } finally {
      this.#loaded.delete(attempt);
    }
  }

  async #load(attempt: Attempt, file: UncachedFile, wanted: { position: number; length: number }): Promise<void> {
    const { node } = file;
    const { blocks, dropped } = attempt;
    const position = wanted.position - (wanted.position % BLOCK.alignment);
    const end = Math.min(node.size, Math.max(wanted.position + wanted.length, position + BLOCK.bytes));
    while (blocks.reduce((sum, { bytes }) => sum + bytes.length, 0) > LOADED_BYTES_MAX) {
      for (const oldest of blocks.splice(0, 1))
        dropped.push({ node: oldest.node, position: oldest.position, end: oldest.end });
    }
    const block: LoadedBlock = { node, position, end, bytes: Buffer.allocUnsafe(end - position) };
    blocks.push(block);
    this.#loaded.add(attempt);
    try {
      block.bytes = block.bytes.subarray(0, await file.read(block.bytes, position));
    } catch (error) {
      if (!(error instanceof DiskError && error.code === 'ENOENT')) throw error;
      block.missing = error;
    }
  }
}
