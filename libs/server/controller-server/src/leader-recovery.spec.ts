import {
  brokerAdminRpcs,
  createTopicsRpc,
  electLeadersRpc,
  incrementalAlterConfigsRpc,
  type Plain,
} from '@milena/cluster-protocol';
import { offset, success } from '@milena/model';
import { sleep } from '@milena/platform';
import type { ReplicaLog } from '@milena/proto/broker/broker_admin';
import { id, SESSION_TIMEOUT_MS, TestCluster, topicRequest } from './testing/test-cluster';

const COMPARED = 'kafka_controller_controllerstats_electionsbycomparison_total';
const AWAITING = 'kafka_controller_kafkacontroller_offlinepartitionsawaitingbroker';
const OPERATOR = { principal: 'User:alice', validateOnly: false, timeoutMs: 1000 };

/**
 * A topic `orders` that broker 3 led before a power failure. Brokers 1 and 2 are back, with the log end offsets `ends`,
 * which they report after `delayMs`.
 */
async function afterPowerFailure(
  flushMessages: string,
  ends: Readonly<Record<number, number>>,
  delayMs = 0,
): Promise<TestCluster> {
  const cluster = new TestCluster();
  cluster.quorum.elect(101);
  await cluster.time.advance(10);
  for (const brokerId of [1, 2, 3]) await cluster.startBroker(101, brokerId);
  const configs = [
    { name: 'flush.messages', value: flushMessages },
    { name: 'min.insync.replicas', value: '2' },
  ];
  const assignments = [{ partition: 0, brokerIds: [3, 1, 2] }];
  const topic = { name: 'orders', partitions: -1, replicationFactor: -1, assignments, configs };
  await cluster.call(101, createTopicsRpc, { ...topicRequest('orders'), topics: [topic] });
  for (const { process } of cluster.brokers.values()) process.crash();
  await cluster.time.advance(SESSION_TIMEOUT_MS + 500);
  for (const brokerId of [1, 2]) await restart(cluster, brokerId, ends[brokerId] ?? 0, delayMs);
  return cluster;
}

/** Starts a broker after an unclean shutdown, with a log that ends at `endOffset`. It reports that after `delayMs`. */
async function restart(cluster: TestCluster, brokerId: number, endOffset: number, delayMs = 0): Promise<void> {
  await cluster.startBroker(101, brokerId, { incarnationId: id(50 + brokerId) });
  cluster.brokers.get(brokerId)!.port.unary(brokerAdminRpcs.describeReplicaLogs.method, async (bytes) => {
    if (delayMs > 0) await sleep(cluster.time.timers, delayMs);
    const { partitions } = brokerAdminRpcs.describeReplicaLogs.decodeRequest(bytes);
    const logs = partitions.map((topicPartition): Plain<ReplicaLog> => ({
      topicPartition,
      logStartOffset: offset(0),
      logEndOffset: offset(endOffset),
      highWatermark: offset(0),
      sizeBytes: 0,
      epochStarts: [],
      isLeader: false,
      lastEpoch: 0,
    }));
    return success(brokerAdminRpcs.describeReplicaLogs.encodeResponse({ logs }));
  });
}

const stateOf = (cluster: TestCluster) => cluster.controller(101).committedImage().topicByName('orders')?.partition(0);

async function beat(cluster: TestCluster, seconds: number, brokerIds = [1, 2]): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    for (const brokerId of brokerIds) await cluster.heartbeat(101, brokerId);
    await cluster.time.advance(1_000);
  }
}

it('elects the longest log, not the last known leader, once every replica is back, and logs and counts the election', async () => {
  const cluster = await afterPowerFailure('1000', { 1: 80, 2: 81 });
  await restart(cluster, 3, 40);
  await beat(cluster, 1);
  expect(stateOf(cluster)).toMatchObject({ leader: 2, leaderRecoveryState: 'RECOVERING' });
  expect([101, 102].map((nodeId) => cluster.total(nodeId, COMPARED))).toEqual([1, 0]);
  const reported = cluster.logger.lines.filter(({ message }) =>
    message.startsWith('elected leaders for offline partitions by comparing replica logs'),
  );
  expect(reported).toMatchObject([{ facts: { elections: 1, partitions: ['orders-0 to 2'] } }]);
});

describe('with unclean.leader.election.enable=false', () => {
  it.each(['1', '1000'])(
    'waits for the eligible replica for as long as it is down: flush.messages=%s',
    async (flush) => {
      const cluster = await afterPowerFailure(flush, { 1: 80, 2: 81 });
      await beat(cluster, 100);
      expect(stateOf(cluster)).toMatchObject({ leader: -1, elr: [3] });
    },
  );

  it('elects the last known leader, as Kafka does, if it is active but never reports its log', async () => {
    const cluster = await afterPowerFailure('1000', { 1: 80, 2: 81 });
    await cluster.startBroker(101, 3, { incarnationId: id(53) });
    await beat(cluster, (2 * SESSION_TIMEOUT_MS) / 1_000 - 1, [1, 2, 3]);
    expect(stateOf(cluster)).toMatchObject({ leader: -1 });
    await beat(cluster, 5, [1, 2, 3]);
    expect(stateOf(cluster)).toMatchObject({ leader: 3, leaderRecoveryState: 'RECOVERING' });
  });

  it('elects the longest log although its broker needs almost a session timeout for each response', async () => {
    const cluster = await afterPowerFailure('1000', { 1: 80, 2: 81 }, SESSION_TIMEOUT_MS - 500);
    await restart(cluster, 3, 40);
    await beat(cluster, 12, [1, 2, 3]);
    expect(stateOf(cluster)).toMatchObject({ leader: 2, leaderRecoveryState: 'RECOVERING' });
  });

  it('waits for a replica that is down although the last known leader is back, and names it', async () => {
    const cluster = await afterPowerFailure('1000', { 1: 80, 2: 81 });
    await cluster.heartbeat(101, 2, { wantFence: true });
    await restart(cluster, 3, 40);
    await cluster.time.advance(2_000);
    expect(stateOf(cluster)).toMatchObject({ leader: -1, isr: [], elr: [] });
    expect(cluster.gauge(101, AWAITING)).toMatchObject([{ value: 0 }, { value: 1 }, { value: 0 }]);
  });

  it('elects the longest log when an operator requests an unclean election', async () => {
    const cluster = await afterPowerFailure('1000', { 1: 80, 2: 81 });
    await cluster.call(101, electLeadersRpc, { ...OPERATOR, electionType: 'UNCLEAN', topics: undefined });
    expect(stateOf(cluster)).toMatchObject({ leader: 2, leaderRecoveryState: 'RECOVERING' });
  });

  it('elects the longest log when the key is set to true', async () => {
    const cluster = await afterPowerFailure('1000', { 1: 80, 2: 81 });
    await beat(cluster, 2);
    const changes = [{ name: 'unclean.leader.election.enable', operation: 'SET', value: 'true' }] as const;
    const resources = [{ resource: { type: 'TOPIC', name: 'orders' }, changes }] as const;
    await cluster.call(101, incrementalAlterConfigsRpc, { ...OPERATOR, resources });
    await beat(cluster, 1);
    expect(stateOf(cluster)).toMatchObject({ leader: 2, leaderRecoveryState: 'RECOVERING' });
  });

  it('names the awaited broker in a metric, and once in the log together with the override', async () => {
    const cluster = await afterPowerFailure('1000', { 1: 80, 2: 81 });
    await beat(cluster, 5);
    await cluster.heartbeat(101, 2, { wantFence: true });
    await beat(cluster, 5);
    const lines = cluster.logger.lines.filter(({ message }) => message.startsWith('offline partitions are waiting'));
    const override = expect.stringContaining('elect-leader --unclean') as unknown;
    expect(lines).toMatchObject([
      { level: 'warn', facts: { count: 1, awaitedBrokers: [3], partitions: ['orders-0'], override } },
    ]);
    expect(cluster.gauge(101, AWAITING)).toEqual([
      { labels: { broker: '1' }, value: 0 },
      { labels: { broker: '2' }, value: 0 },
      { labels: { broker: '3' }, value: 1 },
    ]);
  });
});
