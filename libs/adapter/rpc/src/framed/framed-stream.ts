import type { Socket } from 'node:net';
import { MalformedInput, type LazyBytes } from '@milena/bytes';
import { takesFileRanges } from '@milena/packet-sockets';
import type { ChannelFailure, ChannelStream, StreamHandlers } from '@milena/platform';
import { CANCELLED, socketFailure } from '../channel-failure';
import { rethrowOutside } from '../pass-through';
import { END_FRAME, LENGTH_BYTES, PREFACE } from './framing';
import { PartWriter } from './part-writer';
import { ReusedBuffer } from './reused-buffer';

/** Idle time after which the operating system sends TCP keep-alive probes. */
const KEEP_ALIVE_MS = 5_000;

/** The client or server side of a framed stream. The code that reads the socket calls `receive`, `close` and `fail`. */
export class FramedStream implements ChannelStream {
  /** Holds one frame, so that a message and its length take one write. TLS would copy two buffers into a fresh one. */
  #buffer = new ReusedBuffer();
  /** Whether the buffer holds a frame that was passed to the socket. */
  #isBufferSent = false;
  #isOver = false;
  readonly #parts: PartWriter;
  readonly isFramed = true;

  constructor(
    private readonly socket: Socket,
    private readonly handlers: StreamHandlers,
    private readonly maxQueuedBytes: number,
  ) {
    this.#parts = new PartWriter(socket, (error) =>
      this.fail({ reason: 'cancelled', message: `failed to read a part of a message: ${String(error)}` }),
    );
    socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS);
    socket.on('error', (error) => this.fail(socketFailure(error)));
    socket.on('close', () => this.fail({ reason: 'reset', message: 'the connection was lost' }));
    socket.write(PREFACE);
  }

  get sendsFileRanges(): boolean {
    return takesFileRanges(this.socket);
  }

  readonly lend = (bytes: number): Buffer => this.#frame(bytes).subarray(LENGTH_BYTES);

  #frame(messageBytes: number): Buffer {
    // The socket keeps the buffer of a frame that it has not fully written yet.
    if (this.#isBufferSent && this.socket.writableLength > 0) this.#buffer = new ReusedBuffer();
    this.#isBufferSent = false;
    this.#buffer.grow(LENGTH_BYTES + messageBytes);
    return this.#buffer.bytes.subarray(0, LENGTH_BYTES + messageBytes);
  }

  send(message: Uint8Array): void {
    if (this.#parts.isBusy) return this.sendParts([message]);
    if (!this.#admit(message.length)) return;
    const frame = this.#frame(message.length);
    frame.writeUInt32BE(message.length);
    // For a lent message this is a memmove onto itself, which returns at once.
    frame.set(message, LENGTH_BYTES);
    this.socket.write(frame);
    this.#isBufferSent = true;
    this.#buffer.used(frame.length);
  }

  readonly sendParts = (parts: readonly (Uint8Array | LazyBytes)[]): void => {
    if (!this.#admit(parts.reduce((sum, part) => sum + ('read' in part ? 0 : part.length), 0))) return;
    const length = Buffer.allocUnsafe(LENGTH_BYTES);
    length.writeUInt32BE(parts.reduce((sum, part) => sum + part.length, 0));
    this.#parts.add([length, ...parts]);
  };

  /** Whether `bytes` may be queued. Cancels the stream if they would exceed its limit. */
  #admit(bytes: number): boolean {
    const { socket, maxQueuedBytes } = this;
    const queuedBytes = Math.max(socket.writableLength, this.#parts.queuedBytes);
    if (socket.writable && queuedBytes > 0 && queuedBytes + bytes > maxQueuedBytes)
      this.fail({ reason: 'cancelled', message: `send queue exceeds ${maxQueuedBytes} bytes` });
    return socket.writable;
  }

  end(): void {
    if (!this.socket.writable) return;
    if (this.#parts.isBusy) this.#parts.add([END_FRAME]);
    else this.socket.write(END_FRAME);
  }

  cancel(): void {
    this.fail(CANCELLED);
  }

  receive(message: Uint8Array): void {
    if (this.#isOver) return;
    try {
      this.handlers.onMessage(message);
    } catch (error) {
      if (error instanceof MalformedInput) this.fail({ reason: 'cancelled', message: error.message });
      else rethrowOutside(error);
    }
  }

  /** Notifies the handlers, once, that no more messages will arrive. */
  close(failure?: ChannelFailure): void {
    if (this.#isOver) return;
    this.#isOver = true;
    setImmediate(() => this.handlers.onClosed(failure));
  }

  fail(failure: ChannelFailure): void {
    this.close(failure);
    this.socket.destroy();
  }
}
