import { KeyCounts } from '@milena/model';
import type { Meter } from '@milena/platform';

/** Counts the open connections of all client ports of a server, those in a TLS handshake included. */
export class OpenConnections {
  readonly #perAddress = new KeyCounts<string>();
  #total = 0;

  constructor(meter: Meter) {
    meter.gauge('zookeeper_server_connections', 'Open ZooKeeper connections.', () => this.#total);
  }

  get total(): number {
    return this.#total;
  }

  of(address: string): number {
    return this.#perAddress.of(address);
  }

  add(address: string): void {
    this.#total += 1;
    this.#perAddress.add(address);
  }

  remove(address: string): void {
    this.#total -= 1;
    this.#perAddress.remove(address);
  }
}
