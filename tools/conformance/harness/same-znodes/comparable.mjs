// Takes out of an answer what differs between any two servers: ids, times, and the values of zxids.

/** Times, and what tells sessions apart. */
const ignored = new Set(['ctime', 'mtime', 'sessionId', 'password']);
/** Lists in an order that ZooKeeper does not promise. */
const unordered = new Set(['children', 'identities']);

const byText = (one, other) => (JSON.stringify(one) < JSON.stringify(other) ? -1 : 1);

export class Comparable {
  #branch;
  #sessions = new Map([[0n, 'nobody']]);
  /** What was changed so far, by zxid; later ones have higher zxids. */
  #changes = new Map();

  /** `branch` is shown as `~`. */
  constructor(branch) {
    this.#branch = branch;
  }

  /** Remembers whose session it is. */
  name(session, id) {
    if (!this.#sessions.has(id)) this.#sessions.set(id, session);
  }

  /** Remembers the zxid of a change by what was asked; what changed nothing may be answered with that of the change before. */
  changed(asked, zxid) {
    if (!this.#changes.has(zxid)) this.#changes.set(zxid, asked);
  }

  /** The answer as both servers must give it. */
  of(value, field = '') {
    if (Buffer.isBuffer(value)) return this.of(value.toString());
    if (Array.isArray(value)) {
      const all = value.map((each) => this.of(each));
      return unordered.has(field) ? all.toSorted(byText) : all;
    }
    if (typeof value === 'bigint') return field === 'ephemeralOwner' ? this.#owner(value) : this.#moment(value);
    if (typeof value === 'string') return value.replaceAll(this.#branch, '~');
    if (typeof value !== 'object' || value === null) return value;
    // The zxid of an answer is that of the last change its server knows, which may be anybody's.
    const entries = Object.entries(value).filter(
      ([name]) => !ignored.has(name) && !(name === 'zxid' && 'error' in value),
    );
    return Object.fromEntries(entries.map(([name, each]) => [name, this.of(each, name)]));
  }

  #owner(id) {
    return this.#sessions.get(id) ?? 'somebody else';
  }

  /** A zxid told by the change that has it, or by the last one before it. */
  #moment(zxid) {
    if (zxid <= 0n) return Number(zxid);
    if (this.#changes.has(zxid)) return `at ${this.#changes.get(zxid)}`;
    const before = [...this.#changes.keys()].filter((each) => each < zxid);
    const last = before.reduce((latest, each) => (each > latest ? each : latest), 0n);
    return before.length === 0 ? 'before all' : `after ${this.#changes.get(last)}`;
  }
}
