import type { Endpoint } from '@milena/model';
import type { ZnodeCheckers } from '../../checkers/znodes/znode-checkers';
import { pickOne } from '../../faults/pick-one';
import type { World } from '../../world';
import { ZookeeperClient } from './zookeeper-client';

const TIMEOUT_MS = [1_500, 2_000, 3_000] as const;
const TIMEOUT_MS_MAX = 3_000;
/** Time limit after healing for every client to get its responses. */
const RESPONSE_TIMEOUT_MS = 2_000;
/**
 * Time limit for a session's end to be committed. Shims renew a session for a third of its timeout after the last
 * packet.
 */
const ENDED_MS = (4 / 3) * TIMEOUT_MS_MAX + 1_000;

/** Options of `ZookeeperClients`. */
export interface ZookeeperClientsOptions {
  readonly world: World;
  readonly shims: readonly Endpoint[];
  readonly checkers: ZnodeCheckers;
}

/** All ZooKeeper clients of a run, with their final checks. */
export class ZookeeperClients {
  readonly #clients: readonly ZookeeperClient[];

  constructor(private readonly options: ZookeeperClientsOptions) {
    const { world, shims: all } = options;
    const random = world.random.fork('zookeeper clients');
    const meanPauseMs = [10, 40, 150][random.below(3)] ?? 40;
    const count = world.choices.setting('clients', 2 + random.below(4), [1, 2, 3]);
    this.#clients = Array.from({ length: count }, (_, index) => {
      const timeoutMs = TIMEOUT_MS[random.below(TIMEOUT_MS.length)] ?? TIMEOUT_MS_MAX;
      // Some clients know only one shim, and cannot fail over when it is unavailable.
      const shims = random.chance(0.3) ? [pickOne(random, all)] : all;
      return new ZookeeperClient({ ...options, shims, name: `client-${index}`, timeoutMs, meanPauseMs });
    });
  }

  get acknowledged(): number {
    return this.#clients.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
  }

  start(): void {
    for (const client of this.#clients) void client.run();
  }

  /** Stops sending requests. The sessions stay open. */
  stop(): void {
    for (const client of this.#clients) client.stop();
  }

  /**
   * Checks after healing that every client gets responses, and that all sessions end once the clients have vanished.
   */
  async conclude(run: (forMs: number) => Promise<void>): Promise<void> {
    const { world, checkers } = this.options;
    let responded = 0;
    for (const client of this.#clients) void client.conclude().then((isDone) => (responded += isDone ? 1 : 0));
    await run(RESPONSE_TIMEOUT_MS);
    if (responded < this.#clients.length) {
      const text = `${responded} of ${this.#clients.length} ZooKeeper clients got responses within ${RESPONSE_TIMEOUT_MS} ms`;
      world.report('L1 progress after healing', text);
    }
    for (const client of this.#clients) client.vanish();
    await run(ENDED_MS);
    for (const [id, ephemerals] of checkers.history.sessions) {
      const text = `session ${id} outlived its client; ephemeral znodes: ${[...ephemerals].join(', ') || 'none'}`;
      world.report('Z4 sessions', text);
    }
  }
}
