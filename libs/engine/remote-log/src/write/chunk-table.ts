import { extendCrc32c } from '@milena/bytes';
import type { Offset } from '@milena/model';
import { batchesOf } from '@milena/record-batch';
import type { Chunk } from '../format/segment-index';

/** Divides the batches of a segment into chunks while they are uploaded, without retaining them. */
export class ChunkTable {
  /** The smallest max timestamp of a batch so far. */
  minTimestamp = Infinity;
  readonly #chunks: Chunk[] = [];
  #open: { -readonly [Field in keyof Chunk]: Chunk[Field] };

  /** A chunk has at most `chunkBytes`, unless it is a single batch. */
  constructor(
    baseOffset: Offset,
    private readonly chunkBytes: number,
  ) {
    this.#open = emptyChunk(baseOffset, 0);
  }

  /** Adds the next complete batches. */
  add(batches: Buffer): void {
    // One checksum call covers many batches, because a call costs as much as checksumming a small batch.
    let summed = 0;
    let position = 0;
    for (const { header } of batchesOf(batches)) {
      if (this.#open.length > 0 && this.#open.length + header.sizeInBytes > this.chunkBytes) {
        const full = { ...this.#open, crc: extendCrc32c(this.#open.crc, batches.subarray(summed, position)) };
        this.#chunks.push(full);
        this.#open = emptyChunk(full.endOffset, full.position + full.length);
        summed = position;
      }
      this.#open.endOffset = header.nextOffset;
      this.#open.length += header.sizeInBytes;
      this.#open.maxTimestamp = Math.max(this.#open.maxTimestamp, header.maxTimestamp);
      this.minTimestamp = Math.min(this.minTimestamp, Math.max(-1, header.maxTimestamp));
      position += header.sizeInBytes;
    }
    this.#open.crc = extendCrc32c(this.#open.crc, batches.subarray(summed));
  }

  finish(): Chunk[] {
    return [...this.#chunks, this.#open];
  }
}

function emptyChunk(baseOffset: Offset, position: number): Chunk {
  return { baseOffset, endOffset: baseOffset, position, length: 0, maxTimestamp: -1, crc: 0 };
}
