const WAITING_MAX = { hosts: 1_024, ofHost: 32 } as const;

/** The queued tasks of one host. */
interface Lane {
  count: number;
  last: Promise<unknown>;
}

/**
 * A fair queue: runs one task at a time, round-robin across hosts, so that no host delays another by more than one
 * task.
 */
export class Turns {
  readonly #lanes = new Map<string, Lane>();
  #last: Promise<unknown> = Promise.resolve();

  /** Whether the queue can accept another task from this host. Check before calling `take`. */
  hasRoom(host: string): boolean {
    const lane = this.#lanes.get(host);
    return lane === undefined ? this.#lanes.size < WAITING_MAX.hosts : lane.count < WAITING_MAX.ofHost;
  }

  /** Queues `work` and resolves to its result. `work` must not reject. */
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
