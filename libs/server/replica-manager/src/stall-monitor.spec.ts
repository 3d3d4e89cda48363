import { TOPIC } from './testing/cluster-fixture';
import { ReplicaFixture } from './testing/replica-fixture';

/** Within this time of a write, a frozen log directory must have lost its leaderships. */
const FAILOVER_MS = 8_000;
const RECOVERY_MS = 3_000;

async function setUp(replicas: readonly number[], topicConfig: Record<string, string> = {}, directories = ['/data']) {
  const fixture = new ReplicaFixture({ executor: 'thread', directories });
  await fixture.start(...replicas);
  fixture.createTopic(replicas, {}, topicConfig);
  await fixture.time.advance(100);
  expect((await fixture.produced(1, ['before'])).error).toBe('NONE');
  return fixture;
}

/** Freezes the log directories of brokers, and produces a record to broker 1. */
function freeze(fixture: ReplicaFixture, ...ids: readonly number[]) {
  for (const id of ids) fixture.writer(id).pause();
  return fixture.produce(1, ['frozen'], { timeoutMs: 120_000 });
}

describe('a stalled log directory', () => {
  it('gives up its leadership, stays out of the ISR, and rejoins when its disk recovers', async () => {
    const fixture = await setUp([1, 2, 3], { 'min.insync.replicas': '2' });
    const response = freeze(fixture, 1);
    await fixture.time.advance(FAILOVER_MS);
    expect(fixture.partition).toMatchObject({ leader: 2, isr: [2, 3] });
    expect(response.outcome).toMatchObject({ error: 'NONE', baseOffset: 1 });
    expect((await fixture.produced(2, ['during'], { timeoutMs: 100 })).error).toBe('NONE');
    const { partitionEpoch } = fixture.partition;
    await fixture.time.advance(60_000);
    expect(fixture.partition.partitionEpoch).toBe(partitionEpoch);
    fixture.writer(1).resume();
    await fixture.time.advance(RECOVERY_MS);
    expect([fixture.partition.isr, fixture.broker(1).fatal]).toEqual([[1, 2, 3], []]);
    expect(await fixture.readable(2)).toEqual(['before', 'frozen', 'during']);
  });

  it('leaves the ISR as a follower, which completes the produce requests that waited for it', async () => {
    const fixture = await setUp([1, 2, 3]);
    const response = freeze(fixture, 3);
    await fixture.time.advance(FAILOVER_MS);
    expect([fixture.partition.isr, response.outcome?.error]).toEqual([[1, 2], 'NONE']);
  });

  it.each([[[1, 2]], [[1, 2, 3]]])('leaves acks=all with one copy of %j no sooner than in Kafka', async (replicas) => {
    const fixture = await setUp(replicas, { 'min.insync.replicas': '1' });
    const response = freeze(fixture, ...replicas.slice(1));
    await fixture.time.advance(29_000);
    expect(response.outcome).toBeUndefined();
    await fixture.time.advance(20_000);
    expect([fixture.partition.isr, response.outcome?.error]).toEqual([[1], 'NONE']);
  });

  it('does not rejoin the ISR of an idle partition', async () => {
    const fixture = await setUp([1, 2, 3]);
    await fixture.time.advance(100);
    // The next checkpoint of the high watermarks is the write that stalls.
    fixture.writer(2).pause();
    await fixture.time.advance(60_000);
    expect(fixture.controller.isrProposals).toEqual(['0 [1,3]']);
  });

  it('keeps the partition of which it has the last in-sync replica', async () => {
    const fixture = await setUp([1, 2], { 'unclean.leader.election.enable': 'true' });
    fixture.kill(2);
    fixture.controller.fence(2);
    await fixture.time.advance(100);
    const response = freeze(fixture, 1);
    await fixture.time.advance(60_000);
    fixture.writer(1).resume();
    await fixture.time.advance(100);
    expect([fixture.controller.isrProposals, response.outcome?.error]).toEqual([[], 'NONE']);
  });

  it('changes nothing if all replicas are stalled', async () => {
    const fixture = await setUp([1, 2, 3]);
    const response = freeze(fixture, 1, 2, 3);
    await fixture.time.advance(25_000);
    for (const id of [1, 2, 3]) fixture.writer(id).resume();
    await fixture.time.advance(RECOVERY_MS);
    expect([fixture.controller.isrProposals, response.outcome?.error]).toEqual([[], 'NONE']);
  });

  it.each([
    ['1', [1, 3]],
    ['3', [3]],
  ])('hands over to the replica that works, with min.insync.replicas=%s', async (minIsr, isr) => {
    const fixture = await setUp([1, 2, 3], { 'min.insync.replicas': minIsr });
    freeze(fixture, 1, 2);
    await fixture.time.advance(FAILOVER_MS);
    expect(fixture.partition).toMatchObject({ leader: 3, leaderEpoch: 1, isr });
  });

  it('does not hand over to a follower that lacks a record that was acknowledged with acks=1', async () => {
    const fixture = await setUp([1, 2]);
    fixture.kill(2);
    expect((await fixture.produced(1, ['only here'], { acks: 1 })).error).toBe('NONE');
    freeze(fixture, 1);
    await fixture.time.advance(20_000);
    expect(fixture.partition.leader).toBe(1);
  });

  it.each(['1', '3'])(
    'holds back acks=1 while its resignation is pending, with min.insync.replicas=%s',
    async (minIsr) => {
      const fixture = await setUp([1, 2, 3], { 'min.insync.replicas': minIsr });
      fixture.kill(3);
      fixture.controller.fence(3);
      await fixture.time.advance(100);
      fixture.controller.losesIsrChanges = true;
      fixture.writer(1).pause();
      fixture.produce(1, ['frozen'], { acks: 1 });
      await fixture.time.advance(FAILOVER_MS);
      fixture.kill(2);
      fixture.writer(1).resume();
      const response = fixture.produce(1, ['only here'], { acks: 1 });
      await fixture.time.advance(RECOVERY_MS);
      expect(response.outcome).toBeUndefined();
    },
  );

  it('gets no new replica, and does not stop the checkpoints of the other directory', async () => {
    const fixture = await setUp([1], {}, ['/data', '/other']);
    const state = { ...fixture.partition, directories: fixture.partitionDirectories([1]) };
    const addPartition = (partitionId: number) =>
      fixture.log.append([{ ...state, type: 'PartitionRecord', topicId: TOPIC.id, partitionId }]);
    freeze(fixture, 1);
    await fixture.time.advance(FAILOVER_MS);
    [1, 2].forEach(addPartition);
    await fixture.time.advance(FAILOVER_MS);
    const file = fixture.disk(1).open('/other/replication-offset-checkpoint', {});
    const bytes = Buffer.alloc(file.size());
    file.pread(bytes, 0);
    expect(String(bytes)).toBe('0\n2\nevents 1 0\nevents 2 0\n');
  });
});
