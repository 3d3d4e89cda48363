// One of the two ZooKeeper servers under comparison. Records every response under the name of its request.
import { fourLetters } from '../../clients/zkcli.ts';
import { ZookeeperSession } from '../../clients/zookeeper/session.ts';
import { until } from '../../process.ts';
import { Comparable } from './comparable.ts';
import { requestName } from './request-name.ts';

const responseTimeoutMs = 5_000;
/** Time allowed for session expiry and container deletion. */
const eventWithinMs = 30_000;

export class RecordingZookeeperClient {
  #address;
  #branch;
  #comparable;
  #responses = new Map();
  #sessions = [];

  /** `run` separates this run's znodes from those of earlier runs on the same server. */
  constructor(address: string, run) {
    this.#address = address;
    this.#branch = `/tested-${run}`;
    this.#comparable = new Comparable(this.#branch);
  }

  /** The responses to compare, by request name. */
  get responses() {
    return new Map([...this.#responses].map(([title, response]) => [title, this.#comparable.of(response)]));
  }

  /**
   * Connects and performs the handshake, for a new session unless `handshake` overrides that. The first session of an
   * area creates the area's subtree, which `~` stands for in paths.
   */
  async session(name: string, handshake = {}) {
    const session = this.connection(name);
    const response = await session.begin(handshake);
    if (this.#sessions.length === 1) await session.request('create', '~');
    return Object.assign(session, { sessionId: response.sessionId, password: response.password });
  }

  /** Opens a connection without a handshake. */
  connection(name: string) {
    const session = new RecordingSession(name, new ZookeeperSession(this.#address), this);
    this.#sessions.push(session);
    return session;
  }

  /** Sends a four-letter word and records the response as transformed by `shown`. */
  async word(word, shown = (response) => response) {
    this.record(`word ${word}`, shown(await fourLetters(this.#address, word)));
  }

  /** Records a value that both servers must agree on. A repeated name gets a number. */
  record(title: string, response) {
    let name = title;
    for (let copy = 2; this.#responses.has(name); copy += 1) name = `${title} (${copy})`;
    this.#responses.set(name, response);
    return name;
  }

  /** Remembers the zxid of what was changed. */
  changed(title: string, zxid) {
    this.#comparable.changed(title, zxid);
  }

  /** Replaces `~` with the area's subtree in every path. */
  placed(value) {
    if (typeof value === 'string') return value.replaceAll('~', this.#branch);
    if (Array.isArray(value)) return value.map((each) => this.placed(each));
    if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, this.placed(each)]));
  }

  /** Maps a session ID to a name that is the same on both servers. */
  name(session, id) {
    this.#comparable.name(session, id);
  }

  close() {
    for (const session of this.#sessions) session.drop();
  }
}

const changes = /^(create|delete|set(Data|ACL)$|multi$|closeSession)/;
const isChange = (operation: string, { error, steps }) =>
  changes.test(operation) && error === 0 && !steps?.some((step) => 'error' in step);

/** A session that records every response with the events that preceded it. */
class RecordingSession {
  #name;
  #session;
  #server;
  #isClosed = false;

  constructor(name: string, session: ZookeeperSession, server) {
    this.#name = name;
    this.#session = session;
    this.#server = server;
  }

  async begin(handshake) {
    const response = await this.#within(this.#session.begin(handshake));
    if (response.sessionId !== undefined) this.#server.name(this.#name, response.sessionId);
    const { sessionId, password, ...rest } = handshake;
    this.#record(requestName(sessionId === undefined ? 'begin' : 'take up', rest), response);
    return response;
  }

  /** Sends a request and records the response. Most operations have a path: `request('create', '~/a', { flags: 1 })`. */
  async request(operation: string, ...rest: string[]) {
    const body = typeof rest[0] === 'string' ? { path: rest[0], ...rest[1] } : (rest[0] ?? {});
    const response = await this.#within(this.#session.request(operation, this.#server.placed(body)));
    const title = this.#record(requestName(operation, body), response);
    if (isChange(operation, response)) this.#server.changed(title, response.zxid);
    return response;
  }

  /** Sends a request whose response is nondeterministic and is not recorded. */
  send(operation, path: string, fields) {
    void this.#session.request(operation, this.#server.placed({ path, ...fields }));
  }

  /** Waits for a watch event without sending a request, and records the events received. */
  async event() {
    await until('an event', eventWithinMs, () => this.#session.events.length > 0);
    this.#record('event', { events: this.#session.events.splice(0) });
  }

  /** Sends a packet of any content. */
  async packet(what: string, payload) {
    const response = await this.#within(this.#session.exchange(payload));
    this.#record(what, response);
    return response;
  }

  /** Sends bytes that need not be a packet. */
  async bytes(what: string, sent) {
    this.#record(what, await this.#within(this.#session.exchangeBytes(sent)));
  }

  drop() {
    this.#session.drop();
  }

  #record(title: string, response) {
    if (this.#isClosed) throw new Error(`cannot send '${title}': ${this.#name} had been closed`);
    this.#isClosed = response.closed === true;
    return this.#server.record(`${this.#name}: ${title}`, response);
  }

  async #within(response) {
    const late = AbortSignal.timeout(responseTimeoutMs);
    const nothing = new Promise((resolve) => late.addEventListener('abort', () => resolve({ nothing: true })));
    return Promise.race([response, nothing]);
  }
}
