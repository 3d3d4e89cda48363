import type { Socket } from 'node:net';
import type { ConnectionCounts } from './connection-limits';

/**
 * The connections of a shared port whose protocol is not known yet. At a limit the oldest one is closed, not the new one: the
 * new one may come from a broker or a controller, and silent connections must not be able to lock those out.
 */
export class PendingConnections {
  /** Each socket with its remote address, oldest first. */
  readonly #all = new Map<Socket, string>();
  readonly #byAddress = new Map<string, Set<Socket>>();

  get size(): number {
    return this.#all.size;
  }

  countOf(address: string): number {
    return this.#byAddress.get(address)?.size ?? 0;
  }

  add(socket: Socket, address: string, { connectionsMax, connectionsPerAddressMax }: ConnectionCounts): void {
    if (this.countOf(address) >= connectionsPerAddressMax) this.#closeFirst(this.#byAddress.get(address) ?? []);
    if (this.size >= connectionsMax) this.#closeFirst(this.#all.keys());
    this.#all.set(socket, address);
    this.#byAddress.set(address, (this.#byAddress.get(address) ?? new Set<Socket>()).add(socket));
    socket.once('close', () => this.remove(socket));
  }

  remove(socket: Socket): void {
    const address = this.#all.get(socket);
    if (address === undefined) return;
    this.#all.delete(socket);
    this.#byAddress.get(address)?.delete(socket);
    if (this.countOf(address) === 0) this.#byAddress.delete(address);
  }

  #closeFirst([oldest]: Iterable<Socket>): void {
    if (oldest !== undefined) this.remove(oldest.destroy());
  }
}
