// Normalizes the parts of a response that differ between any two servers: IDs, times and zxid values.

/** Fields that are not compared: times and session credentials. */
const ignored = new Set(['ctime', 'mtime', 'sessionId', 'password']);
/** Lists whose order ZooKeeper does not guarantee. */
const unordered = new Set(['children', 'identities']);

const byText = (one: unknown, other: unknown) => (JSON.stringify(one) < JSON.stringify(other) ? -1 : 1);

export class Comparable {
  #branch;
  #sessions = new Map([[0n, 'nobody']]);
  /** What was changed so far, by zxid; later ones have higher zxids. */
  #changes = new Map<bigint, string>();

  /** `branch` is shown as `~`. */
  constructor(branch: string) {
    this.#branch = branch;
  }

  /** Records the name of a session ID. */
  name(session: string, id: bigint) {
    if (!this.#sessions.has(id)) this.#sessions.set(id, session);
  }

  /**
   * Records which request produced a zxid. A request that changed nothing may return the zxid of the previous change.
   */
  changed(title: string, zxid: bigint) {
    if (!this.#changes.has(zxid)) this.#changes.set(zxid, title);
  }

  /** Returns the normalized response, which must be equal on both servers. */
  of(value: unknown, field = ''): unknown {
    if (Buffer.isBuffer(value)) return this.of(value.toString());
    if (Array.isArray(value)) {
      const all = value.map((each: unknown) => this.of(each));
      return unordered.has(field) ? all.toSorted(byText) : all;
    }
    if (typeof value === 'bigint') return field === 'ephemeralOwner' ? this.#owner(value) : this.#moment(value);
    if (typeof value === 'string') return value.replaceAll(this.#branch, '~');
    if (typeof value !== 'object' || value === null) return value;
    // The zxid in a reply header is the server's latest change, which may come from any client.
    const entries: [string, unknown][] = Object.entries(value).filter(
      ([name]) => !ignored.has(name) && !(name === 'zxid' && 'error' in value),
    );
    return Object.fromEntries(entries.map(([name, each]) => [name, this.of(each, name)]));
  }

  #owner(id: bigint) {
    return this.#sessions.get(id) ?? 'another session';
  }

  /** Describes a zxid by the request that produced it, or by the last change before it. */
  #moment(zxid: bigint) {
    if (zxid <= 0n) return Number(zxid);
    if (this.#changes.has(zxid)) return `at ${this.#changes.get(zxid)}`;
    const before = [...this.#changes.keys()].filter((each) => each < zxid);
    const last = before.reduce((latest, each) => (each > latest ? each : latest), 0n);
    return before.length === 0 ? 'before all' : `after ${this.#changes.get(last)}`;
  }
}
