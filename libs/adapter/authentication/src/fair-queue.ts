const WAITING_MAX = { hosts: 1_024, ofHost: 32 } as const;

interface HostQueue {
  count: number;
  last: Promise<unknown>;
}

/**
 * A fair queue: runs one task at a time, round-robin across hosts, so that no host delays another by more than one
 * task.
 */
export class FairQueue {
  readonly #hostQueues = new Map<string, HostQueue>();
  #last: Promise<unknown> = Promise.resolve();

  /** Whether the queue can accept another task from this host. Check before calling `take`. */
  hasCapacity(host: string): boolean {
    const lane = this.#hostQueues.get(host);
    return lane === undefined ? this.#hostQueues.size < WAITING_MAX.hosts : lane.count < WAITING_MAX.ofHost;
  }

  /** Queues `work` and resolves to its result. `work` must not reject. */
  async run<Value>(host: string, work: () => Promise<Value>): Promise<Value> {
    const lane = this.#hostQueues.get(host) ?? { count: 0, last: Promise.resolve() };
    this.#hostQueues.set(host, lane);
    lane.count += 1;
    const done = lane.last.then(() => (this.#last = this.#last.then(work)) as Promise<Value>);
    lane.last = done;
    const value = await done;
    lane.count -= 1;
    if (lane.count === 0) this.#hostQueues.delete(host);
    return value;
  }
}
