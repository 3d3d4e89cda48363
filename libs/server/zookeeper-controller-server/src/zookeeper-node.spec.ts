import {
  alterClientQuotasRpc,
  createPartitionsRpc,
  createTopicsRpc,
  deleteTopicsRpc,
  describeQuorumRpc,
  renewZookeeperSessionsRpc,
} from '@milena/cluster-protocol';
import { imageRecords } from '@milena/metadata';
import type { CallOrigin } from '@milena/platform';
import { callTo } from '@milena/zookeeper';
import { SESSION_MS, ZookeeperModeFixture } from './testing/zookeeper-mode-fixture';

const ALL: readonly number[] = [1, 2, 3];

interface CreateOptions extends CallOrigin {
  readonly to?: number;
  readonly replicas?: number;
}

/** A cluster of three brokers, with client and operator actions. */
class Cluster {
  private constructor(readonly fixture: ZookeeperModeFixture) {}

  static async started(): Promise<Cluster> {
    return new Cluster(await ZookeeperModeFixture.started(...ALL));
  }

  /** Creates a topic through a broker, by default the controller. Resolves when that broker has the topic. */
  async create(name: string, { to = this.fixture.controller()?.id ?? 0, replicas = 3, ...origin }: CreateOptions = {}) {
    const topic = { name, partitions: 3, replicationFactor: replicas, assignments: [], configs: [] };
    const request = { principal: 'User:alice', topics: [topic], validateOnly: false, timeoutMs: 5_000 };
    const response = await this.fixture.call(to, createTopicsRpc, request, origin);
    if (typeof response === 'string') return response;
    await this.fixture.until(`${name} is known`, () => this.leaders(to, name).length > 0);
    return response.topics[0]?.result.ok;
  }

  /** Returns the leaders of a topic's partitions in a broker's metadata. */
  leaders(id: number, topic: string): readonly number[] {
    const partitions = this.fixture.broker(id).server.context.image().topicByName(topic)?.partitions() ?? [];
    return [...partitions].map(({ leader }) => leader);
  }

  async topicsInZookeeper(): Promise<readonly string[]> {
    const { fixture } = this;
    const topics = await fixture.time.resolve(fixture.operator().request(callTo.getChildren('/brokers/topics')));
    return topics.ok ? topics.value.names : [topics.error];
  }

  /** Returns a broker's metadata as text. */
  known(id: number): string {
    const records = [...imageRecords(this.fixture.broker(id).server.context.image())];
    return JSON.stringify(records.filter(({ type }) => type !== 'ProducerIdsRecord'));
  }

  /** Resolves when all brokers have identical metadata. */
  async agreed(withinMs = 30_000): Promise<void> {
    const { time } = this.fixture;
    const deadlineMs = time.nowMs() + withinMs;
    while (new Set(ALL.map((id) => this.known(id))).size > 1) {
      if (time.nowMs() > deadlineMs) throw new Error(`the brokers do not agree within ${withinMs} ms`);
      await time.advance(100);
    }
  }

  /** Produces to the leader of the first partition. */
  async produce(topic: string, value: string, via = 1): Promise<unknown> {
    return (await this.fixture.produce(this.leaders(via, topic)[0] ?? 0, topic, value)).error;
  }
}

describe('brokers in ZooKeeper mode', () => {
  it('push a quota to every broker, and delete its change notification after a while', async () => {
    const cluster = await Cluster.started();
    const { fixture } = cluster;
    const notifications = async () => {
      const children = await fixture.time.resolve(fixture.operator().request(callTo.getChildren('/config/changes')));
      return children.ok ? children.value.names : children.error;
    };
    const entries = [{ entity: { user: 'alice' }, alterations: [{ key: 'producer_byte_rate', value: 1024 }] }];
    const request = { principal: 'User:admin', entries, validateOnly: false, timeoutMs: 5_000 };
    await fixture.call(fixture.controller()?.id ?? 0, alterClientQuotasRpc, request);
    await fixture.until('all brokers have the quota', () => ALL.every((id) => cluster.known(id).includes('alice')));
    await fixture.time.advance(60_000);
    expect(await notifications()).toEqual(['config_change_0000000000']);
    await fixture.time.advance(61_000);
    expect(await notifications()).toEqual([]);
  });

  it('elect one controller, which creates, extends and deletes topics', async () => {
    const cluster = await Cluster.started();
    const { fixture } = cluster;
    expect(await cluster.create('events')).toBe(true);
    await cluster.agreed();
    expect(await cluster.produce('events', 'a')).toBe('NONE');
    const { id } = fixture.controller()!;
    const requested = { principal: 'User:alice', timeoutMs: 5_000 };
    const more = { ...requested, topics: [{ name: 'events', count: 5, assignments: undefined }], validateOnly: false };
    await fixture.call(id, createPartitionsRpc, more);
    await fixture.until('five partitions', () => ALL.every((each) => cluster.leaders(each, 'events').length === 5));
    await fixture.call(id, deleteTopicsRpc, { ...requested, topics: [{ name: 'events' }] });
    await fixture.until('no topic', () => ALL.every((each) => cluster.leaders(each, 'events').length === 0));
    expect(await cluster.topicsInZookeeper()).toEqual([]);
  });

  it('reject quorum requests', async () => {
    const { fixture } = await Cluster.started();
    const requested = { type: 'describeQuorum' } as const;
    expect(await fixture.call(1, describeQuorumRpc, requested)).toBe('UNSUPPORTED_VERSION');
  });

  it('apply a change within the trace of the request that caused it', async () => {
    const cluster = await Cluster.started();
    const { fixture } = cluster;
    const traceparent = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;
    await cluster.create('events', { trace: { traceparent } });
    await cluster.agreed();
    const spans = fixture.tracer.spans.filter(({ traceId }) => traceId === 'a'.repeat(32));
    for (const id of ALL) {
      const toBroker = spans.filter(({ attributes }) => attributes['milena.peer.node.id'] === id);
      expect(toBroker.map(({ name }) => name)).toContain('LeaderAndIsr');
      expect(spans.some(({ node, name }) => node === `broker ${id}` && name.includes('apply'))).toBe(true);
    }
  });

  it('elect exactly one successor when the controller dies, and lose nothing', async () => {
    const cluster = await Cluster.started();
    const { fixture } = cluster;
    await cluster.create('events');
    await cluster.agreed();
    expect(await cluster.produce('events', 'a')).toBe('NONE');
    const { id: former } = fixture.controller()!;
    fixture.kill(former);
    const left = ALL.filter((id) => id !== former);
    await fixture.until('a successor', () => fixture.controller() !== undefined, 2 * SESSION_MS);
    const isLed = (id: number) => cluster.leaders(id, 'events').every((leader) => left.includes(leader));
    await fixture.until('live leaders', () => left.every(isLed));
    expect(await cluster.produce('events', 'b', left[0])).toBe('NONE');
    await fixture.start(former);
    await cluster.agreed();
    expect(fixture.controller()?.id).not.toBe(former);
  });

  it('ignore a deposed controller that still considers itself active', async () => {
    const cluster = await Cluster.started();
    const { fixture } = cluster;
    const deposed = fixture.controller()!;
    const others = ALL.filter((id) => id !== deposed.id);
    // The deposed controller can send requests but receives no responses.
    deposed.zookeeper.trouble(0, 'is silent');
    await fixture.time.resolve(fixture.operator().request(callTo.delete('/controller')));
    await fixture.until(
      'another controller',
      () => fixture.controller(others.map((id) => fixture.broker(id))) !== undefined,
    );
    expect(deposed.node.isController()).toBe(true);
    expect(await cluster.create('stale', { to: deposed.id })).toBe('REQUEST_TIMED_OUT');
    deposed.zookeeper.trouble(0, 'none');
    await fixture.until('one controller', () => fixture.controller() !== undefined);
    expect(await cluster.create('fresh')).toBe(true);
    await cluster.agreed();
    expect(await cluster.topicsInZookeeper()).toEqual(['fresh']);
  });

  it('take over leadership from a dead broker', async () => {
    const cluster = await Cluster.started();
    const { fixture } = cluster;
    await cluster.create('events');
    await cluster.agreed();
    const [dead = 0, ...left] = ALL.filter((id) => id !== fixture.controller()?.id);
    left.push(fixture.controller()?.id ?? 0);
    expect(cluster.leaders(left[0]!, 'events')).toContain(dead);
    fixture.kill(dead);
    await fixture.until('live leaders', () => left.every((id) => !cluster.leaders(id, 'events').includes(dead)));
    await fixture.until('it is forgotten', () => !cluster.known(left[0]!).includes(`host${dead}`), 2 * SESSION_MS);
    await fixture.start(dead);
    await fixture.until('it is in sync', () => {
      const partitions = fixture.broker(left[0]!).server.context.image().topicByName('events')!.partitions();
      return [...partitions].every(({ isr }) => isr.includes(dead));
    });
  });

  it('converge on the same metadata even if one was slow or unreachable', async () => {
    const cluster = await Cluster.started();
    const { fixture } = cluster;
    const { id: controller } = fixture.controller()!;
    const [deaf = 0, hearing = 0] = ALL.filter((id) => id !== controller);
    fixture.network.block(`host${controller}`, `host${deaf}`);
    for (let topic = 0; topic < 120; topic++) await cluster.create(`t${topic}`, { replicas: 1 });
    await fixture.until('the other one hears', () => cluster.leaders(hearing, 't119').length > 0);
    expect(cluster.leaders(deaf, 't119')).toEqual([]);
    fixture.network.healAll();
    await cluster.agreed();
    expect(cluster.leaders(deaf, 't119')).toHaveLength(3);
  });

  it('recover after all their sessions expire at once', async () => {
    const cluster = await Cluster.started();
    const { fixture } = cluster;
    await cluster.create('events');
    await cluster.agreed();
    const epochs = () => ALL.map((id) => fixture.broker(id).server.context.image().broker(id)?.epoch);
    const before = epochs();
    for (const id of ALL) fixture.broker(id).zookeeper.trouble(0, 'refuses');
    await fixture.time.advance(3 * SESSION_MS);
    for (const id of ALL) fixture.broker(id).zookeeper.trouble(0, 'none');
    await fixture.until(
      'new lives',
      () => ALL.every((id) => fixture.broker(id).server.ready) && fixture.controller() !== undefined,
    );
    await cluster.agreed();
    expect(epochs().some((epoch, index) => epoch === before[index])).toBe(false);
    expect(await cluster.produce('events', 'a')).toBe('NONE');
  });

  it('keep their controller when a broker is killed and restarts before its session expires', async () => {
    const cluster = await Cluster.started();
    const { fixture } = cluster;
    const ruling = fixture.controller()!;
    const killed = ALL.find((id) => id !== ruling.id) ?? 0;
    fixture.kill(killed);
    await fixture.launch(killed);
    expect(await cluster.create('meanwhile')).toBe(true);
    await cluster.agreed();
    expect(fixture.controller()).toBe(ruling);
    expect(ruling.logger.lines.map(({ message }) => message)).not.toContain('controller leadership ended');
  });

  it('wait for their previous session to expire, even if ZooKeeper extends it', async () => {
    const { fixture } = await Cluster.started();
    fixture.kill(1);
    const back = await fixture.launch(1);
    // Simulates ZooKeeper leader elections, each of which gives every session a full timeout.
    for (let passedMs = 0; passedMs < 3 * SESSION_MS; passedMs += 1_000) {
      const sessions = [...fixture.shim.cluster.znodes.sessions()];
      const renewed = sessions.map(({ id, attachment }) => ({ sessionId: id, attachment }));
      const request = renewZookeeperSessionsRpc.encodeRequest(renewed);
      void fixture.shim.cluster.unary(renewZookeeperSessionsRpc.method, request, 0);
      await fixture.time.advance(1_000);
    }
    expect(back.server.ready).toBe(false);
    await fixture.time.resolve(back.started, 2 * SESSION_MS);
    expect(fixture.fatal).toEqual([]);
  });

  it('reject a duplicate broker id and name its holder', async () => {
    const { fixture } = await Cluster.started();
    const double = await fixture.launch(1, 'elsewhere');
    await expect(fixture.time.resolve(double.started, 60_000)).rejects.toThrow(
      'broker id 1 is held by a live broker at host1:9092, host1:9094',
    );
  });

  it('fail a startup that is waiting for the controller if another broker takes the id', async () => {
    const { fixture } = await Cluster.started();
    const early = await fixture.launch(4);
    for (const id of ALL) fixture.network.block(`host${id}`, 'host4');
    await fixture.time.advance(SESSION_MS);
    early.zookeeper.trouble(0, 'refuses');
    await fixture.time.advance(2 * SESSION_MS);
    await fixture.launch(4, 'elsewhere');
    await fixture.time.resolve(fixture.broker(4).started, 60_000);
    early.zookeeper.trouble(0, 'none');
    await expect(fixture.time.resolve(early.started, 60_000)).rejects.toThrow(
      'broker id 4 is held by a live broker at elsewhere:9092, elsewhere:9094',
    );
  });

  it('register again when their znodes are deleted', async () => {
    const cluster = await Cluster.started();
    const { fixture } = cluster;
    const epoch = (id: number) => fixture.broker(id).server.context.image().broker(id)?.epoch ?? 0;
    const before = ALL.map(epoch);
    for (const id of ALL) await fixture.time.resolve(fixture.operator().request(callTo.delete(`/brokers/ids/${id}`)));
    const isBack = (id: number, index: number) => epoch(id) > before[index]! && fixture.broker(id).server.ready;
    await fixture.until('new lives', () => ALL.every(isBack));
  });
});

it('ignores cordoned.log.dirs in ZooKeeper mode, with a warning', async () => {
  const fixture = await ZookeeperModeFixture.started();
  fixture.keys = { 'cordoned.log.dirs': '/data' };
  await fixture.start(1);
  const { server, logger } = fixture.broker(1);
  expect(server.context.logDirectories.describe().filter(({ isCordoned }) => isCordoned)).toEqual([]);
  expect(logger.lines.map(({ message }) => message)).toContain('cordoned.log.dirs has no effect in ZooKeeper mode');
});
