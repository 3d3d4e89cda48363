import { brokerAdminRpcs } from '@milena/cluster-protocol';
import { success } from '@milena/model';
import { broker, GatewayFixture, served, topic } from '../testing/gateway-fixture';

const cluster = [
  broker(1),
  broker(2),
  broker(3),
  ...topic('a', 1, [1]),
  ...topic('b', 2, [1, 2]),
  ...topic('c', 3, [1]),
];
const bytesIn = (bytesInPerSecond: number) => ({ bytesInPerSecond, bytesOutPerSecond: 0, recordsInPerSecond: 0 });

/** Broker 2 has started later than broker 1, and broker 3 does not respond. */
function serveBrokers(fixture: GatewayFixture): GatewayFixture {
  const serve = (id: number, samples: number[], rates: Record<string, number>): void =>
    fixture.server(
      `broker${id}`,
      9094,
      served(brokerAdminRpcs.getThroughput, (wanted) => {
        const topics = Object.entries(rates).filter(([name]) => wanted.allTopics || wanted.topics.includes(name));
        return success({
          samples: samples.map(bytesIn),
          topics: topics.map(([name, n]) => ({ topic: name, sample: bytesIn(n) })),
        });
      }),
    );
  serve(1, [9, 2, 1], { a: 5, b: 4 });
  serve(2, [3, 20], { b: 3 });
  return fixture;
}

it('adds up the samples of the brokers by age, also without a quorum', async () => {
  const fixture = serveBrokers(await GatewayFixture.with(cluster));
  fixture.isControllerUp = false;
  expect(await fixture.call('ClusterService/GetThroughput', { includeHistory: true })).toEqual({
    total: { bytesInPerSecond: 12 },
    brokers: [
      { brokerId: 1, throughput: { bytesInPerSecond: 9 } },
      { brokerId: 2, throughput: { bytesInPerSecond: 3 } },
    ],
    history: [{ bytesInPerSecond: 1 }, { bytesInPerSecond: 22 }, { bytesInPerSecond: 12 }],
    sampleInterval: '5s',
    unreachable: ['brokers/3'],
  });
});

it('reports one broker, and rejects an unknown one', async () => {
  const fixture = serveBrokers(await GatewayFixture.with(cluster));
  const call = (brokerId: number) => fixture.call('ClusterService/GetThroughput', { brokerId });
  expect(await call(2)).toEqual({
    total: { bytesInPerSecond: 3 },
    brokers: [{ brokerId: 2, throughput: { bytesInPerSecond: 3 } }],
    sampleInterval: '5s',
  });
  expect((await call(7)).failure?.code).toBe('BROKER_ID_NOT_REGISTERED');
});

it('sorts topics by their rates on all brokers', async () => {
  const fixture = serveBrokers(await GatewayFixture.with(cluster));
  expect(await fixture.call('TopicService/ListTopics', { orderBy: 'bytes_in_per_second desc' })).toMatchObject({
    topics: [
      { name: 'topics/b', throughput: { bytesInPerSecond: 7 } },
      { name: 'topics/a', throughput: { bytesInPerSecond: 5 } },
      { name: 'topics/c', throughput: {} },
    ],
    unreachable: ['brokers/3'],
  });
});

it('returns only the rates of its topic to a caller with DESCRIBE on one topic', async () => {
  const fixture = serveBrokers(new GatewayFixture({ 'authorizer.class.name': 'any' }));
  fixture.log.commit([
    ...cluster,
    {
      type: 'AccessControlEntryRecord',
      resourceType: 'TOPIC',
      resourceName: 'a',
      patternType: 'LITERAL',
      principal: 'User:*',
      host: '*',
      operation: 'DESCRIBE',
      permissionType: 'ALLOW',
    },
  ]);
  await fixture.pollReadiness(2);
  expect(await fixture.call('TopicService/ListTopics', { includeThroughput: true })).toMatchObject({
    topics: [{ name: 'topics/a', throughput: { bytesInPerSecond: 5 } }],
  });
  expect((await fixture.call('ClusterService/GetThroughput')).failure?.code).toBe('CLUSTER_AUTHORIZATION_FAILED');
});
