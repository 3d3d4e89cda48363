import { createTopicsRpc, deleteTopicsRpc } from '@milena/cluster-protocol';
import { imageRecords, type MetadataRecord } from '@milena/metadata';
import { ZERO_UUID } from '@milena/model';
import { createSeededRandom } from '@milena/platform/testing';
import { callTo } from '@milena/zookeeper';
import { loadCluster } from '@milena/zookeeper-controller';
import { readCluster } from './session/read-cluster';
import { ZookeeperModeFixture } from './testing/zookeeper-mode-fixture';

declare const FUZZ_RUNS: number;

const ALL = [1, 2, 3] as const;
const TOPIC = 'ledger';
const STEPS = 60;

/** Formats topics and partitions as text, without log directories, which ZooKeeper does not store. */
function topicsIn(records: Iterable<MetadataRecord>): readonly string[] {
  const texts: string[] = [];
  for (const record of records) {
    if (record.type === 'TopicRecord') texts.push(JSON.stringify([record.topicId, record.name]));
    if (record.type !== 'PartitionRecord') continue;
    const { topicId, partitionId, leader, isr, leaderEpoch, partitionEpoch, replicas } = record;
    texts.push(JSON.stringify([topicId, partitionId, leader, isr, leaderEpoch, partitionEpoch, replicas]));
  }
  return texts.sort();
}

/** A random fault scenario generated from a seed. */
class FaultScenario {
  readonly #random;
  readonly acknowledged: string[] = [];
  #sent = 0;

  constructor(
    private readonly fixture: ZookeeperModeFixture,
    seed: number,
  ) {
    this.#random = createSeededRandom(seed);
  }

  async step(): Promise<void> {
    const { fixture } = this;
    const [one = 1, other = 2] = [...ALL].sort(() => this.#random.fraction() - 0.5);
    switch (this.#random.below(9)) {
      case 0:
        if (fixture.isAlive(one)) fixture.kill(one);
        break;
      case 1:
        if (!fixture.isAlive(one)) await fixture.launch(one);
        break;
      case 2:
        if (fixture.isAlive(one)) fixture.broker(one).zookeeper.trouble(0, 'refuses');
        break;
      case 3:
        if (fixture.isAlive(one)) fixture.broker(one).zookeeper.trouble(0, 'is silent');
        break;
      case 4:
        this.#reconnect(one);
        break;
      case 5:
        fixture.network.block(`host${one}`, `host${other}`);
        break;
      case 6:
        fixture.network.healAll();
        break;
      case 7:
        await fixture.time.resolve(fixture.operator().request(callTo.delete('/controller')));
        break;
      default:
        await this.#changeTopics(one);
    }
    this.#produce();
    await fixture.time.advance(this.#random.below(3_000));
  }

  async heal(): Promise<void> {
    const { fixture } = this;
    fixture.network.healAll();
    for (const id of ALL) {
      if (fixture.isAlive(id)) this.#reconnect(id);
      else await fixture.launch(id);
    }
  }

  /** Reconnects the broker, because a dropped response is never resent on the same connection. */
  #reconnect(id: number): void {
    if (!this.fixture.isAlive(id)) return;
    const { zookeeper } = this.fixture.broker(id);
    zookeeper.breakOff();
    zookeeper.trouble(0, 'none');
  }

  async #changeTopics(id: number): Promise<void> {
    if (!this.fixture.isAlive(id)) return;
    const name = `t${this.#random.below(3)}`;
    const requested = { principal: 'User:alice', timeoutMs: 1_000 };
    const topic = { name, partitions: 2, replicationFactor: 2, assignments: [], configs: [] };
    if (this.#random.chance(0.5)) await this.fixture.call(id, deleteTopicsRpc, { ...requested, topics: [{ name }] });
    else await this.fixture.call(id, createTopicsRpc, { ...requested, topics: [topic], validateOnly: false });
  }

  /** Produces to every broker, so that any broker that considers itself the leader may accept the record. */
  #produce(): void {
    for (const id of ALL.filter((each) => this.fixture.isAlive(each))) {
      const value = `${this.#sent++}`;
      void this.fixture.append(id, TOPIC, value).then(({ error }) => {
        if (error === 'NONE') this.acknowledged.push(value);
      });
    }
  }
}

describe('brokers in ZooKeeper mode', () => {
  const seeds = Array.from({ length: Math.ceil(FUZZ_RUNS / 1_250) }, (_, index) => index + 1);
  // The last two seeds found partitions led by a previous broker incarnation, which had no followers.
  it.each([...seeds, 164, 263])('converge and lose no records after random faults, seed %i', async (seed) => {
    const fixture = await ZookeeperModeFixture.started(...ALL);
    const topic = { name: TOPIC, partitions: 1, replicationFactor: 3, assignments: [], configs: [] };
    const created = { principal: 'User:alice', topics: [topic], validateOnly: false, timeoutMs: 5_000 };
    await fixture.call(fixture.controller()?.id ?? 0, createTopicsRpc, created);
    const scenario = new FaultScenario(fixture, seed);
    for (let step = 0; step < STEPS; step++) await scenario.step();
    await scenario.heal();
    const imageOf = (id: number) => fixture.broker(id).server.context.image();
    const isComplete = () =>
      fixture.controller() !== undefined &&
      ALL.every(
        (id) => fixture.broker(id).server.ready && imageOf(id).topicByName(TOPIC)?.partition(0)?.isr.length === 3,
      );
    await fixture.until('everything to be whole', isComplete, 120_000);
    await fixture.time.advance(5_000);
    const found = await fixture.time.resolve(readCluster(fixture.operator()));
    const inZookeeper = topicsIn(loadCluster(found!, () => ZERO_UUID).records);
    for (const id of ALL) expect(topicsIn(imageRecords(imageOf(id)))).toEqual(inZookeeper);
    expect(fixture.fatal).toEqual([]);
    const leader = imageOf(1).topicByName(TOPIC)?.partition(0)?.leader ?? 0;
    const values = new Set(await fixture.read(leader, TOPIC));
    expect(scenario.acknowledged.length).toBeGreaterThan(0);
    expect(scenario.acknowledged.filter((value) => !values.has(value))).toEqual([]);
  });
});
