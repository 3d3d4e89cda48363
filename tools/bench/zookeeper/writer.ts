import { setTimeout as delay } from 'node:timers/promises';
import { ZookeeperSession } from '../../conformance/harness/clients/zookeeper/session.ts';
import { expect } from '../../conformance/harness/process.ts';

/** Backoff before retrying a server that is down or has no leader. */
const pauseMs = 5;

/** Writes continuously in one session, and reconnects to the next server when the connection closes. */
export class Writer {
  /** Milliseconds of the longest time without a write that succeeded. */
  longestMs = 0;
  written = 0;
  /** Settles when the writer has stopped or failed. */
  ended;
  #path;
  #addresses;
  #at;
  #session: ZookeeperSession | undefined;
  #identity: { sessionId?: bigint; password?: Buffer } = {};
  #isStopped = false;

  /** Writes to an existing znode, starting at the server with index `first`. */
  constructor(path: string, { addresses, first }: { addresses: readonly string[]; first: number }) {
    this.#path = path;
    this.#addresses = addresses;
    this.#at = first;
    this.ended = this.#write();
  }

  stop() {
    this.#isStopped = true;
  }

  async #write() {
    let last = performance.now();
    while (!this.#isStopped) {
      this.#session ??= await this.#connect();
      const response = await this.#session?.request('setData', { path: this.#path });
      if (response === undefined || response.closed) {
        this.#session = undefined;
        await delay(pauseMs);
        continue;
      }
      expect(response.error === 0, `a write failed with ${response.error}`);
      const now = performance.now();
      this.longestMs = Math.max(this.longestMs, now - last);
      this.written += 1;
      last = now;
    }
    this.#session?.drop();
  }

  async #connect() {
    const session = new ZookeeperSession(this.#addresses[this.#at % this.#addresses.length]!);
    this.#at += 1;
    const response = await session.begin(this.#identity);
    if (response.closed) return undefined;
    expect(response.timeoutMs > 0, 'a session was lost');
    const { sessionId, password } = response;
    this.#identity = { sessionId, password: password! };
    return session;
  }
}
