import {
  createTopicsRpc,
  describeMigrationRpc,
  finalizeMigrationRpc,
  rollbackMigrationRpc,
  type Rpc,
} from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import { invariant, type Result } from '@milena/model';
import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import { callTo } from '@milena/zookeeper';
import { forcedRelease, type MigrationStatus } from '@milena/zookeeper-controller';
import { readMigrationZnodes } from '@milena/zookeeper-controller-server';
import type { BrokerNode } from '../../nodes/broker-node';
import type { BrokerMode, MigratingCluster } from '../../nodes/migration/migrating-cluster';
import type { World } from '../../world';
import { callController } from '../call-controller';
import type { ZookeeperOperator } from '../zookeeper-mode/zookeeper-operator';

const POLL_MS = 100;
/** The operator kills a broker whose controlled shutdown takes longer. */
const SHUTDOWN_MS = 3_000;
/** How long a quorum runs after it was rolled back by force. */
const ABANDONED_MS = 3_000;
const REQUEST = { principal: 'User:simulation', validateOnly: false, timeoutMs: 1_500 };

/** Options of `MigrationOperator`. */
export interface MigrationOperatorOptions {
  readonly world: World;
  readonly cluster: MigratingCluster;
  readonly shell: ZookeeperOperator;
}

/** The steps of docs/migrate/zookeeper-to-kraft.md. Each method retries its requests until the step is done. */
export class MigrationOperator {
  /** The last response to a migration request, to explain a step that does not finish. */
  lastResponse = 'none';
  readonly #random: SeededRandom;
  #channel: ActiveControllerChannel | undefined;

  constructor(private readonly options: MigrationOperatorOptions) {
    this.#random = options.world.random.fork('migration operator');
  }

  async provision(): Promise<void> {
    this.#channel = await this.options.cluster.provision();
  }

  /** Restarts up to `count` of the brokers that have another mode, one at a time, beginning with a random one. */
  async roll(mode: BrokerMode, count = Infinity): Promise<void> {
    const { cluster } = this.options;
    for (const broker of this.#shuffled(cluster.brokers.filter((each) => this.#modeOf(each) !== mode)).slice(
      0,
      count,
    )) {
      await this.#restart(broker, mode);
    }
  }

  /** Waits until DescribeMigration returns the phase. */
  awaitPhase(phase: MigrationStatus['phase']): Promise<void> {
    return this.#until(async () => (await this.#call(describeMigrationRpc, {}))?.phase === phase);
  }

  /** Waits until the quorum has claimed ZooKeeper, and at most until the load can have begun. */
  async awaitClaim(): Promise<void> {
    const { watch } = this.options.cluster;
    if (!watch.isClaimed) await new Promise<void>((resolve) => watch.onTransition(resolve));
    await this.#pause(this.#random.below(20));
  }

  async rollBack(): Promise<void> {
    const { world, cluster } = this.options;
    await this.#until(async () => (await this.#call(rollbackMigrationRpc, REQUEST)) !== undefined);
    if (cluster.watch.isClaimed) world.report('M4 a rollback ends the migration', 'ZooKeeper still has /migration');
    const wasLoaded = cluster.quorum?.checkers.truth.image.zkMigration.wasLoaded === true;
    world.mark(
      wasLoaded ? 'a migration was rolled back after the load' : 'a migration was rolled back before the load',
    );
  }

  /**
   * Loses the quorum at a moment when ZooKeeper has every change, and releases ZooKeeper as `milena migrate rollback
   * --force` does. Then the quorum comes back, and must leave ZooKeeper alone (K1, M4) and acknowledge no change (R11).
   */
  async rollBackByForce(): Promise<void> {
    const { world, cluster, shell } = this.options;
    await this.#until(() => cluster.watch.isZookeeperCurrent);
    let restore = (): void => undefined;
    const restored = new Promise<void>((resolve) => (restore = resolve));
    for (const machine of cluster.quorum?.machines ?? []) void machine.repair(() => restored);
    cluster.watch.abandonAttempt();
    await this.#until(async () => {
      const session = await shell.connected();
      const znodes = await readMigrationZnodes(session);
      const release = znodes && forcedRelease(znodes);
      const multi = release?.ok === true ? release.value.multi : undefined;
      return multi === undefined ? !cluster.watch.isClaimed : (await session.request(callTo.transaction(multi))).ok;
    });
    await this.awaitElectedBroker();
    restore();
    await Promise.all([this.#pause(ABANDONED_MS), this.#createTopicInAbandonedQuorum()]);
    if (cluster.watch.isClaimed) world.report('M4 a rollback ends the migration', 'the quorum claimed ZooKeeper again');
    world.mark('a migration was rolled back by force');
  }

  /** Waits until a broker is the controller, all brokers agree with ZooKeeper, and every partition is in sync. */
  awaitElectedBroker(): Promise<void> {
    return this.#until(() => {
      const wrong = this.options.cluster.zookeeper.disagreement();
      this.lastResponse = wrong ?? 'none';
      return wrong === undefined;
    });
  }

  finalize(): Promise<void> {
    return this.#until(async () => (await this.#call(finalizeMigrationRpc, REQUEST)) !== undefined);
  }

  /** Restarts the controllers without the migration flag, which is how Apache Kafka finalizes. */
  async removeFlag(): Promise<void> {
    const { cluster } = this.options;
    for (const machine of this.#shuffled(cluster.quorum?.machines ?? [])) {
      cluster.withoutFlag.add(machine.host);
      machine.crash('keep');
      machine.start();
      await this.#pause(this.#random.below(1_000));
    }
    await this.awaitPhase('FINALIZED');
  }

  async #restart(broker: BrokerNode, mode: BrokerMode): Promise<void> {
    const { world, cluster } = this.options;
    if (this.#modeOf(broker) === 'kraft') world.mark('a broker returned to ZooKeeper mode');
    if (this.#random.chance(0.8)) await Promise.race([broker.stop(), this.#pause(SHUTDOWN_MS)]);
    broker.machine.crash('keep');
    cluster.modes.set(broker.nodeId, mode);
    broker.machine.start();
    await this.#until(() => broker.isHealthy);
    await this.#pause(this.#random.below(500));
  }

  /** Acts as a gateway that still knows the controllers, and retries a request until one of them is active. */
  async #createTopicInAbandonedQuorum(): Promise<void> {
    invariant(this.#channel !== undefined, 'the quorum must be provisioned first', {});
    const topics = [{ name: 'after-rollback', partitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
    const outcome = await callController(this.#channel, createTopicsRpc, { ...REQUEST, topics });
    if (!outcome.hasResponse || outcome.response.topics[0]?.result.ok !== true) return;
    this.options.world.report('R11 acknowledged write present', 'a quorum created a topic after a forced rollback');
  }

  #modeOf({ nodeId }: BrokerNode): BrokerMode {
    return this.options.cluster.modes.get(nodeId) ?? 'zookeeper';
  }

  /** Resolves to the status that the request returns; to undefined if it fails. */
  async #call<Request>(
    rpc: Rpc<Request, Result<MigrationStatus>>,
    request: Request,
  ): Promise<MigrationStatus | undefined> {
    invariant(this.#channel !== undefined, 'the quorum must be provisioned first', {});
    const outcome = await callController(this.#channel, rpc, request);
    this.lastResponse = JSON.stringify(outcome);
    return outcome.hasResponse && outcome.response.ok ? outcome.response.value : undefined;
  }

  #shuffled<Item>(items: readonly Item[]): readonly Item[] {
    const first = this.#random.below(Math.max(1, items.length));
    return [...items.slice(first), ...items.slice(0, first)];
  }

  async #until(isDone: () => boolean | Promise<boolean>): Promise<void> {
    while (!(await isDone())) await this.#pause(POLL_MS);
  }

  #pause(ms: number): Promise<void> {
    return sleep(this.options.world.time.timers, ms);
  }
}
