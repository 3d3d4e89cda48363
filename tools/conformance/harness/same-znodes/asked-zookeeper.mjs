// One of the two servers that are asked the same: keeps every answer for the comparison, by what was asked.
import { fourLetters } from '../clients/zkcli.mjs';
import { ZookeeperSession } from '../clients/zookeeper/session.mjs';
import { until } from '../process.mjs';
import { Comparable } from './comparable.mjs';
import { question } from './question.mjs';

const answerWithinMs = 5_000;
/** Sessions expire and containers go when their time has come. */
const eventWithinMs = 30_000;

export class AskedZookeeper {
  #address;
  #branch;
  #comparable;
  #kept = new Map();
  #sessions = [];

  /** `run` tells this run's znodes from those of earlier ones on the same server. */
  constructor(address, run) {
    this.#address = address;
    this.#branch = `/judged-${run}`;
    this.#comparable = new Comparable(this.#branch);
  }

  /** Answers to be compared, by question. */
  get answers() {
    return new Map([...this.#kept].map(([asked, answer]) => [asked, this.#comparable.of(answer)]));
  }

  /**
   * Connects and shakes hands, for a new session unless `handshake` says otherwise. The first session of an area makes the
   * area's branch of the tree, which `~` stands for in paths.
   */
  async session(name, handshake = {}) {
    const session = this.connection(name);
    const answer = await session.begin(handshake);
    if (this.#sessions.length === 1) await session.ask('create', '~');
    return Object.assign(session, { sessionId: answer.sessionId, password: answer.password });
  }

  /** A connection that has not shaken hands. */
  connection(name) {
    const session = new AskedSession(name, new ZookeeperSession(this.#address), this);
    this.#sessions.push(session);
    return session;
  }

  /** What a four-letter word is answered, as `shown` shows it. */
  async word(word, shown = (answer) => answer) {
    this.keep(`word ${word}`, shown(await fourLetters(this.#address, word)));
  }

  /** Keeps something that both must agree on; a question that comes again gets a number. */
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

  /** Puts the area's branch in the place of `~`, wherever a path is. */
  placed(value) {
    if (typeof value === 'string') return value.replaceAll('~', this.#branch);
    if (Array.isArray(value)) return value.map((each) => this.placed(each));
    if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, this.placed(each)]));
  }

  /** Gives a session's id the name that both servers' sessions have. */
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

/** A session whose every answer is kept, with the events that came before it. */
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
    this.#keep(question(sessionId === undefined ? 'begin' : 'take up', rest), answer);
    return answer;
  }

  /** Asks; most operations have a path: `ask('create', '~/a', { flags: 1 })`. */
  async ask(operation, ...rest) {
    const body = typeof rest[0] === 'string' ? { path: rest[0], ...rest[1] } : (rest[0] ?? {});
    const answer = await this.#within(this.#session.ask(operation, this.#server.placed(body)));
    const asked = this.#keep(question(operation, body), answer);
    if (isChange(operation, answer)) this.#server.changed(asked, answer.zxid);
    return answer;
  }

  /** Sends a request whose answer, if there is one, is a matter of luck. */
  send(operation, path, fields) {
    void this.#session.ask(operation, this.#server.placed({ path, ...fields }));
  }

  /** Waits for an event that no request of this session brings, and keeps what has come. */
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
