import { withCluster } from '@milena/cli-runtime/kafka';
import { consumerGroupHeartbeat } from '@milena/kafka-protocol';
import { endpointText } from '@milena/model';
import { describeGroupsCommand } from '../src/commands/group/group-describe';
import { resetOffsets } from '../src/commands/group/group-offsets';
import { reassignTopic } from '../src/commands/topic/reassign-commands';
import { createTopic, describeTopics, listTopics } from '../src/commands/topic/topic-commands';
import { commandOutcome } from './command-outcome';
import { InProcessCluster } from './in-process-cluster';
import { until } from './until';

const cluster = new InProcessCluster({
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '1',
});
const options = { bootstrapServer: '', output: 'json' as const };

async function json(command: () => Promise<void>): Promise<unknown> {
  const { stdout, message } = await commandOutcome(command);
  if (message !== '') throw new Error(message);
  return JSON.parse(stdout);
}

const reset = (groupId: string, dryRun: boolean) =>
  resetOffsets({ groupId, topic: 'orders', partitions: [] }, { ...options, to: 'start', dryRun });

// Broker 1 has partition 0 of orders and coordinates all groups. Broker 2 has partition 1.
beforeAll(async () => {
  await cluster.startController();
  options.bootstrapServer = endpointText(await cluster.startBroker(1, 'PLAINTEXT', {}));
  await json(() => createTopic('orders', { ...options, partitions: 2, config: [] }));
  await json(() => reset('billing', false));
  await cluster.startBroker(2, 'PLAINTEXT', { 'controlled.shutdown.enable': 'true' });
  await json(() => reassignTopic('orders', ['1=2'], { ...options, wait: true }));
});
afterAll(() => cluster.stop());

it('rejects the dry run of an offset reset only if the group has a member', async () => {
  const join = {
    groupId: 'active',
    memberId: 'member',
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: ['orders'],
    topicPartitions: [],
  };
  await withCluster(options, (client) =>
    client.callCoordinator('active', (coordinator) => coordinator.request(consumerGroupHeartbeat, join)),
  );
  await expect(json(() => reset('active', true))).rejects.toThrow('NON_EMPTY_GROUP');
  for (const groupId of ['billing', 'new']) expect(await json(() => reset(groupId, true))).toHaveLength(2);
});

it('describes the partitions in which a group has not committed', async () => {
  const target = { groupId: 'partial', topic: 'orders', partitions: ['0'] };
  await json(() => resetOffsets(target, { ...options, to: 'start', dryRun: false }));
  expect(await json(() => describeGroupsCommand(['partial'], options))).toMatchObject([
    { lag: 0, offsets: [{ committed: 0 }, { partition: 1, committed: null, lag: 0 }] },
  ]);
});

describe('while a broker is down', () => {
  beforeAll(() => cluster.stopLast());

  it('does not count a replica that is being added in the replication factor', async () => {
    await json(() => reassignTopic('orders', ['0=2'], options));
    expect(await json(() => describeTopics(['orders'], options))).toMatchObject([
      { replicationFactor: 1, partitions: [{ replicas: [2, 1] }, {}] },
    ]);
    expect(await json(() => listTopics(options))).toMatchObject([{}, { name: 'orders', replicationFactor: 1 }]);
  });

  it('shows no total lag of a group that reads an offline partition', async () => {
    const describeBilling = () => describeGroupsCommand(['billing'], options);
    await until(async () => (await commandOutcome(describeBilling)).stdout.includes('"end":null'));
    expect(await json(describeBilling)).toMatchObject([{ lag: null, offsets: [{ lag: 0 }, { lag: null }] }]);
  });
});
