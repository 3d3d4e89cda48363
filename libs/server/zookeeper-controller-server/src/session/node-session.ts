import type { Meter, Timers } from '@milena/platform';
import type { ZookeeperCall, ZookeeperResult } from '@milena/zookeeper';
import { openZookeeperSession, type ZookeeperSessionOptions, type ZookeeperSession } from '@milena/zookeeper-driver';
import { ZookeeperMetrics } from './zookeeper-metrics';

interface Waiting {
  readonly path: string;
  readonly done: () => void;
}

export type NodeSessionOptions = Omit<ZookeeperSessionOptions, 'platform' | 'onWatchEvent' | 'onEnded'> & {
  readonly platform: ZookeeperSessionOptions['platform'] & { readonly meter: Meter };
};

/** One ZooKeeper session of a broker, with metrics and a way to wait for watch events. */
export class NodeSession {
  readonly #session: ZookeeperSession;
  readonly #timers: Timers;
  readonly #metrics: ZookeeperMetrics;
  readonly #waiting = new Set<Waiting>();
  #isOver = false;

  constructor(options: NodeSessionOptions) {
    const { timers, meter, clock } = options.platform;
    this.#timers = timers;
    this.#metrics = new ZookeeperMetrics(meter, clock);
    this.#session = openZookeeperSession({
      ...options,
      onWatchEvent: (event) => this.#notifyWaiters(({ path }) => path === event.path),
      onEnded: () => this.#end(),
    });
  }

  get id(): bigint {
    return this.#session.id;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  request<Response>(call: ZookeeperCall<Response>): Promise<ZookeeperResult<Response>> {
    return this.#metrics.observe(call, () => this.#session.request(call));
  }

  /**
   * Resolves when a watch on the znode fires, when the session ends, or after `withinMs`, so that a missed event only
   * delays the caller. Call it before the read that sets the watch.
   */
  changed(path: string, withinMs: number): Promise<void> {
    if (this.#isOver) return Promise.resolve();
    return new Promise((resolve) => {
      const done = (): void => {
        timer.cancel();
        this.#waiting.delete(waiting);
        resolve();
      };
      const timer = this.#timers.after(withinMs, done);
      const waiting: Waiting = { path, done };
      this.#waiting.add(waiting);
    });
  }

  /** Closes the session, which deletes its ephemeral znodes. */
  async close(): Promise<void> {
    this.#end();
    await this.#session.close();
  }

  #end(): void {
    this.#isOver = true;
    this.#notifyWaiters(() => true);
  }

  #notifyWaiters(isMeant: (waiting: Waiting) => boolean): void {
    for (const waiting of [...this.#waiting]) if (isMeant(waiting)) waiting.done();
  }
}
