import type { Socket } from 'node:net';

/**
 * The TCP connections of one grpc-js client before its first response. There are several if the peer's name has several
 * addresses. The timeout starts when the peer accepts the first one.
 */
export class Handshakes {
  readonly #sockets = new Set<Socket>();
  #timer: NodeJS.Timeout | undefined;
  #isOverdue = false;

  /** `onOverdue` is called if the handshakes are still in progress after `timeoutMs`. */
  constructor(
    private readonly timeoutMs: number,
    private readonly onOverdue: () => void,
  ) {}

  /** Whether the peer has sent something on a connection that is still open, and the timeout has not passed. */
  get areInProgress(): boolean {
    return !this.#isOverdue && [...this.#sockets].some((socket) => socket.bytesRead > 0);
  }

  accepted(socket: Socket): void {
    this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)));
    this.#timer ??= setTimeout(() => {
      if (this.areInProgress) this.onOverdue();
      this.#isOverdue = true;
    }, this.timeoutMs).unref();
  }

  /** Leaves the connections to grpc-js. */
  end(): void {
    clearTimeout(this.#timer);
    this.#sockets.clear();
  }

  /** Closes the connections. grpc-js would leave one open for good if the peer's HTTP/2 settings never arrive. */
  abort(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.end();
  }
}
