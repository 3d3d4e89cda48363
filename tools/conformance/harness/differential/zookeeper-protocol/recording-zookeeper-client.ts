// One of the two ZooKeeper servers under comparison. Records every response under the name of its request.
import { fourLetters } from '../../clients/zkcli.ts';
import { ZookeeperSession } from '../../clients/zookeeper/session.ts';
import { until } from '../../process.ts';
import { Comparable } from './comparable.ts';
import { requestName, type RequestBody } from './request-name.ts';

/** Overrides the fields of a new session's handshake. */
type Handshake = NonNullable<Parameters<ZookeeperSession['begin']>[0]>;

/** The fields of a reply or of a handshake's response that the comparison reads. It records all of them. */
interface RecordedResponse {
  events?: unknown[];
  /** The server has closed the connection. */
  closed?: boolean | undefined;
  /** The server has not responded in time. */
  nothing?: true;
  error?: number | undefined;
  zxid?: bigint | undefined;
  steps?: object[] | undefined;
  sessionId?: bigint | undefined;
  password?: Buffer | null | undefined;
}

const responseTimeoutMs = 5_000;
/** Time allowed for session expiry and container deletion. */
const eventWithinMs = 30_000;

export class RecordingZookeeperClient {
  #address;
  #branch;
  #comparable;
  #responses = new Map<string, unknown>();
  #sessions: RecordingSession[] = [];

  /** `run` separates this run's znodes from those of earlier runs on the same server. */
  constructor(address: string, run: string) {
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
  async session(name: string, handshake: Handshake = {}) {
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
  async word(word: string, shown = (response: string): unknown => response) {
    this.record(`word ${word}`, shown(await fourLetters(this.#address, word)));
  }

  /** Records a value that both servers must agree on. A repeated name gets a number. */
  record(title: string, response: unknown) {
    let name = title;
    for (let copy = 2; this.#responses.has(name); copy += 1) name = `${title} (${copy})`;
    this.#responses.set(name, response);
    return name;
  }

  /** Remembers the zxid of what was changed. */
  changed(title: string, zxid: bigint) {
    this.#comparable.changed(title, zxid);
  }

  /** Replaces `~` with the area's subtree in every path. */
  placed(value: RequestBody): RequestBody;
  placed(value: unknown): unknown;
  placed(value: unknown): unknown {
    if (typeof value === 'string') return value.replaceAll('~', this.#branch);
    if (Array.isArray(value)) return value.map((each: unknown) => this.placed(each));
    if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([name, each]: [string, unknown]) => [name, this.placed(each)]),
    );
  }

  /** Maps a session ID to a name that is the same on both servers. */
  name(session: string, id: bigint) {
    this.#comparable.name(session, id);
  }

  close() {
    for (const session of this.#sessions) session.drop();
  }
}

const changes = /^(create|delete|set(Data|ACL)$|multi$|closeSession)/;
const isChange = (operation: string, { error, steps }: RecordedResponse) =>
  changes.test(operation) && error === 0 && !steps?.some((step) => 'error' in step);

/** A session that records every response with the events that preceded it. */
export class RecordingSession {
  #name;
  #session;
  #server;
  #isClosed = false;

  constructor(name: string, session: ZookeeperSession, server: RecordingZookeeperClient) {
    this.#name = name;
    this.#session = session;
    this.#server = server;
  }

  async begin(handshake: Handshake) {
    const response = await this.#within(this.#session.begin(handshake));
    if (response.sessionId !== undefined) this.#server.name(this.#name, response.sessionId);
    const { sessionId, password, ...rest } = handshake;
    this.#record(requestName(sessionId === undefined ? 'begin' : 'take up', rest), response);
    return response;
  }

  /** Sends a request and records the response. Most operations have a path: `request('create', '~/a', { flags: 1 })`. */
  async request(operation: string, ...rest: [path: string, fields?: RequestBody] | [body?: RequestBody]) {
    const body = typeof rest[0] === 'string' ? { path: rest[0], ...rest[1] } : (rest[0] ?? {});
    const response = await this.#within(this.#session.request(operation, this.#server.placed(body)));
    const title = this.#record(requestName(operation, body), response);
    if (isChange(operation, response)) this.#server.changed(title, response.zxid!);
    return response;
  }

  /** Sends a request whose response is nondeterministic and is not recorded. */
  send(operation: string, path: string, fields: RequestBody) {
    void this.#session.request(operation, this.#server.placed({ path, ...fields }));
  }

  /** Waits for a watch event without sending a request, and records the events received. */
  async event() {
    await until('an event', eventWithinMs, () => this.#session.events.length > 0);
    this.#record('event', { events: this.#session.events.splice(0) });
  }

  /** Sends a packet of any content. */
  async packet(what: string, payload: Buffer) {
    const response = await this.#within(this.#session.exchange(payload));
    this.#record(what, response);
    return response;
  }

  /** Sends bytes that need not be a packet. */
  async bytes(what: string, sent: Buffer) {
    this.#record(what, await this.#within(this.#session.exchangeBytes(sent)));
  }

  drop() {
    this.#session.drop();
  }

  #record(title: string, response: RecordedResponse) {
    if (this.#isClosed) throw new Error(`cannot send '${title}': ${this.#name} had been closed`);
    this.#isClosed = response.closed === true;
    return this.#server.record(`${this.#name}: ${title}`, response);
  }

  async #within(response: Promise<RecordedResponse>) {
    const late = AbortSignal.timeout(responseTimeoutMs);
    const nothing = new Promise<RecordedResponse>((resolve) =>
      late.addEventListener('abort', () => resolve({ nothing: true })),
    );
    return Promise.race([response, nothing]);
  }
}
