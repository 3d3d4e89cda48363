import { TRANSACTION_TOPIC } from '@milena/metadata';
import { TOPIC } from '@milena/replica-manager/testing';
import { ID, TransactionCoordinatorFixture } from '../../testing/transaction-coordinator-fixture';

async function setUp(...ids: readonly number[]): Promise<TransactionCoordinatorFixture> {
  const made = new TransactionCoordinatorFixture();
  await made.startTransactions(...ids);
  return made;
}

/** Starts three brokers and a producer. The partition leader is not the transaction coordinator. */
async function ledElsewhere() {
  const brokers = await setUp(1, 2, 3);
  const coordinator = brokers.transactionCoordinatorId;
  const [leader = 0] = [1, 2, 3].filter((id) => id !== coordinator);
  brokers.changePartition({ leader });
  await brokers.time.advance(1_000);
  const producer = await brokers.initialize();
  return { brokers, coordinator, leader, producer };
}

describe('a transaction', () => {
  test('is read completely once it is committed, and never when it is aborted', async () => {
    const brokers = await setUp(1);
    const first = await brokers.initialize();
    expect(await brokers.write(1, 'a', first)).toMatchObject({ error: 'NONE', baseOffset: 0 });
    await brokers.write(1, 'b', { ...first, sequence: 1 });
    const waiting = brokers.readCommitted(1, 10_000);
    await brokers.time.advance(1_000);
    expect([waiting.outcome, await brokers.readable(1)]).toEqual([undefined, ['a', 'b']]);
    const second = await brokers.end(first, 'commit');
    expect(second).toEqual({ error: 'NONE', producerId: first.producerId, producerEpoch: first.producerEpoch + 1 });
    await brokers.time.advance(10);
    expect(waiting.outcome?.lastStableOffset).toBe(3);
    await brokers.write(1, 'c', second);
    const third = await brokers.end(second, 'abort');
    await brokers.write(1, 'd', third);
    await brokers.end(third, 'commit');
    await brokers.time.advance(100);
    expect(await brokers.committedValues(1)).toEqual(['a', 'b', 'd']);
  });

  test('is hidden by a follower while it is open, and reported by it once it is aborted (KIP-392)', async () => {
    const { brokers, coordinator: follower, leader, producer } = await ledElsewhere();
    const read = () => brokers.fetch(follower, 0, { rack: 'b', isCommitted: true }).outcome;
    await brokers.write(leader, 'a', producer);
    await brokers.time.advance(1_000);
    expect(read()).toMatchObject({ error: 'NONE', highWatermark: 1, lastStableOffset: 0, records: { length: 0 } });
    await brokers.end(producer, 'abort');
    await brokers.time.advance(1_000);
    const abortedTransactions = [{ producerId: producer.producerId, firstOffset: 0 }];
    expect(read()).toMatchObject({ lastStableOffset: 2, abortedTransactions });
  });

  test('commits the offsets of a group atomically', async () => {
    const brokers = await setUp(1, 2, 3);
    await brokers.commit(brokers.coordinatorId, { groupId: 'g', offset: 1 });
    const producer = await brokers.initialize();
    expect(await brokers.commitInTransaction(5, producer)).toBe('NONE');
    expect(await brokers.committed(brokers.coordinatorId, 'g')).toBe(1);
    const next = await brokers.end(producer, 'commit');
    await brokers.time.advance(1_000);
    expect(await brokers.committed(brokers.coordinatorId, 'g')).toBe(5);
    expect(await brokers.commitInTransaction(9, next)).toBe('NONE');
    await brokers.end(next, 'abort');
    await brokers.time.advance(1_000);
    expect(await brokers.committed(brokers.coordinatorId, 'g')).toBe(5);
    // The next coordinator loads the same offsets, from its state store or the log.
    const other = [1, 2, 3].find((id) => id !== brokers.coordinatorId);
    brokers.change({ leader: other ?? 0 });
    await brokers.awaitCoordinator();
    expect(await brokers.committed(brokers.coordinatorId, 'g')).toBe(5);
  });

  test('may begin while the markers of the previous one are in flight', async () => {
    const brokers = await setUp(1, 2, 3);
    const [leader = 0] = [1, 2, 3].filter((id) => id !== brokers.transactionCoordinatorId);
    brokers.changePartition({ leader });
    await brokers.time.advance(1_000);
    let producer = await brokers.initialize();
    const values = ['a', 'b', 'c', 'd'];
    for (const value of values) {
      expect((await brokers.write(leader, value, producer)).error).toBe('NONE');
      producer = await brokers.end(producer, 'commit');
    }
    await brokers.time.advance(1_000);
    expect(await brokers.committedValues(leader)).toEqual(values);
  });

  test('gets only one marker, however often the write of its completed state fails', async () => {
    const { brokers, coordinator, leader, producer } = await ledElsewhere();
    await brokers.write(leader, 'a', producer);
    const next = await brokers.end(producer, 'commit');
    brokers
      .disk(coordinator)
      .fail({ operation: 'pwrite', pathIncludes: '__transaction_state-0/', code: 'ENOSPC', times: 3 });
    await brokers.time.advance(5_000);
    expect(await brokers.write(leader, 'b', next)).toMatchObject({ error: 'NONE', baseOffset: 2 });
  });

  test('that is prepared is completed by the next coordinator', async () => {
    const { brokers, coordinator, leader, producer } = await ledElsewhere();
    expect((await brokers.write(leader, 'a', producer)).error).toBe('NONE');
    // The prepare record is committed through the third broker, but the markers are not delivered.
    for (const [from, to] of [
      [coordinator, leader],
      [leader, coordinator],
    ])
      brokers.network.block(`host${from}`, `host${to}`);
    await brokers.time.advance(30_000);
    const next = await brokers.end(producer, 'commit');
    expect(next.error).toBe('NONE');
    expect(await brokers.committedValues(leader)).toEqual([]);
    brokers.kill(coordinator);
    brokers.controller.fence(coordinator);
    await brokers.time.advance(5_000);
    brokers.network.healAll();
    await brokers.time.advance(5_000);
    expect(await brokers.committedValues(leader)).toEqual(['a']);
  });

  test('that is prepared is completed by a coordinator that has missed the epoch of another one', async () => {
    const { brokers, coordinator, leader, producer } = await ledElsewhere();
    await brokers.write(leader, 'a', producer);
    const { id: topicId } = brokers.log.image.topicByName(TRANSACTION_TOPIC)!;
    const { leaderEpoch } = brokers.log.image.partition(topicId, 0)!;
    // The marker of the other coordinator fences that of this one.
    const marker = { producerId: producer.producerId, producerEpoch: producer.producerEpoch + 1, endsEpoch: true };
    const partitions = [{ topic: TOPIC.name, partitions: [0] }];
    const end = { ...marker, outcome: 'commit', coordinatorEpoch: leaderEpoch + 1, decision: 1, partitions } as const;
    expect(await brokers.time.resolve(brokers.transactions(leader).writeEnds([end], 1_000))).toEqual(['NONE']);
    await brokers.end(producer, 'commit');
    await brokers.time.advance(1_000);
    // One delta has both changes, as after a metadata snapshot.
    const change = { type: 'PartitionChangeRecord', topicId, partitionId: 0 } as const;
    brokers.log.append([leader, coordinator].map((id) => ({ ...change, leader: id })));
    await brokers.time.advance(5_000);
    expect(brokers.transactions(coordinator).describe(ID)).toMatchObject({ value: { status: 'CompleteCommit' } });
  });

  test('is aborted when another producer takes over, and the previous producer is fenced', async () => {
    const brokers = await setUp(1);
    const former = await brokers.initialize();
    await brokers.write(1, 'a', former);
    const latter = await brokers.initialize();
    expect(latter.producerEpoch).toBeGreaterThan(former.producerEpoch);
    expect((await brokers.write(1, 'b', { ...former, sequence: 1 })).error).toBe('PRODUCER_FENCED');
    expect((await brokers.end(former, 'commit')).error).toBe('PRODUCER_FENCED');
    expect(await brokers.committedValues(1)).toEqual([]);
    expect(brokers.readCommitted(1).outcome?.lastStableOffset).toBe(2);
  });

  test('does not hang: late records do not open one, and one that times out is aborted', async () => {
    const brokers = await setUp(1);
    const old = await brokers.initialize();
    const add = { transactionalId: ID, partitions: [{ topic: 'events', partitions: [0] }], verifyOnly: false };
    await brokers.time.resolve(brokers.transactions(1).addPartitions({ ...add, ...old }));
    const client = { ...old, addsPartitions: false };
    expect((await brokers.write(1, 'a', client)).error).toBe('NONE');
    await brokers.time.resolve(
      brokers.transactions(1).endTransaction({ transactionalId: ID, ...old, outcome: 'abort', version: 0 }),
    );
    await brokers.time.advance(100);
    expect((await brokers.write(1, 'late', { ...client, sequence: 1 })).error).toBe('TRANSACTION_ABORTABLE');
    const producer = await brokers.initialize();
    await brokers.write(1, 'b', producer);
    await brokers.time.advance(59_000);
    const open = await brokers.fetched(1, 0, { isCommitted: true });
    await brokers.time.advance(12_000);
    const aborted = await brokers.fetched(1, 0, { isCommitted: true });
    expect([open.lastStableOffset, aborted.lastStableOffset]).toEqual([2, 4]);
    expect((await brokers.end(producer, 'commit')).error).toBe('PRODUCER_FENCED');
  });

  test('cannot write to a partition that was not added to it, where no marker would ever end it', async () => {
    const brokers = await setUp(1);
    const producer = await brokers.initialize();
    const partitions = [{ topic: 'events', partitions: [0, 99] }];
    const add = { transactionalId: ID, partitions, verifyOnly: false, ...producer };
    const requested = brokers.transactions(1).addPartitions(add);
    expect(await brokers.time.resolve(requested)).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    expect(brokers.transactions(1).describe(ID)).toMatchObject({ value: { status: 'Empty' } });
  });
});

describe('a transaction with a timeout of 60 s, if the wall clock is set back by an hour,', () => {
  async function opened() {
    const brokers = await setUp(1);
    const producer = await brokers.initialize();
    await brokers.write(1, 'a', producer);
    brokers.time.shiftWallClock(-3_600_000);
    return { brokers, producer };
  }

  test('is aborted in time', async () => {
    const { brokers, producer } = await opened();
    await brokers.time.advance(71_000);
    expect(await brokers.end(producer, 'commit')).toMatchObject({ error: 'PRODUCER_FENCED' });
  });

  test('is aborted by the next coordinator', async () => {
    const { brokers, producer } = await opened();
    brokers.kill(1);
    await brokers.start(1);
    await brokers.time.advance(75_000);
    expect(await brokers.end(producer, 'commit')).toMatchObject({ error: 'PRODUCER_FENCED' });
  });

  test('is not aborted early when the clock is corrected', async () => {
    const { brokers, producer } = await opened();
    await brokers.time.advance(20_000);
    brokers.time.shiftWallClock(3_600_000);
    await brokers.time.advance(20_000);
    expect(await brokers.end(producer, 'commit')).toMatchObject({ error: 'NONE' });
  });

  test('does not pass its age on to the next transaction', async () => {
    const { brokers, producer } = await opened();
    await brokers.time.advance(50_000);
    const next = await brokers.end(producer, 'commit');
    await brokers.write(1, 'b', next);
    await brokers.time.advance(50_000);
    expect(await brokers.end(next, 'commit')).toMatchObject({ error: 'NONE' });
  });
});
