import { Waiters, type Meter, type Timers } from '@milena/platform';
import type { ZookeeperCall, ZookeeperResult } from '@milena/zookeeper';
import { openZookeeperSession, type ZookeeperSessionOptions, type ZookeeperSession } from '@milena/zookeeper-driver';
import { ZookeeperMetrics } from './zookeeper-metrics';

export type NodeSessionOptions = Omit<ZookeeperSessionOptions, 'platform' | 'onWatchEvent' | 'onEnded'> & {
  readonly platform: ZookeeperSessionOptions['platform'] & { readonly meter: Meter };
};

/** One ZooKeeper session of a broker, with metrics and a way to wait for watch events. */
export class NodeSession {
  readonly #session: ZookeeperSession;
  readonly #timers: Timers;
  readonly #metrics: ZookeeperMetrics;
  readonly #waiting = new Waiters<string>();
  #isOver = false;

  constructor(options: NodeSessionOptions) {
    const { timers, meter, clock } = options.platform;
    this.#timers = timers;
    this.#metrics = new ZookeeperMetrics(meter, clock);
    this.#session = openZookeeperSession({
      ...options,
      onWatchEvent: (event) => this.#waiting.wake((path) => path === event.path),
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
  changed(path: string, withinMs: number): Promise<unknown> {
    if (this.#isOver) return Promise.resolve();
    return this.#waiting.wait(this.#timers, withinMs, path);
  }

  /** Closes the session, which deletes its ephemeral znodes. */
  async close(): Promise<void> {
    this.#end();
    await this.#session.close();
  }

  #end(): void {
    this.#isOver = true;
    this.#waiting.wake();
  }
}
