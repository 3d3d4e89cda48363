import type { Socket } from 'node:net';
import type { LazyBytes } from '@milena/bytes';
import { invariant } from '@milena/model';
import { maySendFromFile, PROBE_BYTES, sendFromFile } from '@milena/packet-sockets';
import type { FrameBufferPool } from './frame-buffer-pool';
import type { ResponseFrame } from './kafka-connection';
import type { SendScheduler } from './send-scheduler';

/** Bytes written to a socket at a time. This is all the memory that a client which does not read can hold. */
const CHUNK_BYTES = 128 * 1024;
/**
 * Chunks grow to `bytes` for a plaintext client that keeps reading, which saves 25 % CPU, while all chunks total less
 * than `bytesMax`.
 */
const LARGE_CHUNKS = { bytes: 1024 * 1024, bytesMax: 8 * 1024 * 1024 } as const;
/** Once the chunks of all connections total this many bytes, further chunks are small. */
const CHUNKS_BYTES_MAX = 64 * 1024 * 1024;
const SMALL_CHUNK_BYTES = 16 * 1024;
/**
 * While chunks may be large, a lazy part of this size that is in memory is a chunk of its own and is not copied. For a
 * smaller part, the additional write would cost as much as the copy.
 */
const UNCOPIED_BYTES = { min: 256 * 1024, max: 2 * LARGE_CHUNKS.bytes } as const;

/** The buffer pool and send scheduler that all connections of a listener share for their responses. */
export interface SharedResponseResources {
  readonly buffers: FrameBufferPool;
  readonly turns: SendScheduler;
}

/** Events that an `ResponseWriter` reports to its connection. */
export interface ResponseWriterEvents {
  /** Called after `bytes` bytes have been written to the socket, from memory or straight from a file. */
  onSent(bytes: number, source: 'memory' | 'file'): void;
  /** Called when all queued responses have been passed to the operating system. */
  onDrained(): void;
  /** Called when a lazily read part of a response can no longer be read. The connection must then be closed. */
  onReadFailed(error: unknown): void;
}

/**
 * The ordered queue of responses to one client. Responses are copied into chunks, and the socket holds one chunk at a
 * time. Lazy parts (`LazyBytes`) are read only when their chunk is written. Responses queued in one turn of the event loop
 * share one chunk if they fit. Without TLS, a large part with a `fileRange` goes from its file to the socket instead.
 */
export class ResponseWriter {
  readonly #socket: Socket;
  readonly #buffers: FrameBufferPool;
  readonly #turns: SendScheduler;
  readonly #events: ResponseWriterEvents;
  readonly #waiting: (Buffer | LazyBytes)[] = [];
  #waitingBytes = 0;
  /** Bytes of the first queued part that have already been sent. */
  #sentOfFirst = 0;
  #writtenBytes = 0;
  #isScheduled = false;
  /** The chunk that the socket has not yet passed to the operating system. */
  #inFlight: { readonly release: () => void } | undefined;
  #isEnding = false;
  /** Whether the first queued part is being read from disk. */
  #isLoading = false;
  /** Whether the socket has not taken all that it was offered from a file. */
  #isSocketFull = false;

  constructor(socket: Socket, { buffers, turns }: SharedResponseResources, events: ResponseWriterEvents) {
    this.#socket = socket;
    this.#buffers = buffers;
    this.#turns = turns;
    this.#events = events;
  }

  /** Response bytes that are queued here or buffered in the socket. */
  get backlogBytes(): number {
    return this.#waitingBytes + this.#socket.writableLength;
  }

  send(response: ResponseFrame): void {
    const parts = Buffer.isBuffer(response) ? [response] : response;
    let length = 0;
    for (const part of parts) length += part.length;
    const prefix = Buffer.allocUnsafe(4);
    prefix.writeInt32BE(length);
    this.#waiting.push(prefix);
    for (const part of parts) if (part.length > 0) this.#waiting.push(part);
    this.#waitingBytes += length + 4;
    this.#flushSoon();
  }

  /**
   * Writes as much as the socket accepts now. Small responses are written immediately, large ones when `SendScheduler`
   * allows.
   */
  flush(): void {
    if (this.#isLoading) return;
    while (this.#waitingBytes > 0 && this.#inFlight === undefined && this.#socket.writable) {
      const isSmall = this.#waitingBytes <= SMALL_CHUNK_BYTES;
      if (!isSmall && !this.#turns.maySend(this)) return;
      if (this.#sendFromFile()) continue;
      const piece = this.#nextChunk();
      if (piece === undefined) return;
      this.#write(piece);
    }
    if (this.#waitingBytes > 0) return;
    if (this.#isEnding) this.#socket.destroySoon();
    if (this.#inFlight === undefined) this.#events.onDrained();
  }

  /** Closes the socket after all queued responses have been sent. */
  end(): void {
    this.#isEnding = true;
    this.flush();
  }

  /** Discards the unsent responses after the socket has closed. */
  abandon(): void {
    this.#waiting.length = 0;
    this.#waitingBytes = 0;
    this.#release();
  }

  #flushSoon(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    // Not `nextTick`, which runs after every TLS record: pipelined requests would then cost one write each.
    setImmediate(() => {
      this.#isScheduled = false;
      this.flush();
    });
  }

  /** Offers the socket the next bytes from their file. Returns false if they must be written as a chunk. */
  #sendFromFile(): boolean {
    const first = this.#waiting[0];
    if (!isLazy(first) || this.#isSocketFull) return false;
    const sent = sendFromFile(this.#socket, first, this.#sentOfFirst);
    if (sent === undefined) return false;
    const { bytes, isSocketFull } = sent;
    this.#isSocketFull = isSocketFull;
    this.#advance(first, bytes);
    this.#waitingBytes -= bytes;
    this.#writtenBytes += bytes;
    if (bytes > 0) this.#events.onSent(bytes, 'file');
    return true;
  }

  #chunkBytesMax(): number {
    if (this.#isSocketFull) return PROBE_BYTES;
    const { lentBytes } = this.#buffers;
    // With TLS, Node retains buffers of the largest chunk's size for each connection, which no limit here counts.
    const mayGrow = this.#writtenBytes >= LARGE_CHUNKS.bytes && !('encrypted' in this.#socket);
    if (mayGrow && lentBytes < LARGE_CHUNKS.bytesMax) return LARGE_CHUNKS.bytes;
    return lentBytes < CHUNKS_BYTES_MAX ? CHUNK_BYTES : SMALL_CHUNK_BYTES;
  }

  #nextChunk(): Buffer | undefined {
    const bytesMax = this.#chunkBytesMax();
    const first = this.#waiting[0];
    if (this.#sentOfFirst === 0 && isLazy(first) && isSentUncopied(first, bytesMax)) return this.#borrow(first);
    const length = this.#availableBytes(bytesMax);
    try {
      const piece = length === 0 ? undefined : this.#copy(length);
      if (piece === undefined) void this.#loadFirst();
      return piece;
    } catch (error) {
      this.abandon();
      this.#events.onReadFailed(error);
      return undefined;
    }
  }

  /** Copies up to `length` available bytes into a chunk. Returns undefined if the first ones need a load after all. */
  #copy(length: number): Buffer | undefined {
    const buffer = this.#buffers.lend(length);
    this.#inFlight = { release: () => this.#buffers.recycle(buffer) };
    const filled = this.#fill(buffer.subarray(0, length));
    if (filled === 0) {
      this.#release();
      return undefined;
    }
    this.#isSocketFull = false;
    this.#writtenBytes += filled;
    return buffer.subarray(0, filled);
  }

  #borrow(first: LazyBytes): Buffer {
    const lent = first.lend();
    const uncount = this.#buffers.count(lent.bytes.buffer.byteLength);
    this.#inFlight = {
      release() {
        uncount();
        lent.release();
      },
    };
    this.#waiting.shift();
    this.#waitingBytes -= first.length;
    return lent.bytes;
  }

  /** Counts the queued bytes, up to `bytesMax`, that the next chunk can copy without waiting for a disk. */
  #availableBytes(bytesMax: number): number {
    let bytes = 0;
    let from = this.#sentOfFirst;
    for (const part of this.#waiting) {
      if (from === 0 && isLazy(part) && isSentUncopied(part, bytesMax)) break;
      if (bytes > 0 && isLazy(part) && maySendFromFile(this.#socket, part)) break;
      const left = part.length - from;
      const available = Buffer.isBuffer(part) ? left : part.availableBytes(from);
      bytes += available;
      if (available < left || bytes >= bytesMax) break;
      from = 0;
    }
    return Math.min(bytes, bytesMax);
  }

  async #loadFirst(): Promise<void> {
    const [first] = this.#waiting;
    invariant(isLazy(first), 'a part without available bytes can be loaded');
    this.#isLoading = true;
    try {
      await first.load(this.#sentOfFirst);
    } catch (error) {
      this.abandon();
      this.#events.onReadFailed(error);
      return;
    } finally {
      this.#isLoading = false;
    }
    this.flush();
  }

  /** Returns the number of bytes copied. */
  #fill(piece: Buffer): number {
    let at = 0;
    while (at < piece.length) {
      const first = this.#waiting[0];
      invariant(first !== undefined, 'the queued parts contain as many bytes as were counted');
      const from = this.#sentOfFirst;
      const count = Math.min(first.length - from, piece.length - at);
      if (Buffer.isBuffer(first)) first.copy(piece, at, from, from + count);
      else if (!first.read(piece.subarray(at, at + count), from)) break;
      at += count;
      this.#advance(first, count);
    }
    this.#waitingBytes -= at;
    return at;
  }

  #advance(first: Buffer | LazyBytes, bytes: number): void {
    this.#sentOfFirst += bytes;
    if (this.#sentOfFirst < first.length) return;
    this.#waiting.shift();
    this.#sentOfFirst = 0;
  }

  #write(piece: Buffer): void {
    const written = this.#inFlight;
    this.#socket.write(piece, () => {
      if (this.#inFlight !== written) return;
      this.#release();
      this.flush();
    });
    this.#events.onSent(piece.length, 'memory');
    // The kernel accepted the entire chunk, so the next chunk can reuse the buffer while it is still in the CPU cache.
    if (this.#socket.writableLength === 0) this.#release();
  }

  #release(): void {
    this.#inFlight?.release();
    this.#inFlight = undefined;
  }
}

function isLazy(part: Buffer | LazyBytes | undefined): part is LazyBytes {
  return part !== undefined && !Buffer.isBuffer(part);
}

function isSentUncopied(part: LazyBytes, chunkBytesMax: number): boolean {
  const { min, max } = UNCOPIED_BYTES;
  return chunkBytesMax === LARGE_CHUNKS.bytes && part.length >= min && part.length <= max && part.isInMemory;
}
