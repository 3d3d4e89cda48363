import { alterPartitionRpc, createTopicsRpc } from '@milena/cluster-protocol';
import { TestCluster, topicRequest } from './testing/test-cluster';

const PERIOD_MS = 60_000;
const PARTITIONS = 4;

/** A cluster whose controller 101 checks every minute for brokers with more than 25 percent leader imbalance. */
async function cluster(config: Readonly<Record<string, string>> = {}): Promise<TestCluster> {
  const made = new TestCluster([101, 102], {
    'leader.imbalance.check.interval.seconds': String(PERIOD_MS / 1000),
    'leader.imbalance.per.broker.percentage': '25',
    // No heartbeats are sent while the test advances by minutes.
    'broker.session.timeout.ms': '3600000',
    ...config,
  });
  made.quorum.elect(101);
  await made.time.advance(10);
  for (const brokerId of [1, 2]) await made.startBroker(101, brokerId);
  return made;
}

async function createPartitions(of: TestCluster, name: string, count: number): Promise<void> {
  if (count === 0) return;
  const request = topicRequest(name);
  const assignments = Array.from({ length: count }, (_, partition) => ({ partition, brokerIds: [1, 2] }));
  const topics = [{ ...request.topics[0]!, partitions: -1, replicationFactor: -1, assignments }];
  await of.call(101, createTopicsRpc, { ...request, topics });
}

/** Makes broker 2 the leader of `count` of four partitions that prefer broker 1, which is back in every ISR. */
async function misplace(of: TestCluster, count: number): Promise<void> {
  await createPartitions(of, 'moved', count);
  await loseLeaderships(of);
  await createPartitions(of, 'kept', PARTITIONS - count);
}

async function loseLeaderships(of: TestCluster): Promise<void> {
  await of.heartbeat(101, 1, { wantFence: true });
  await of.heartbeat(101, 1);
  const topic = of.controller(101).committedImage().topicByName('moved')!;
  const [one, two] = [1, 2].map((brokerId) => ({ brokerId, brokerEpoch: of.brokers.get(brokerId)!.epoch }));
  const partitions = [...topic.partitions()].map(({ leaderEpoch, partitionEpoch }, partition) => ({
    partition,
    leaderEpoch,
    partitionEpoch,
    newIsr: [one!, two!],
    leaderRecoveryState: 'RECOVERED' as const,
    minInsyncReplicas: 1,
  }));
  const topics = [{ topicId: topic.id, partitions }];
  await of.call(101, alterPartitionRpc, { principal: 'User:broker', ...two!, topics });
}

/** How many partitions each of the two brokers leads. */
function led(of: TestCluster): readonly number[] {
  const image = of.controller(102).committedImage();
  return [1, 2].map((brokerId) => [...image.hostedPartitions(brokerId, 'leader')].length);
}

describe('the leader balancer', () => {
  it('elects preferred leaders after the check interval, not before', async () => {
    const made = await cluster();
    await misplace(made, 2);
    await made.time.advance(PERIOD_MS - made.time.nowMs() - 1);
    expect(led(made)).toEqual([2, 2]);
    await made.time.advance(100);
    expect(led(made)).toEqual([4, 0]);
    expect(made.logger.lines).toContainEqual(
      expect.objectContaining({ message: 'rebalanced leadership to preferred replicas', facts: { elections: 2 } }),
    );
  });

  it('keeps checking, one interval after each check', async () => {
    const made = await cluster();
    await misplace(made, 4);
    await made.time.advance(PERIOD_MS);
    expect(led(made)).toEqual([4, 0]);
    await loseLeaderships(made);
    expect(led(made)).toEqual([0, 4]);
    await made.time.advance(PERIOD_MS);
    expect(led(made)).toEqual([4, 0]);
  });

  it.each([
    ['more than half an interval before a check gets its leaderships back at that check', -1_000, [4, 0]],
    ['less than half an interval before a check waits for the next one', 1_000, [0, 4]],
  ])('a broker that is unfenced %s', async (_name, sinceHalfMs, afterFirstCheck) => {
    const made = await cluster();
    await made.time.advance(PERIOD_MS / 2 + sinceHalfMs);
    await misplace(made, 4);
    await made.time.advance(PERIOD_MS / 2 + 2_000);
    expect(led(made)).toEqual(afterFirstCheck);
    await made.time.advance(PERIOD_MS);
    expect(led(made)).toEqual([4, 0]);
  });

  it('ignores an imbalance that does not exceed the percentage', async () => {
    const made = await cluster();
    await misplace(made, 1);
    await made.time.advance(3 * PERIOD_MS);
    expect(led(made)).toEqual([3, 1]);
  });

  it('does nothing when it is disabled', async () => {
    const made = await cluster({ 'auto.leader.rebalance.enable': 'false' });
    await misplace(made, 4);
    await made.time.advance(3 * PERIOD_MS);
    expect(led(made)).toEqual([0, 4]);
  });

  it('restarts its interval after a controller failover', async () => {
    const made = await cluster();
    await misplace(made, 4);
    await made.time.advance(PERIOD_MS / 2);
    made.quorum.elect(102);
    await made.time.advance(PERIOD_MS - 100);
    expect(led(made)).toEqual([0, 4]);
    await made.time.advance(200);
    expect(led(made)).toEqual([4, 0]);
  });
});
