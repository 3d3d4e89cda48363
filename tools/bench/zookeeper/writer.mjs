import { setTimeout as delay } from 'node:timers/promises';
import { ZookeeperSession } from '../../conformance/harness/clients/zookeeper/session.mjs';
import { expect } from '../../conformance/harness/process.mjs';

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
  #session;
  /** @type {{ sessionId?: bigint, password?: Buffer }} */
  #identity = {};
  #isStopped = false;

  /** Writes to an existing znode, starting at the server with index `first`. */
  constructor(path, { addresses, first }) {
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
      const answer = await this.#session?.ask('setData', { path: this.#path });
      if (answer === undefined || answer.closed) {
        this.#session = undefined;
        await delay(pauseMs);
        continue;
      }
      expect(answer.error === 0, `a write was answered with ${answer.error}`);
      const now = performance.now();
      this.longestMs = Math.max(this.longestMs, now - last);
      this.written += 1;
      last = now;
    }
    this.#session?.drop();
  }

  async #connect() {
    const session = new ZookeeperSession(this.#addresses[this.#at % this.#addresses.length]);
    this.#at += 1;
    const answer = await session.begin(this.#identity);
    if (answer.closed) return undefined;
    expect(answer.timeoutMs > 0, 'a session was lost');
    const { sessionId, password } = answer;
    this.#identity = { sessionId, password };
    return session;
  }
}
