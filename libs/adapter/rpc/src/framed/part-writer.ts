import type { Socket } from 'node:net';
import type { LazyBytes } from '@milena/bytes';
import { InvariantViolation } from '@milena/model';
import { PROBE_BYTES, sendFromFile } from '@milena/packet-sockets';
import { rethrowOutside } from '../pass-through';

/** The bytes of a lazy part that the socket, and TLS behind it, hold at a time. */
const PIECE_BYTES = 256 * 1024;
/**
 * How long a part that was in the page cache may wait for its disk. Everything behind it waits too, so the stream is then
 * cancelled, and the peer's next request gets those bytes only once they have been read.
 */
const EVICTED_WAIT_MS = 500;

/** Writes parts to a socket in order. A lazy one is sent from its file, or read only as fast as the socket takes it. */
export class PartWriter {
  readonly #parts: (Buffer | LazyBytes)[] = [];
  /** The parts that had a file range when they were added. */
  readonly #cached = new WeakSet<LazyBytes>();
  /** The memory of the parts that are not written yet. A lazy part counts as one piece. */
  queuedBytes = 0;

  /** `onUnreadable` must close the socket, because a message is then incomplete. */
  constructor(
    private readonly socket: Socket,
    private readonly onUnreadable: (error: unknown) => void,
  ) {}

  /** While this is true, nothing else may write to the socket. */
  get isBusy(): boolean {
    return this.#parts.length > 0;
  }

  /** Adds parts. It copies the buffers among them. */
  add(parts: readonly (Uint8Array | LazyBytes)[]): void {
    const wasBusy = this.isBusy;
    for (const part of parts) {
      const own = 'read' in part ? part : Buffer.from(part);
      this.#parts.push(own);
      if (!Buffer.isBuffer(own) && own.fileRange !== undefined) this.#cached.add(own);
      this.queuedBytes += memoryOf(own);
    }
    if (wasBusy) return;
    this.#writeAll().catch((error: unknown) =>
      error instanceof InvariantViolation ? rethrowOutside(error) : this.onUnreadable(error),
    );
  }

  async #writeAll(): Promise<void> {
    for (let part = this.#parts[0]; part !== undefined && this.socket.writable; part = this.#parts[0]) {
      await (Buffer.isBuffer(part) ? this.#write(part) : this.#writeLazy(part));
      this.#parts.shift();
      this.queuedBytes -= memoryOf(part);
    }
  }

  async #writeLazy(part: LazyBytes): Promise<void> {
    let buffer: Buffer | undefined;
    for (let position = 0; position < part.length && this.socket.writable;) {
      const sent = sendFromFile(this.socket, part, position);
      position += sent?.bytes ?? 0;
      if (sent?.isSocketFull === false) continue;
      buffer ??= Buffer.allocUnsafeSlow(PIECE_BYTES);
      const bytesMax = sent === undefined ? PIECE_BYTES : PROBE_BYTES;
      const piece = buffer.subarray(0, Math.min(part.availableBytes(position), bytesMax));
      const isRead = piece.length > 0 && part.read(piece, position);
      await (isRead ? this.#write(piece) : this.#load(part, position));
      if (isRead) position += piece.length;
    }
  }

  async #load(part: LazyBytes, position: number): Promise<void> {
    if (!this.#cached.has(part)) return part.load(position);
    const timer = setTimeout(() => this.onUnreadable(new Error('its disk is slow')), EVICTED_WAIT_MS);
    await part.load(position).finally(() => clearTimeout(timer));
  }

  /** Resolves when the socket no longer needs `bytes`. The stream learns of a failure from the socket's events. */
  #write(bytes: Buffer): Promise<void> {
    return new Promise((resolve) => this.socket.write(bytes, () => resolve()));
  }
}

function memoryOf(part: Buffer | LazyBytes): number {
  return Buffer.isBuffer(part) ? part.length : PIECE_BYTES;
}
