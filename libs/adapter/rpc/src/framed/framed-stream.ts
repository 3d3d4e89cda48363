import type { Socket } from 'node:net';
import { MalformedInput } from '@milena/bytes';
import type { ChannelFailure, ChannelStream, StreamHandlers } from '@milena/platform';
import { CANCELLED, socketFailure } from '../channel-failure';
import { rethrowOutside } from '../pass-through';
import { END, lengthBytes, PREFACE } from './framing';
import { ReusedBuffer } from './reused-buffer';

/** Idle time after which the operating system sends TCP keep-alive probes. */
const KEEP_ALIVE_MS = 5_000;

/** The client or server side of a framed stream. The code that reads the socket calls `receive`, `close` and `fail`. */
export class FramedStream implements ChannelStream {
  readonly #buffer = new ReusedBuffer();
  #isOver = false;
  readonly isFramed = true;

  constructor(
    private readonly socket: Socket,
    private readonly handlers: StreamHandlers,
    private readonly maxQueuedBytes: number,
  ) {
    socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS);
    socket.on('error', (error) => this.fail(socketFailure(error)));
    socket.on('close', () => this.fail({ reason: 'reset', message: 'the connection was lost' }));
    socket.write(PREFACE);
  }

  readonly lend = (bytes: number): Buffer => {
    // The previous message is not fully written yet and may still occupy this buffer.
    if (this.socket.writableLength > 0) return Buffer.allocUnsafe(bytes);
    this.#buffer.grow(bytes);
    return this.#buffer.bytes.subarray(0, bytes);
  };

  send(message: Uint8Array): void {
    const { socket, maxQueuedBytes } = this;
    if (!socket.writable) return;
    if (socket.writableLength > 0 && socket.writableLength + message.length > maxQueuedBytes)
      return this.fail({ reason: 'cancelled', message: `send queue exceeds ${maxQueuedBytes} bytes` });
    socket.cork();
    socket.write(lengthBytes(message.length));
    socket.write(message);
    socket.uncork();
    this.#buffer.used(message.length);
  }

  end(): void {
    if (this.socket.writable) this.socket.write(lengthBytes(END));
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
