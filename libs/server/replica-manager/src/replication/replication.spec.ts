import { TOPIC } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

/** Starts three brokers that all replicate one topic, led by broker 1. */
async function threeReplicas(
  options: ConstructorParameters<typeof ReplicaFixture>[0] = {},
  config: Record<string, string> = {},
) {
  const fixture = new ReplicaFixture(options);
  await fixture.start(1, 2, 3);
  fixture.createTopic([1, 2, 3], {}, config);
  await fixture.time.advance(100);
  return fixture;
}

describe('produce with acks=all', () => {
  test('is acknowledged with the assigned offset once every in-sync replica has the records', async () => {
    const fixture = await threeReplicas();
    await fixture.produced(1, ['a', 'b']);
    const outcome = await fixture.produced(1, ['c']);
    expect(outcome).toMatchObject({ error: 'NONE', baseOffset: 2, logStartOffset: 0 });
    expect(await fixture.readable(1)).toEqual(['a', 'b', 'c']);
  });

  test('is acknowledged within a few round trips, without waiting out a long poll', async () => {
    const fixture = await threeReplicas();
    await fixture.produced(1, ['a']);
    const startedMs = fixture.time.nowMs();
    await fixture.produced(1, ['b']);
    expect(fixture.time.nowMs() - startedMs).toBeLessThan(10);
  });

  test("lets the client's next request start while it waits for replication", async () => {
    const fixture = await threeReplicas();
    const reported: string[] = [];
    const first = fixture.produce(1, ['a'], { onWaiting: () => reported.push('first') });
    const second = fixture.produce(1, ['b'], { onWaiting: () => reported.push('second') });
    fixture.produce(1, ['c'], { acks: 1, onWaiting: () => reported.push('acks=1') });
    fixture.produce(1, ['d'], { acks: 0, onWaiting: () => reported.push('acks=0') });
    expect({ reported, responses: [first.outcome, second.outcome] }).toEqual({
      reported: ['first', 'second'],
      responses: [undefined, undefined],
    });
    await fixture.time.advance(100);
    expect([first.outcome?.baseOffset, second.outcome?.baseOffset]).toEqual([0, 1]);
  });

  test('waits while one in-sync follower is unreachable, and times out', async () => {
    const fixture = await threeReplicas();
    await fixture.produced(1, ['a']);
    fixture.network.block('host3', 'host1');
    const response = fixture.produce(1, ['b'], { timeoutMs: 2000 });
    await fixture.time.advance(1900);
    expect(response.outcome).toBeUndefined();
    expect(await fixture.readable(1)).toEqual(['a']);
    await fixture.time.advance(200);
    expect(response.outcome?.error).toBe('REQUEST_TIMED_OUT');
  });

  test('acks=1 is acknowledged at once, but consumers see the records only after replication', async () => {
    const fixture = await threeReplicas();
    fixture.network.block('host3', 'host1');
    const response = fixture.produce(1, ['a'], { acks: 1 });
    expect(response.outcome).toMatchObject({ error: 'NONE', baseOffset: 0 });
    expect(await fixture.readable(1)).toEqual([]);
  });

  test('a follower rejects the request and returns the current leader', async () => {
    const fixture = await threeReplicas();
    expect(await fixture.produced(2, ['a'])).toMatchObject({
      error: 'NOT_LEADER_OR_FOLLOWER',
      baseOffset: -1,
      currentLeader: { leaderId: 1, leaderEpoch: 0 },
    });
  });

  test('a duplicate idempotent batch gets the offset of the original', async () => {
    const fixture = await threeReplicas();
    const first = await fixture.produced(1, ['a', 'b'], { producer: { id: 7, sequence: 0 } });
    await fixture.produced(1, ['c'], { producer: { id: 7, sequence: 2 } });
    const repeated = await fixture.produced(1, ['a', 'b'], { producer: { id: 7, sequence: 0 } });
    expect(repeated).toMatchObject({ error: 'NONE', baseOffset: first.baseOffset });
    const gap = await fixture.produced(1, ['x'], { producer: { id: 7, sequence: 9 } });
    expect(gap.error).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    expect(await fixture.readable(1)).toEqual(['a', 'b', 'c']);
  });
});

describe('min.insync.replicas', () => {
  test('rejects before the append when the ISR is too small', async () => {
    const fixture = await threeReplicas({}, { 'min.insync.replicas': '2' });
    fixture.changePartition({ isr: [1] });
    await fixture.time.advance(10);
    expect((await fixture.produced(1, ['a'])).error).toBe('NOT_ENOUGH_REPLICAS');
    expect((await fixture.produced(1, ['b'], { acks: 1 })).baseOffset).toBe(0);
  });

  test('fails after the append when the ISR shrinks below the minimum while it waits', async () => {
    const fixture = await threeReplicas({}, { 'min.insync.replicas': '2' });
    fixture.network.block('host2', 'host1');
    fixture.network.block('host3', 'host1');
    const response = fixture.produce(1, ['a']);
    await fixture.time.advance(10);
    fixture.changePartition({ isr: [1] });
    await fixture.time.advance(10);
    expect(response.outcome?.error).toBe('NOT_ENOUGH_REPLICAS_AFTER_APPEND');
    expect(await fixture.readable(1)).toEqual([]);
  });
});

describe('ISR', () => {
  const config = { 'replica.lag.time.max.ms': '2000' };

  test('drops a follower that fell behind, and then commits without it', async () => {
    const fixture = await threeReplicas({ config });
    await fixture.produced(1, ['a']);
    fixture.network.block('host3', 'host1');
    const response = fixture.produce(1, ['b']);
    await fixture.time.advance(4000);
    expect(fixture.controller.isrProposals).toEqual(['0 [1,2]']);
    expect(fixture.partition.isr).toEqual([1, 2]);
    expect(response.outcome?.error).toBe('NONE');
  });

  test('adds a follower back once it has caught up', async () => {
    const fixture = await threeReplicas({ config });
    fixture.network.block('host3', 'host1');
    fixture.produce(1, ['a']);
    await fixture.time.advance(4000);
    expect(fixture.partition.isr).toEqual([1, 2]);
    fixture.network.healAll();
    await fixture.time.runUntil(() => fixture.partition.isr.length === 3, 20_000);
    expect([...fixture.partition.isr].sort()).toEqual([1, 2, 3]);
  });

  test('still waits for a follower while the request to remove it gets no response', async () => {
    const fixture = await threeReplicas({ config });
    fixture.controller.losesIsrChanges = true;
    fixture.network.block('host3', 'host1');
    const response = fixture.produce(1, ['a'], { timeoutMs: 60_000 });
    await fixture.time.advance(20_000);
    expect(response.outcome).toBeUndefined();
    fixture.controller.losesIsrChanges = false;
    await fixture.time.advance(10_000);
    expect(response.outcome?.error).toBe('NONE');
  });

  test('a follower of an idle partition stays in sync', async () => {
    const fixture = await threeReplicas({ config });
    await fixture.produced(1, ['a']);
    await fixture.time.advance(30_000);
    expect(fixture.controller.isrProposals).toEqual([]);
  });
});

describe('leader change', () => {
  test('the new leader has all acknowledged records, and the old one truncates the others', async () => {
    const fixture = await threeReplicas();
    await fixture.produced(1, ['a']);
    for (const follower of ['host2', 'host3']) fixture.network.block('host1', follower);
    fixture.produce(1, ['lost 1', 'lost 2'], { acks: 1 });
    fixture.changePartition({ leader: 2, isr: [2, 3] });
    await fixture.time.advance(50);
    fixture.network.healAll();
    const outcome = await fixture.produced(2, ['b']);
    expect(outcome).toMatchObject({ error: 'NONE', baseOffset: 1 });
    await fixture.time.runUntil(() => fixture.partition.isr.length === 3, 20_000);
    fixture.changePartition({ leader: 1 });
    await fixture.time.advance(1000);
    expect(await fixture.readable(1)).toEqual(['a', 'b']);
    expect(fixture.epochEnd(1, 0)).toMatchObject({ leaderEpoch: 0, endOffset: 1 });
  });

  test('at the old leader, a waiting fetch fails at once, and a record that the new leader commits is acknowledged', async () => {
    const fixture = await threeReplicas();
    fixture.network.block('host3', 'host1');
    const produce = fixture.produce(1, ['a']);
    const fetch = fixture.fetch(1, 0, { maxWaitMs: 10_000 });
    fixture.changePartition({ leader: 2, isr: [2] });
    await fixture.time.advance(5);
    expect(produce.outcome?.error).toBe('NONE');
    expect(fetch.outcome).toMatchObject({
      error: 'NOT_LEADER_OR_FOLLOWER',
      currentLeader: { leaderId: 2, leaderEpoch: 1 },
    });
  });

  test('an old leader that is unaware of the change commits nothing', async () => {
    const fixture = await threeReplicas();
    await fixture.produced(1, ['a']);
    fixture.log.hold(1, true);
    fixture.changePartition({ leader: 2, isr: [2, 3] });
    await fixture.time.advance(50);
    const response = fixture.produce(1, ['zombie'], { timeoutMs: 1000 });
    const outcome = await fixture.produced(2, ['b']);
    expect(outcome).toMatchObject({ error: 'NONE', baseOffset: 1 });
    await fixture.time.advance(2000);
    expect(response.outcome?.error).toBe('REQUEST_TIMED_OUT');
    fixture.log.hold(1, false);
    await fixture.time.runUntil(() => fixture.partition.isr.length === 3, 20_000);
    expect(await fixture.readable(2)).toEqual(['a', 'b']);
  });

  test('a new leader returns no latest offset until its high watermark has caught up', async () => {
    const fixture = await threeReplicas();
    await fixture.produced(1, ['a']);
    fixture.network.block('host3', 'host2');
    fixture.changePartition({ leader: 2, isr: [2, 3] });
    await fixture.time.advance(20);
    expect(fixture.latest(2)?.error).toBe('OFFSET_NOT_AVAILABLE');
    fixture.network.healAll();
    await fixture.time.advance(2000);
    expect(fixture.latest(2)).toMatchObject({ error: 'NONE', offset: 1 });
  });

  test('the leader epoch in client requests is validated', async () => {
    const fixture = await threeReplicas();
    fixture.changePartition({ leader: 2 });
    await fixture.time.advance(50);
    expect(fixture.fetch(2, 0, { currentLeaderEpoch: 0 }).outcome?.error).toBe('FENCED_LEADER_EPOCH');
    expect(fixture.fetch(2, 0, { currentLeaderEpoch: 2 }).outcome?.error).toBe('UNKNOWN_LEADER_EPOCH');
    expect(fixture.fetch(2, 0, { currentLeaderEpoch: 1 }).outcome?.error).toBe('NONE');
  });
});

describe('long-polling consumer fetches', () => {
  test('complete when enough bytes are committed', async () => {
    const fixture = await threeReplicas();
    const one = fixture.fetch(1, 0, { maxWaitMs: 10_000 });
    const many = fixture.fetch(1, 0, { maxWaitMs: 10_000, minBytes: 150 });
    await fixture.produced(1, ['a']);
    expect(one.outcome?.highWatermark).toBe(1);
    expect(many.outcome).toBeUndefined();
    await fixture.produced(1, ['b']);
    await fixture.produced(1, ['c']);
    expect(many.outcome?.records.length).toBeGreaterThanOrEqual(150);
  });

  test('complete when a new leader commits records that a previous leader appended', async () => {
    const fixture = await threeReplicas();
    await fixture.produced(1, ['a']);
    fixture.network.block('host3', 'host2');
    fixture.changePartition({ leader: 2, isr: [2, 3] });
    await fixture.time.advance(20);
    const fetch = fixture.fetch(2, 0, { maxWaitMs: 100_000 });
    expect(fetch.outcome).toBeUndefined();
    fixture.network.healAll();
    await fixture.time.advance(5000);
    expect(fetch.outcome?.highWatermark).toBe(1);
  });

  test('return the available data when their wait time expires', async () => {
    const fixture = await threeReplicas();
    const fetch = fixture.fetch(1, 0, { maxWaitMs: 300 });
    await fixture.time.advance(290);
    expect(fetch.outcome).toBeUndefined();
    await fixture.time.advance(20);
    expect(fetch.outcome).toMatchObject({ error: 'NONE', highWatermark: 0 });
  });

  test('are not delayed when an offset is out of range', async () => {
    const fixture = await threeReplicas();
    expect(fixture.fetch(1, 5, { maxWaitMs: 1000 }).outcome?.error).toBe('OFFSET_OUT_OF_RANGE');
  });
});

describe('flush.messages=1', () => {
  test('nothing is acknowledged before it is synced, not even with acks=1', async () => {
    const fixture = await threeReplicas({ syncLatencyMs: { min: 50, max: 50 } }, { 'flush.messages': '1' });
    const startedMs = fixture.time.nowMs();
    expect((await fixture.produced(1, ['a'], { acks: 1 })).error).toBe('NONE');
    expect(fixture.time.nowMs() - startedMs).toBeGreaterThanOrEqual(50);
  });

  test('acknowledged records survive a power failure of all brokers', async () => {
    const fixture = await threeReplicas({ syncLatencyMs: { min: 1, max: 5 } }, { 'flush.messages': '1' });
    for (const value of ['a', 'b', 'c']) expect((await fixture.produced(1, [value])).error).toBe('NONE');
    for (const id of [1, 2, 3]) fixture.kill(id, 'power');
    await fixture.start(1, 2, 3);
    await fixture.time.runUntil(() => fixture.partition.leader !== -1, 10_000);
    await fixture.time.advance(2000);
    expect(await fixture.readable(fixture.partition.leader)).toEqual(['a', 'b', 'c']);
  });
});

test('a deleted topic is removed at once, and a re-created topic with its name is a different topic', async () => {
  const fixture = await threeReplicas();
  await fixture.produced(1, ['old']);
  const waiting = fixture.fetch(1, 1, { maxWaitMs: 10_000 });
  fixture.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]);
  await fixture.time.advance(10);
  expect(waiting.outcome?.error).toBe('UNKNOWN_TOPIC_OR_PARTITION');
  fixture.createTopic([1, 2, 3]);
  await fixture.time.advance(50);
  await fixture.produced(1, ['new']);
  expect(await fixture.readable(1)).toEqual(['new']);
});
