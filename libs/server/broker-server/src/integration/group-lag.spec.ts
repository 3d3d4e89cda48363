import { brokerAdminRpcs } from '@milena/cluster-protocol';
import { GroupCoordinatorFixture } from '@milena/group-coordinator/testing';
import { consumerSubscription } from '@milena/kafka-protocol';
import { SHARE_VERSION_FEATURE } from '@milena/metadata';
import { noMeter, type Meter, type MetricSample, type ReadMetric } from '@milena/platform';
import { TOPIC } from '@milena/replica-manager/testing';
import type { BrokerServer } from '../broker-server';
import { createBrokerServer } from '../testing/broker-fixture';

const CLIENT = { groupId: 'g', clientId: 'spec', clientHost: '/127.0.0.1' };
const MEMBER = { ...CLIENT, memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 60_000 };

/** Broker 1 coordinates all groups. Brokers 2 and 3 have a partition with three records. */
async function start() {
  const gauges: [string, ReadMetric][] = [];
  const refreshers: (() => Promise<void>)[] = [];
  const meter: Meter = {
    ...noMeter,
    gauge: (name, _help, read) => void gauges.push([name, read]),
    beforeScrape: (_names, refresh) => void refreshers.push(refresh),
  };
  const config = { 'share.coordinator.state.topic.num.partitions': '1' };
  const fixture = new GroupCoordinatorFixture<BrokerServer>(createBrokerServer, { meter, config });
  await fixture.startGroups(1);
  await fixture.start(2, 3);
  fixture.createTopic([2, 3]);
  fixture.log.append([{ type: 'FeatureLevelRecord', name: SHARE_VERSION_FEATURE, featureLevel: 1 }]);
  await fixture.time.advance(1_000);
  for (const value of 'abc') await fixture.produced(2, [value]);
  async function scrape(wanted = 'kafka_consumergroup_lag_sum'): Promise<number[]> {
    await fixture.time.resolve(Promise.all(refreshers.map((refresh) => refresh())), 5_000);
    const samples = gauges.flatMap(([name, read]) => (name === wanted ? (read() as MetricSample[]) : []));
    return samples.map(({ value }) => value);
  }
  return { fixture, scrape };
}

const JOINS: Record<string, (broker: BrokerServer['context']) => Promise<{ error: string }>> = {
  classic: ({ groups }) =>
    groups.joinGroup({
      ...CLIENT,
      memberId: '',
      requiresKnownMemberId: false,
      supportsSkippingAssignment: false,
      sessionTimeoutMs: 30_000,
      rebalanceTimeoutMs: 60_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: consumerSubscription.encode(0, { topics: [TOPIC.name] }) }],
    }),
  consumer: ({ groups }) =>
    groups.consumerHeartbeat({ ...MEMBER, topicNames: [TOPIC.name], owned: new Map(), mayDescribe: undefined }),
  share: ({ shares }) => shares.groups.heartbeat({ ...MEMBER, topicNames: [TOPIC.name] }),
};

it.each(Object.keys(JOINS))('reports the lag of a %s group in a partition without an offset', async (type) => {
  const { fixture, scrape } = await start();
  const joined = await fixture.time.resolve(JOINS[type]!(fixture.broker(1).server.context), 60_000);
  expect(joined.error).toBe('NONE');
  expect([await scrape(), await scrape('kafka_consumergroup_lag')]).toEqual([[3], [3]]);

  const rpc = brokerAdminRpcs.listGroupOffsets;
  const channel = fixture.network.join('gateway').connector.connect({ host: 'host1', port: 9094 }, 'admin');
  async function listed(includeUncommitted: boolean) {
    const request = rpc.encodeRequest({ groupId: 'g', limit: 10, includeUncommitted });
    const response = await fixture.time.resolve(channel.unary(rpc.method, request, { timeoutMs: 5_000 }), 5_000);
    return response.ok && rpc.decodeResponse(response.value).offsets;
  }
  expect(await listed(true)).toMatchObject([{ topicPartition: { topic: TOPIC.name }, isUncommitted: true }]);
  expect(await listed(false)).toEqual([]);
});

it('reports the records that were deleted before a group read them', async () => {
  const { fixture, scrape } = await start();
  expect(await fixture.commit(1, { groupId: 'g', offset: 1 })).toBe('NONE');
  fixture.deleteRecords(2, 3);
  expect([await scrape(), await scrape('milena_consumergroup_missed_records')]).toEqual([[0], [2]]);
});

it('reports an unknown lag while the leader is down, or its high watermark is stale', async () => {
  const { fixture, scrape } = await start();
  expect(await fixture.commit(1, { groupId: 'g', offset: 1 })).toBe('NONE');
  expect(await scrape()).toEqual([2]);

  // The follower gets the record, but its leader dies before it reports the new high watermark.
  const follower = fixture.broker(3).server.context.replicaLogs;
  const at = { topic: TOPIC.name, partition: 0 };
  void fixture.produce(2, ['d']);
  while (follower.find(at)!.logEndOffset < 4) await fixture.time.advance(1);
  fixture.kill(2);
  expect(await scrape()).toEqual([NaN]);
  fixture.changePartition({ leader: 3, isr: [2, 3] });
  await fixture.time.advance(100);
  expect(follower.find(at)).toMatchObject({ isLeader: true, highWatermark: 3 });
  expect(await scrape()).toEqual([NaN]);
});
