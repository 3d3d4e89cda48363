import { unreachable } from '@milena/model';
import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import { callTo, loggedSessionId, partitionStateBody, readPartitionStateBody } from '@milena/zookeeper';
import { CONTROLLER_PATH } from '@milena/zookeeper-controller';
import type { NodeSession } from '@milena/zookeeper-controller-server';
import type { OneWriter } from '../../checkers/zookeeper-mode/one-writer';
import type { ChoiceStream } from '../../choices/choice-stream';
import type { World } from '../../world';

/** A manual change that an operator makes in a ZooKeeper shell. */
type OperatorAction =
  /** Deletes /controller, so that a new controller is elected and reloads all state. */
  | { readonly do: 'depose the controller' }
  /** Rewrites the state znodes of all partitions, and forces a controller election after `afterMs`. */
  | { readonly do: 'edit the states'; readonly afterMs: number };

/** Options of `ZookeeperOperator`. */
export interface ZookeeperOperatorOptions {
  readonly world: World;
  readonly meanPauseMs: number;
  readonly writer: OneWriter;
  openSession(): NodeSession;
  /** Returns the paths of the partition state znodes, relative to the chroot. */
  states(): readonly string[];
}

const EDIT_MS_MAX = 3_000;
const RETRY_MS = 100;

/** A simulated operator who edits Kafka's znodes directly and forces controller elections to reload them. */
export class ZookeeperOperator {
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<OperatorAction>;
  #session: NodeSession | undefined;

  constructor(private readonly options: ZookeeperOperatorOptions) {
    this.#random = options.world.random.fork('zookeeper operator');
    this.#stream = options.world.choices.stream('zookeeper operator');
  }

  /** Runs until stopped, completing the action in progress. */
  async run(): Promise<void> {
    for (;;) {
      const action = await this.#stream.next(
        () => 2 * this.#random.fraction() * this.options.meanPauseMs,
        () => this.#draw(),
      );
      if (action === undefined) return;
      await this.#perform(action);
    }
  }

  stop(): void {
    this.#stream.end();
  }

  /** Deletes /controller, retrying until that succeeds. */
  async depose(): Promise<void> {
    for (;;) {
      const deleted = await (await this.connected()).request(callTo.delete(CONTROLLER_PATH));
      if (deleted.ok || deleted.error === 'NoNode') return;
      await this.#pause(RETRY_MS);
    }
  }

  #draw(): OperatorAction {
    if (this.#random.chance(0.6)) return { do: 'depose the controller' };
    return { do: 'edit the states', afterMs: this.#random.below(EDIT_MS_MAX) };
  }

  async #perform(action: OperatorAction): Promise<void> {
    switch (action.do) {
      case 'depose the controller':
        return this.depose();
      case 'edit the states':
        await Promise.all(this.options.states().map((path) => this.#edit(path)));
        await this.#pause(action.afterMs);
        return this.depose();
      default:
        return unreachable(action);
    }
  }

  /** Raises the leader epoch in a partition state znode, keeping the leader. */
  async #edit(path: string): Promise<void> {
    const session = await this.connected();
    const found = await session.request(callTo.getData(path));
    if (!found.ok) return;
    const { leaderEpoch, ...state } = readPartitionStateBody(found.value.data);
    const data = partitionStateBody({ ...state, leaderEpoch: leaderEpoch + 2 }, this.options.writer.epoch);
    const written = await session.request(callTo.setData(path, data, found.value.stat.version));
    if (!written.ok) this.options.world.logger.debug('failed to edit partition state', { path, reason: written.error });
  }

  /** Resolves to a session that has just received a response. */
  async connected(): Promise<NodeSession> {
    for (;;) {
      if (this.#session?.isOver !== false) this.#session = this.options.openSession();
      const session = this.#session;
      const found = await session.request(callTo.exists(CONTROLLER_PATH));
      const id = loggedSessionId(session.id);
      if (id !== undefined) this.options.writer.permit(id);
      if (found.ok) return session;
      await this.#pause(RETRY_MS);
    }
  }

  #pause(ms: number): Promise<void> {
    return sleep(this.options.world.time.timers, ms);
  }
}
