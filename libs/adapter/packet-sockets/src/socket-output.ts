import type { Socket } from 'node:net';

/** Sends length-prefixed packets in order. Packets sent within one tick are batched into one socket write. */
export class SocketOutput {
  #pieces: Buffer[] = [];
  #bytes = 0;

  constructor(
    private readonly socket: Socket,
    private readonly onSent: (bytes: number) => void,
  ) {}

  /** Number of bytes queued here or in the socket and not yet sent. */
  get backlogBytes(): number {
    return this.#bytes + this.socket.writableLength;
  }

  send(packet: Buffer): void {
    const length = Buffer.allocUnsafe(4);
    length.writeInt32BE(packet.length);
    if (this.#pieces.length === 0) process.nextTick(() => this.flush());
    this.#pieces.push(length, packet);
    this.#bytes += length.length + packet.length;
  }

  /** Writes all queued packets to the socket immediately. */
  flush(): void {
    const pieces = this.#pieces;
    const bytes = this.#bytes;
    this.#pieces = [];
    this.#bytes = 0;
    if (bytes === 0 || !this.socket.writable) return;
    this.onSent(bytes);
    this.socket.write(Buffer.concat(pieces, bytes));
  }
}
