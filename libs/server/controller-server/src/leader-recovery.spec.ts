import {
  createTopicsRpc,
  describeReplicaLogsRpc,
  registerBrokerRpc,
  type ReplicaLogState,
} from '@milena/cluster-protocol';
import { offset, success } from '@milena/model';
import { CONTROLLER_LIMITS } from './controller-server-options';
import { id, registration, SESSION_TIMEOUT_MS, TestCluster, topicRequest } from './testing/test-cluster';

const COMPARED = 'kafka_controller_controllerstats_electionsbycomparison_total';

/** `orders`, on brokers 1 to 3, of which all have lost power and 1 and 2 are back; how far their logs go. */
async function afterPowerFailure(
  flushMessages: string,
  ends: Readonly<Record<number, number>>,
  isWhole = false,
): Promise<TestCluster> {
  const cluster = new TestCluster();
  cluster.quorum.elect(101);
  await cluster.time.advance(10);
  for (const brokerId of [1, 2, 3]) await cluster.startBroker(101, brokerId);
  const configs = [
    { name: 'flush.messages', value: flushMessages },
    { name: 'min.insync.replicas', value: '2' },
  ];
  const assignments = [{ partition: 0, brokerIds: [1, 2, 3] }];
  const topic = { name: 'orders', partitions: -1, replicationFactor: -1, assignments, configs };
  await cluster.call(101, createTopicsRpc, { ...topicRequest('orders'), topics: [topic] });
  for (const { process } of cluster.brokers.values()) process.crash();
  await cluster.time.advance(SESSION_TIMEOUT_MS + 500);
  for (const brokerId of [1, 2]) {
    await cluster.startBroker(101, brokerId, { incarnationId: id(50 + brokerId) });
    cluster.brokers.get(brokerId)!.port.unary(describeReplicaLogsRpc.method, (bytes) => {
      const { partitions } = describeReplicaLogsRpc.decodeRequest(bytes);
      const logs = partitions.map((topicPartition): ReplicaLogState => ({
        topicPartition,
        logStartOffset: offset(0),
        logEndOffset: offset(ends[brokerId] ?? 0),
        highWatermark: offset(0),
        sizeInBytes: 0,
        isLeader: false,
        lastEpoch: 0,
        isWhole,
      }));
      return Promise.resolve(success(describeReplicaLogsRpc.encodeResponse({ logs })));
    });
  }
  return cluster;
}

const stateOf = (cluster: TestCluster) => cluster.controller(101).committedImage().topicByName('orders')?.partition(0);

async function beat(cluster: TestCluster, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    for (const brokerId of [1, 2]) await cluster.heartbeat(101, brokerId);
    await cluster.time.advance(1_000);
  }
}

it('finds the replica that has every acknowledged record by comparing logs, says so and counts it', async () => {
  const cluster = await afterPowerFailure('1', { 1: 80, 2: 81 });
  await cluster.time.advance(3_000);
  expect(stateOf(cluster)).toMatchObject({ leader: 2, leaderRecoveryState: 'RECOVERED' });
  expect([101, 102].map((nodeId) => cluster.total(nodeId, COMPARED))).toEqual([1, 0]);
  const told = cluster.logger.lines.filter(({ message }) => message === 'elected leaders by comparing logs');
  expect(told).toMatchObject([{ facts: { elections: 1, incomplete: 0, partitions: ['orders-0 to 2'] } }]);
});

it('waits a while for the third where records may be lost without it', async () => {
  const cluster = await afterPowerFailure('1000', { 1: 80, 2: 81 });
  await beat(cluster, 10);
  expect(stateOf(cluster)).toMatchObject({ leader: -1 });
  await beat(cluster, CONTROLLER_LIMITS.recoveryPatienceMs / 1_000);
  expect(stateOf(cluster)).toMatchObject({ leader: 2, leaderRecoveryState: 'RECOVERING' });
});

it('waits anew for a last leader that comes back after long, and is no longer eligible while it starts', async () => {
  const cluster = await afterPowerFailure('1000', { 1: 80, 2: 81 }, true);
  await beat(cluster, CONTROLLER_LIMITS.recoveryPatienceMs / 1_000 + 10);
  await cluster.call(101, registerBrokerRpc, registration(3, { incarnationId: id(53) }));
  await beat(cluster, 10);
  expect(stateOf(cluster)).toMatchObject({ leader: -1, elr: [], lastKnownElr: [3] });
  await cluster.startBroker(101, 3, { incarnationId: id(53) });
  await beat(cluster, 1);
  expect(stateOf(cluster)).toMatchObject({ leader: 3 });
});
