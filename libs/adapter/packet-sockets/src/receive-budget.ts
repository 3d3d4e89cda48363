import type { Socket } from 'node:net';

/** What one connection holds, in bytes. */
interface HeldPackets {
  /** The last complete packet, which the client may still be working on. */
  readonly last: number;
  /** The declared length of the packet that is being received; 0 if there is none. */
  readonly next: number;
}

/** Limits the packets that all connections of a client hold together, by closing connections. */
export class ReceiveBudget {
  readonly #held = new Map<Socket, HeldPackets>();
  #totalBytes = 0;
  #receivingBytes = 0;

  constructor(private readonly bytesMax: number) {}

  /**
   * Records what a connection holds now. A new packet that does not fit beside those in progress closes its own
   * connection, so that those complete. Otherwise it displaces the largest complete packets, which idle connections
   * would hold for ever.
   */
  update(socket: Socket, held: HeldPackets): void {
    this.release(socket);
    this.#held.set(socket, held);
    this.#add(held, 1);
    if (this.#receivingBytes > this.bytesMax) this.#close(socket);
    if (this.#totalBytes <= this.bytesMax) return;
    for (const [holder] of [...this.#held].sort(([, left], [, right]) => right.last - left.last))
      if (this.#totalBytes > this.bytesMax) this.#close(holder);
  }

  /** Forgets a connection that has closed. */
  release(socket: Socket): void {
    const held = this.#held.get(socket);
    this.#held.delete(socket);
    if (held !== undefined) this.#add(held, -1);
  }

  #add({ last, next }: HeldPackets, sign: 1 | -1): void {
    this.#totalBytes += sign * (last + next);
    this.#receivingBytes += sign * next;
  }

  #close(socket: Socket): void {
    this.release(socket);
    socket.destroy(new Error(`the responses on all connections exceed ${this.bytesMax} bytes`));
  }
}
