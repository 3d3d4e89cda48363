import { alterClientQuotasRpc, createTopicsRpc } from '@milena/cluster-protocol';
import { callTo, readControllerEpochBody } from '@milena/zookeeper';
import { ZookeeperModeFixture } from './testing/zookeeper-mode-fixture';

const REQUEST = { principal: 'User:alice', validateOnly: false, timeoutMs: 9_000 };

async function createTopic(fixture: ZookeeperModeFixture, name: string): Promise<unknown> {
  const topic = { name, partitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  const response = await fixture.call(1, createTopicsRpc, { ...REQUEST, topics: [topic] });
  return typeof response === 'string' ? response : response.topics[0]?.result.ok;
}

async function controllerEpoch(fixture: ZookeeperModeFixture): Promise<number | undefined> {
  const epoch = await fixture.time.resolve(fixture.operator().request(callTo.getData('/controller_epoch')));
  return epoch.ok ? readControllerEpochBody(epoch.value.data) : undefined;
}

async function children(fixture: ZookeeperModeFixture, path: string): Promise<readonly string[]> {
  const found = await fixture.time.resolve(fixture.operator().request(callTo.getChildren(path)));
  return found.ok ? [...found.value.names].sort() : [found.error];
}

describe.each([
  [['request']],
  [['response']],
  [['response', 'response']],
  [['request', 'response', 'request']],
] as const)('a controller whose connection to ZooKeeper loses %j of a write', (losses) => {
  it('stays the controller, and completes this write and the next', async () => {
    const fixture = await ZookeeperModeFixture.started(1);
    fixture.broker(1).zookeeper.loseMultis(losses);
    expect([await createTopic(fixture, 'first'), await createTopic(fixture, 'second')]).toEqual([true, true]);
    expect(await children(fixture, '/brokers/topics')).toEqual(['first', 'second']);
    expect(await controllerEpoch(fixture)).toBe(1);
  });

  it('applies the write once', async () => {
    const fixture = await ZookeeperModeFixture.started(1);
    const setQuota = (value: number) => {
      const alterations = [{ key: 'producer_byte_rate', value }];
      return fixture.call(1, alterClientQuotasRpc, { ...REQUEST, entries: [{ entity: { user: 'bob' }, alterations }] });
    };
    await setQuota(1);
    fixture.broker(1).zookeeper.loseMultis(losses);
    await setQuota(2);
    expect(await children(fixture, '/config/changes')).toHaveLength(2);
    expect(await controllerEpoch(fixture)).toBe(1);
  });
});

it.each(['request', 'response'] as const)('a broker that loses the %s of its claim needs one epoch', async (loss) => {
  const fixture = await ZookeeperModeFixture.started();
  const broker = await fixture.launch(1);
  broker.zookeeper.loseMultis([loss]);
  await fixture.time.resolve(broker.started, 60_000);
  expect(await controllerEpoch(fixture)).toBe(1);
});

it('a controller gives up a write that always breaks the connection, as one above jute.maxbuffer does', async () => {
  const fixture = await ZookeeperModeFixture.started(1);
  fixture.broker(1).zookeeper.loseMultis(Array.from({ length: 10 }, () => 'request'));
  expect(await createTopic(fixture, 'first')).not.toBe(true);
  await fixture.time.advance(10_000);
  expect(await createTopic(fixture, 'second')).toBe(true);
  expect(await children(fixture, '/brokers/topics')).toEqual(['second']);
});

it('a controller does not take a foreign write to its counter for its own', async () => {
  const fixture = await ZookeeperModeFixture.started(1);
  await createTopic(fixture, 'first');
  await fixture.time.resolve(fixture.operator().request(callTo.setData('/brokers/topics', Buffer.alloc(0))));
  expect(await createTopic(fixture, 'second')).not.toBe(true);
  await fixture.time.advance(10_000);
  expect(await createTopic(fixture, 'second')).toBe(true);
});
