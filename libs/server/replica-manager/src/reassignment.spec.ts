import { TOPIC } from './testing/cluster-fixture';
import { ReplicaFixture } from './testing/replica-fixture';

/** Starts four brokers with a non-empty topic on the first three, led by broker 1. */
async function setUp(): Promise<ReplicaFixture> {
  const made = new ReplicaFixture({ config: { 'replica.lag.time.max.ms': '2000' } });
  await made.start(1, 2, 3, 4);
  made.createTopic([1, 2, 3]);
  await made.time.advance(100);
  await made.produced(1, ['a', 'b']);
  return made;
}

/** Whether the broker has a log of the partition. */
function hasLog(from: ReplicaFixture, id: number): boolean {
  const partition = { topic: TOPIC.name, partition: 0 };
  return from.broker(id).server.context.replicaLogs.find(partition) !== undefined;
}

describe('a reassignment', () => {
  test('copies the log to the new replica, adds it to the ISR, moves the leader, and only then deletes the old log', async () => {
    const brokers = await setUp();
    brokers.network.block('host4', 'host1');
    brokers.controller.reassign(TOPIC.name, [4, 2, 3]);
    await brokers.time.advance(1000);
    expect(hasLog(brokers, 4)).toBe(true);
    expect(hasLog(brokers, 1)).toBe(true);
    expect(brokers.partition).toMatchObject({ leader: 1, addingReplicas: [4], removingReplicas: [1] });
    await brokers.produced(1, ['c']);
    brokers.network.healAll();
    await brokers.time.runUntil(() => brokers.partition.replicas.length === 3, 20_000);
    await brokers.time.advance(100);
    expect(brokers.partition).toMatchObject({ replicas: [4, 2, 3], leader: 4, leaderEpoch: 1, removingReplicas: [] });
    expect(hasLog(brokers, 1)).toBe(false);
    expect((await brokers.produced(1, ['x'])).error).toBe('NOT_LEADER_OR_FOLLOWER');
    await brokers.produced(4, ['d']);
    expect(await brokers.readable(4)).toEqual(['a', 'b', 'c', 'd']);
  });

  test('deletes the new replica when it is cancelled', async () => {
    const brokers = await setUp();
    brokers.network.block('host4', 'host1');
    brokers.controller.reassign(TOPIC.name, [4, 2, 3]);
    await brokers.time.advance(100);
    brokers.controller.reassign(TOPIC.name, undefined);
    await brokers.time.advance(100);
    expect(hasLog(brokers, 4)).toBe(false);
    expect(brokers.partition).toMatchObject({ leader: 1, leaderEpoch: 1 });
    expect([...brokers.partition.replicas].sort()).toEqual([1, 2, 3]);
    expect((await brokers.produced(1, ['c'])).error).toBe('NONE');
  });

  test('gives a re-added replica an empty log', async () => {
    const brokers = await setUp();
    brokers.controller.reassign(TOPIC.name, [1, 2]);
    await brokers.time.advance(100);
    expect(hasLog(brokers, 3)).toBe(false);
    await brokers.produced(1, ['c']);
    brokers.controller.reassign(TOPIC.name, [3, 1]);
    await brokers.time.runUntil(() => brokers.partition.replicas.length === 2, 20_000);
    await brokers.time.advance(100);
    expect(brokers.partition).toMatchObject({ replicas: [3, 1], isr: [3, 1], leader: 1 });
    brokers.changePartition({ leader: 3 });
    await brokers.time.advance(100);
    await brokers.produced(3, ['d']);
    expect(await brokers.readable(3)).toEqual(['a', 'b', 'c', 'd']);
  });

  test('that removes a follower does not fail requests waiting at the leader, despite the leader epoch bump', async () => {
    const brokers = await setUp();
    brokers.network.block('host2', 'host1');
    const response = brokers.produce(1, ['c']);
    await brokers.time.advance(10);
    brokers.controller.reassign(TOPIC.name, [1, 2]);
    await brokers.time.advance(100);
    expect(brokers.partition).toMatchObject({ replicas: [1, 2], leader: 1, leaderEpoch: 1 });
    expect(response.outcome).toBeUndefined();
    brokers.network.healAll();
    await brokers.time.runUntil(() => response.outcome !== undefined, 20_000);
    expect(response.outcome).toMatchObject({ error: 'NONE', baseOffset: 2 });
    expect(await brokers.readable(1)).toEqual(['a', 'b', 'c']);
  });
});
