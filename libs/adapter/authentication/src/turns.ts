const WAITING_MAX = { hosts: 1_024, ofHost: 32 } as const;

/** What waits for one host. */
interface Lane {
  count: number;
  last: Promise<unknown>;
}

/** Work that is done one piece at a time, for the hosts that wait in turn: none holds another up by more than a piece. */
export class Turns {
  readonly #lanes = new Map<string, Lane>();
  #last: Promise<unknown> = Promise.resolve();

  /** Whether `take` may be called for this host. */
  hasRoom(host: string): boolean {
    const lane = this.#lanes.get(host);
    return lane === undefined ? this.#lanes.size < WAITING_MAX.hosts : lane.count < WAITING_MAX.ofHost;
  }

  /** What `work` gives, when its turn has come. It must not reject. */
  async take<Value>(host: string, work: () => Promise<Value>): Promise<Value> {
    const lane = this.#lanes.get(host) ?? { count: 0, last: Promise.resolve() };
    this.#lanes.set(host, lane);
    lane.count += 1;
    const done = lane.last.then(() => (this.#last = this.#last.then(work)) as Promise<Value>);
    lane.last = done;
    const value = await done;
    lane.count -= 1;
    if (lane.count === 0) this.#lanes.delete(host);
    return value;
  }
}
