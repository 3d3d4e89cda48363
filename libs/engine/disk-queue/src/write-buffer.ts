import { freeBuffer, holdBuffer, LARGE_BYTES, type LentBytes } from '@milena/bytes';
import { countLeading, invariant } from '@milena/model';
import { HELD_WRITE_BYTES_MAX, type DiskWriter } from '@milena/platform';

/** A write buffer has about this many chunks, each of which is evicted at once. */
const CHUNKS = 32;
const CHUNK_BYTES_MAX = 1024 * 1024;
/** Without a cache, one chunk is all the memory that a buffer usually has. */
const UNCACHED_CHUNK_BYTES_MAX = 64 * 1024;

/** A piece of a write buffer. */
export interface Chunk {
  readonly bytes: Buffer;
  usedBytes: number;
  /** The sequence number of the last change that writes from this chunk. */
  lastSequence: number;
  /** The bytes that queued changes have yet to write from this chunk. */
  unwrittenBytes: number;
  /** The caches that may refer to this chunk. */
  caches: FileCache[];
  /** Set for memory that is no part of the buffer, but was held for one write. Call it when that is finished. */
  readonly release: (() => void) | undefined;
}

/** Returns the pieces in which a large `source` can be written later without a copy of it, or undefined if it needs one. */
export function holdForWriting(source: Uint8Array): readonly LentBytes[] | undefined {
  if (source.length <= LARGE_BYTES) return undefined;
  const pieces: LentBytes[] = [];
  for (let at = 0; at < source.length; at += HELD_WRITE_BYTES_MAX) {
    const bytes = holdBuffer(source.subarray(at, at + HELD_WRITE_BYTES_MAX));
    if (bytes === undefined) return undefined;
    pieces.push({ bytes, release: () => freeBuffer(bytes) });
  }
  return pieces;
}

/** Copies bytes. `Buffer.copy` and `set` take a much slower path if either side is shared memory. */
export function copyBytes(source: Uint8Array, target: Buffer, targetStart: number): void {
  if (source.length > 0) target.fill(source, targetStart, targetStart + source.length);
}

/**
 * The memory of a queue's writes, as a ring of chunks. Bytes stay after they were written, as the cache of the newest ones,
 * until their chunk is needed again. The ring grows beyond its size only while all its chunks have unwritten bytes.
 */
export class WriteBuffer {
  /** Whether bytes stay after they were written. */
  readonly isCache: boolean;
  readonly #chunks: Chunk[] = [];
  readonly #chunkBytes: number;

  constructor(
    private readonly writer: Pick<DiskWriter, 'allocate' | 'isSameThread'>,
    private readonly sizeBytes: number,
  ) {
    this.isCache = !writer.isSameThread;
    this.#chunkBytes = Math.min(
      this.isCache ? CHUNK_BYTES_MAX : UNCACHED_CHUNK_BYTES_MAX,
      Math.ceil(sizeBytes / CHUNKS),
    );
  }

  /** Returns a chunk with free space. `written` is `DiskQueue.written`. */
  chunkToFill(written: number): Chunk {
    const chunks = this.#chunks;
    const newest = chunks.at(-1);
    if (!this.isCache && newest !== undefined && newest.lastSequence <= written) {
      chunks.length = 0;
      return this.#add(newest);
    }
    if (newest !== undefined && newest.usedBytes < this.#chunkBytes) return newest;
    const isReusable = chunks.length * this.#chunkBytes >= this.sizeBytes && (chunks[0]?.lastSequence ?? 0) <= written;
    return this.#add(isReusable ? chunks.shift() : undefined);
  }

  /** Adds an empty chunk, in the memory of `reused` if there is one. */
  #add(reused: Chunk | undefined): Chunk {
    invariant((reused?.unwrittenBytes ?? 0) === 0, 'a chunk must not be reused before its bytes are written');
    reused?.caches.forEach((cache) => cache.evict(reused));
    const bytes = reused?.bytes ?? this.writer.allocate(this.#chunkBytes);
    const chunk = { bytes, usedBytes: 0, lastSequence: 0, unwrittenBytes: 0, caches: [], release: undefined };
    this.#chunks.push(chunk);
    return chunk;
  }
}

/**
 * The bytes that were last written to a file, if they are still in the write buffer: one contiguous range, in extents.
 * The extents are parallel arrays, because an object for each write would live long enough to burden the garbage collector.
 */
export class FileCache {
  #end = 0;
  /** The file position, the chunk and the start in that chunk of each extent, in ascending order. */
  readonly #positions: number[] = [];
  readonly #chunks: Chunk[] = [];
  readonly #starts: number[] = [];

  /** The position from which a file of `size` bytes is cached to its end. */
  from(size: number): number {
    return this.#end === size ? (this.#positions[0] ?? size) : size;
  }

  /** Adds the `length` bytes at `start` in `chunk`, which belong at the file's `position`. */
  add(position: number, chunk: Chunk, start: number, length: number): void {
    if (position !== this.#end) this.truncate(position < this.#end ? position : 0);
    const last = this.#chunks.length - 1;
    const isSameChunk = last >= 0 && this.#chunks[last] === chunk;
    if (!isSameChunk) chunk.caches.push(this);
    if (!isSameChunk || (this.#starts[last] ?? 0) + position - (this.#positions[last] ?? 0) !== start) {
      this.#positions.push(position);
      this.#chunks.push(chunk);
      this.#starts.push(start);
    }
    this.#end = position + length;
  }

  truncate(size: number): void {
    const count = this.#extentAt(size - 1) + 1;
    this.#positions.length = this.#chunks.length = this.#starts.length = count;
    this.#end = Math.min(this.#end, size);
  }

  /** Forgets the extents in `chunk`, which is the oldest of its buffer. */
  evict(chunk: Chunk): void {
    let count = 0;
    while (this.#chunks[count] === chunk) count += 1;
    for (const extents of [this.#positions, this.#chunks, this.#starts]) extents.splice(0, count);
  }

  /** Fills `target` from the file's `position`. Returns false, and leaves `target` as it is, unless all bytes are cached. */
  read(target: Buffer, position: number): boolean {
    const end = position + target.length;
    let extent = this.#extentAt(position);
    if (extent < 0 || end > this.#end) return false;
    for (let at = position; at < end; extent += 1) {
      const upTo = Math.min(end, this.#positions[extent + 1] ?? end);
      const start = (this.#starts[extent] ?? 0) + at - (this.#positions[extent] ?? 0);
      copyBytes((this.#chunks[extent] as Chunk).bytes.subarray(start, start + upTo - at), target, at - position);
      at = upTo;
    }
    return true;
  }

  /** Returns the index of the last extent that begins at or before `position`, or -1. */
  #extentAt(position: number): number {
    return countLeading(this.#positions, (start) => start <= position) - 1;
  }
}
