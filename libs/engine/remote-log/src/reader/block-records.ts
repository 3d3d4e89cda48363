import type { LazyBytes, LentBytes } from '@milena/bytes';
import type { Offset, Result } from '@milena/model';
import { DiskError } from '@milena/platform';
import type { Chunk } from '../format/segment-index';
import type { Block, BlockSlice } from './block';

/** What the records of a response need from the reader. */
export interface BlockSource {
  /** Called when bytes of a block have been sent. */
  touch(block: Block): void;
  /** Returns the block with an offset, and downloads it if necessary. */
  load(at: Offset): Promise<Result<Block>>;
}

/**
 * Remote records that are copied into a response only when it is sent. They do not keep their block in memory: if a
 * client is so slow that the block is evicted, `load` downloads the rest again. Reading then fails with DiskError if
 * the download does.
 */
export class BlockRecords implements LazyBytes {
  readonly length: number;
  readonly fileRange = undefined;
  readonly #start: number;
  readonly #chunks: readonly Chunk[];
  #block: Block;

  constructor(
    block: Block,
    { start, end }: BlockSlice,
    private readonly source: BlockSource,
  ) {
    this.length = end - start;
    this.#start = start;
    this.#chunks = block.chunks;
    this.#block = block;
  }

  availableBytes(position: number): number {
    const { bytes, start, end } = this.#block;
    const at = this.#start + position;
    return bytes === undefined || at < start ? 0 : Math.max(0, Math.min(end - at, this.length - position));
  }

  get isInMemory(): boolean {
    return this.availableBytes(0) === this.length;
  }

  read(target: Buffer, position: number): boolean {
    this.#take(position, target.length).copy(target);
    return true;
  }

  lend(): LentBytes {
    // The memory of a block is never reused, and the listener limits how much it borrows.
    return { bytes: this.#take(0, this.length), release() {} };
  }

  async load(position: number): Promise<void> {
    const chunk = this.#chunks.findLast((each) => each.position <= this.#start + position);
    const loaded = chunk && (await this.source.load(chunk.baseOffset));
    if (loaded?.ok !== true || loaded.value.segmentName !== this.#block.segmentName) throw this.#stale();
    this.#block = loaded.value;
  }

  #take(position: number, count: number): Buffer {
    if (this.availableBytes(position) < count) throw this.#stale();
    const start = this.#start + position;
    this.#block.sentUpTo(start + count);
    this.source.touch(this.#block);
    return this.#block.view(start, start + count);
  }

  #stale(): DiskError {
    return new DiskError('ESTALE', `remote segment ${this.#block.segmentName}`, 'read');
  }
}
