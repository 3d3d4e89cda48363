import { uuidFromBytes } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import { KafkaClient } from '../clients/kafka-client';
import { pickOne } from '../faults/pick-one';
import type { BrokerNode } from '../nodes/broker-node';
import { CombinedNodes } from '../nodes/combined-nodes';
import type { SeedReport } from '../seed-report';
import { untilDone } from '../until-done';
import { readToEnd } from '../workload/records/partition-reader';
import { PlainProducer } from '../workload/records/plain-producer';
import { createTopics } from '../workload/topics-of-cluster';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

const TOPIC = 'orders';
const PARTITIONS = [0, 1, 2].map((partition) => ({ topic: TOPIC, partition }));
const STALLS_PER_RUN = 3;
/** From `log.dir.stall.timeout.ms` to the end of the failover, which may include the election of a controller. */
const FAILOVER_MS_MAX = 5_000;
/** Longer than any stall, so that no timeout of a producer hides a node that holds its request. */
const PRODUCE_TIMEOUT_MS = 30_000;
const RECOVERY_MS = 15_000;
const FAILS_OVER = 'N1 clients fail over from a stalled disk';

type Run = (forMs: number) => Promise<void>;

/**
 * Runs one seed of the `combined` profile: the only disk of one of three `broker,controller` nodes stalls. Clients must
 * fail over while it does (N1), without an error for a record that stays in the log (N2), and without a loss (F1).
 */
export async function runCombinedSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  // Without writer threads, a stalled disk is a paused process.
  const cluster = new CombinedCluster(createWorld(seed, { ...options, writes: 'queued' }));
  return playWorld(seed, {
    name: 'combined',
    world: cluster.world,
    checkAfterEvent: () => undefined,
    acknowledged: () => cluster.producers.reduce((sum, { acknowledged }) => sum + acknowledged.size, 0),
    play: (run) => cluster.play(run),
  });
}

class CombinedCluster {
  readonly producers: readonly PlainProducer[];
  readonly #random: SeededRandom;
  readonly #nodes: CombinedNodes;

  constructor(readonly world: World) {
    this.#random = world.random.fork('combined profile');
    // As with Kafka's defaults, a stall is detected long before a leader drops a follower.
    const keys = { 'replica.lag.time.max.ms': '30000' };
    this.#nodes = new CombinedNodes(world, uuidFromBytes(this.#random.bytes(16)), keys);
    this.producers = PARTITIONS.map((partition) => {
      const client = this.#client(`producer ${partition.partition}`);
      return new PlainProducer(world, client, partition, PRODUCE_TIMEOUT_MS);
    });
  }

  async play(run: Run): Promise<void> {
    const { world, producers } = this;
    const { brokers, voters } = this.#nodes;
    for (const node of brokers) await world.time.resolve(node.format());
    for (const { machine } of brokers) machine.start();
    const creation = { world, random: this.#random, controllers: voters.map(({ endpoint }) => endpoint) };
    const topic = { name: TOPIC, partitions: PARTITIONS.length, configs: { 'min.insync.replicas': '2' } };
    await this.#await(run, createTopics(creation, [topic]), 'the topic could not be created');
    for (const producer of producers) void producer.run();
    for (let round = 1; round <= STALLS_PER_RUN; round += 1) await this.#playStall(run, round);
    await this.#recover(run);
    for (const producer of producers) producer.stop();
    // A record with acks=1 is acknowledged before consumers can read it.
    await run(1_000);
    await this.#await(run, Promise.all(producers.map((each) => each.conclude())), 'not every partition could be read');
  }

  async #playStall(run: Run, round: number): Promise<void> {
    const { world, producers } = this;
    const random = this.#random;
    await this.#recover(run);
    await run(1_000 + random.below(1_000));
    for (const producer of producers) producer.acks = pickOne(random, [-1, -1, 1] as const);
    const victim = pickOne(random, this.#nodes.brokers);
    const isKilled = world.choices.setting(`kill -9 ends stall ${round}`, random.chance(0.4), [false]);
    if (world.queuedWrites === undefined) return;
    if (this.#partitions(victim).some(({ leader }) => leader === victim.nodeId)) {
      const role = this.#nodes.isLeading(victim) ? 'the active' : 'a standby';
      world.mark(`the disk of a partition leader stalled on ${role} controller`);
    }
    victim.machine.stallDisk(PRODUCE_TIMEOUT_MS);
    await run(world.queuedWrites.stallTimeoutMs + FAILOVER_MS_MAX);
    await this.#checkFailover(run, victim);
    await this.#await(run, this.#checkFailedRecords(), 'not every partition could be read during the stall');
    if (isKilled) victim.machine.crash('keep');
    victim.machine.heal();
    if (isKilled) victim.machine.start();
  }

  /** Checks N1: the stalled node names the other leaders, and every producer has moved on to them. */
  async #checkFailover(run: Run, victim: BrokerNode): Promise<void> {
    const { world, producers } = this;
    const client = new KafkaClient(world, [victim.endpoint], 'metadata reader');
    const counts = producers.map(({ acknowledged }) => acknowledged.size);
    await this.#await(run, client.refresh([TOPIC]), 'Metadata got no response');
    client.disconnect();
    await run(500);
    for (const { partition } of PARTITIONS) {
      const host = client.leader(TOPIC, partition)?.host;
      if (host === undefined || host === victim.host)
        world.violated(FAILS_OVER, `${victim.host} names ${host} as the leader of partition ${partition}`);
      if (producers[partition]?.acknowledged.size === counts[partition])
        world.violated(FAILS_OVER, `the producer of partition ${partition} still waits`);
    }
  }

  /** Checks N2: a retry of the records that have failed so far would duplicate none. */
  async #checkFailedRecords(): Promise<void> {
    const client = this.#client('reader');
    for (const partition of PARTITIONS) {
      const values = await readToEnd(this.world, client, partition);
      const failed = [...values.values()].find((value) => this.producers[partition.partition]?.failed.has(value));
      if (failed === undefined) continue;
      const what = `partition ${partition.partition} has ${failed}, whose request failed`;
      this.world.report('N2 a stall fails no record that stays in the log', what);
    }
    client.disconnect();
  }

  /** Runs until every node is ready and sees all replicas in sync. */
  async #recover(run: Run): Promise<void> {
    const isInSync = (node: BrokerNode): boolean =>
      node.isHealthy && this.#partitions(node).filter(({ isr }) => isr.length === 3).length === PARTITIONS.length;
    const untilMs = this.world.time.nowMs() + RECOVERY_MS;
    while (!this.#nodes.brokers.every(isInSync)) {
      if (this.world.time.nowMs() > untilMs)
        this.world.violated('L1 progress after healing', `not every replica is in sync within ${RECOVERY_MS} ms`);
      await run(50);
    }
  }

  #partitions(node: BrokerNode) {
    return PARTITIONS.flatMap(({ partition }) => node.image()?.topicByName(TOPIC)?.partition(partition) ?? []);
  }

  #client(name: string): KafkaClient {
    const bootstrap = this.#nodes.brokers.map(({ endpoint }) => endpoint);
    return new KafkaClient(this.world, bootstrap, name);
  }

  async #await(run: Run, work: Promise<unknown>, complaint: string): Promise<void> {
    await untilDone(this.world, run, work, { withinMs: RECOVERY_MS, complaint });
  }
}
