// One of the two ZooKeeper servers under comparison. Records every response under the name of its request.
import { fourLetters } from '../../clients/zkcli.mjs';
import { ZookeeperSession } from '../../clients/zookeeper/session.mjs';
import { until } from '../../process.mjs';
import { Comparable } from './comparable.mjs';
import { requestName } from './request-name.mjs';

const answerWithinMs = 5_000;
/** Time allowed for session expiry and container deletion. */
const eventWithinMs = 30_000;

export class RecordingZookeeperClient {
  #address;
  #branch;
  #comparable;
  #kept = new Map();
  #sessions = [];

  /** `run` separates this run's znodes from those of earlier runs on the same server. */
  constructor(address, run) {
    this.#address = address;
    this.#branch = `/judged-${run}`;
    this.#comparable = new Comparable(this.#branch);
  }

  /** The responses to compare, by request name. */
  get answers() {
    return new Map([...this.#kept].map(([asked, answer]) => [asked, this.#comparable.of(answer)]));
  }

  /**
   * Connects and performs the handshake, for a new session unless `handshake` overrides that. The first session of an
   * area creates the area's subtree, which `~` stands for in paths.
   */
  async session(name, handshake = {}) {
    const session = this.connection(name);
    const answer = await session.begin(handshake);
    if (this.#sessions.length === 1) await session.ask('create', '~');
    return Object.assign(session, { sessionId: answer.sessionId, password: answer.password });
  }

  /** Opens a connection without a handshake. */
  connection(name) {
    const session = new AskedSession(name, new ZookeeperSession(this.#address), this);
    this.#sessions.push(session);
    return session;
  }

  /** Sends a four-letter word and records the response as transformed by `shown`. */
  async word(word, shown = (answer) => answer) {
    this.keep(`word ${word}`, shown(await fourLetters(this.#address, word)));
  }

  /** Records a value that both servers must agree on. A repeated name gets a number. */
  keep(asked, answer) {
    let name = asked;
    for (let copy = 2; this.#kept.has(name); copy += 1) name = `${asked} (${copy})`;
    this.#kept.set(name, answer);
    return name;
  }

  /** Remembers the zxid of what was changed. */
  changed(asked, zxid) {
    this.#comparable.changed(asked, zxid);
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
const isChange = (operation, { error, steps }) =>
  changes.test(operation) && error === 0 && !steps?.some((step) => 'error' in step);

/** A session that records every response with the events that preceded it. */
class AskedSession {
  #name;
  #session;
  #server;
  #isClosed = false;

  constructor(name, session, server) {
    this.#name = name;
    this.#session = session;
    this.#server = server;
  }

  async begin(handshake) {
    const answer = await this.#within(this.#session.begin(handshake));
    if (answer.sessionId !== undefined) this.#server.name(this.#name, answer.sessionId);
    const { sessionId, password, ...rest } = handshake;
    this.#keep(requestName(sessionId === undefined ? 'begin' : 'take up', rest), answer);
    return answer;
  }

  /** Sends a request and records the response. Most operations have a path: `ask('create', '~/a', { flags: 1 })`. */
  async ask(operation, ...rest) {
    const body = typeof rest[0] === 'string' ? { path: rest[0], ...rest[1] } : (rest[0] ?? {});
    const answer = await this.#within(this.#session.ask(operation, this.#server.placed(body)));
    const asked = this.#keep(requestName(operation, body), answer);
    if (isChange(operation, answer)) this.#server.changed(asked, answer.zxid);
    return answer;
  }

  /** Sends a request whose response is nondeterministic and is not recorded. */
  send(operation, path, fields) {
    void this.#session.ask(operation, this.#server.placed({ path, ...fields }));
  }

  /** Waits for a watch event without sending a request, and records the events received. */
  async event() {
    await until('an event', eventWithinMs, () => this.#session.events.length > 0);
    this.#keep('event', { events: this.#session.events.splice(0) });
  }

  /** Sends a packet of any content. */
  async packet(what, payload) {
    const answer = await this.#within(this.#session.exchange(payload));
    this.#keep(what, answer);
    return answer;
  }

  /** Sends bytes that need not be a packet. */
  async bytes(what, sent) {
    this.#keep(what, await this.#within(this.#session.exchangeBytes(sent)));
  }

  drop() {
    this.#session.drop();
  }

  #keep(asked, answer) {
    if (this.#isClosed) throw new Error(`nobody was asked '${asked}': ${this.#name} had been closed`);
    this.#isClosed = answer.closed === true;
    return this.#server.keep(`${this.#name}: ${asked}`, answer);
  }

  async #within(answer) {
    const late = AbortSignal.timeout(answerWithinMs);
    const nothing = new Promise((resolve) => late.addEventListener('abort', () => resolve({ nothing: true })));
    return Promise.race([answer, nothing]);
  }
}
