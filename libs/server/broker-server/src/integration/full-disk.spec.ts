import { TOPIC } from '@milena/replica-manager/testing';
import { BrokerFixture } from '../testing/broker-fixture';

const LOOK_MS = 1_000;
const RESERVE = 10_000;

async function setUp(brokers: readonly number[], topicConfig: Record<string, string> = {}): Promise<BrokerFixture> {
  const made = new BrokerFixture({ config: { 'log.dir.reserve.bytes': `${RESERVE}` } });
  await made.start(...brokers);
  made.createTopic(brokers, {}, topicConfig);
  await made.time.advance(100);
  expect((await made.produced(brokers[0] ?? 0, ['before'])).error).toBe('NONE');
  return made;
}

/** Fills a broker's disk until `freeBytes` remain. */
function leave(fixture: BrokerFixture, id: number, freeBytes: number): void {
  const disk = fixture.disk(id);
  disk.setCapacity(disk.usedBytes() + freeBytes);
}

describe('a broker whose disk fills up', () => {
  it('rejects produce requests at the reserve, serves fetches, and accepts records again when space is freed', async () => {
    const full = await setUp([1]);
    leave(full, 1, RESERVE - 1);
    await full.time.advance(LOOK_MS);
    expect(await full.produced(1, ['rejected'])).toMatchObject({
      error: 'KAFKA_STORAGE_ERROR',
      message: 'The disk of the log directory is full.',
    });
    const { server, fatal } = full.broker(1);
    expect([server.ready, server.acceptsProduce]).toEqual([true, false]);
    expect(await full.readable(1)).toEqual(['before']);
    leave(full, 1, 2 * RESERVE);
    await full.time.advance(LOOK_MS);
    expect((await full.produced(1, ['after'])).error).toBe('NONE');
    expect(await full.readable(1)).toEqual(['before', 'after']);
    expect([server.acceptsProduce, fatal]).toEqual([true, []]);
  });

  it('acknowledges a write that has failed with ENOSPC once it fits, and rejects others meanwhile', async () => {
    const full = await setUp([1]);
    full.disk(1).fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: '.log' });
    const response = full.produce(1, ['waits']);
    await full.time.advance(LOOK_MS / 2);
    expect((await full.produced(1, ['rejected'])).error).toBe('KAFKA_STORAGE_ERROR');
    expect(response.outcome).toBeUndefined();
    expect(await full.readable(1)).toEqual(['before']);
    full.disk(1).clearFaults();
    await full.time.advance(2 * LOOK_MS);
    expect(response.outcome?.error).toBe('NONE');
    expect((await full.produced(1, ['after'])).error).toBe('NONE');
    expect(await full.readable(1)).toEqual(['before', 'waits', 'after']);
    expect(full.broker(1).fatal).toEqual([]);
  });

  it('stops with the error of the retry, not ENOSPC, when that fails in another way', async () => {
    const full = await setUp([1]);
    for (const code of ['ENOSPC', 'EIO'])
      full.disk(1).fail({ operation: 'pwrite', code, pathIncludes: '.log', times: 1 });
    expect((await full.produced(1, ['rejected'])).error).toBe('KAFKA_STORAGE_ERROR');
    expect(full.broker(1).fatal).toEqual([expect.objectContaining({ code: 'EIO' })]);
  });

  it('stops instead of retrying when an fsync fails with ENOSPC, as on a thinly provisioned volume', async () => {
    const full = await setUp([1], { 'flush.messages': '1' });
    full.disk(1).fail({ operation: 'fdatasync', code: 'ENOSPC', pathIncludes: '.log', times: 1 });
    expect((await full.produced(1, ['rejected'])).error).toBe('KAFKA_STORAGE_ERROR');
    expect(full.broker(1).fatal).toEqual([expect.objectContaining({ code: 'ENOSPC' })]);
  });

  it('acknowledges a write that needs an fsync as soon as there is enough free space to complete it', async () => {
    const full = await setUp([1], { 'flush.messages': '1' });
    full.changePartition({ leader: 1 });
    await full.time.advance(100);
    full.disk(1).fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: 'leader-epoch-checkpoint' });
    const response = full.produce(1, ['waits']);
    await full.time.advance(3 * LOOK_MS);
    expect(response.outcome).toBeUndefined();
    full.disk(1).clearFaults();
    await full.time.advance(LOOK_MS);
    expect(response.outcome?.error).toBe('NONE');
    expect(full.broker(1).fatal).toEqual([]);
  });

  it('stops replicating, leaves the ISR, and rejoins with all records', async () => {
    const full = await setUp([1, 2]);
    leave(full, 2, 100);
    await full.time.advance(LOOK_MS);
    const response = full.produce(1, ['more'], { timeoutMs: 60_000 });
    await full.time.advance(1_000);
    expect(response.outcome).toBeUndefined();
    await full.time.runUntil(() => response.outcome !== undefined, 60_000);
    expect([response.outcome?.error, full.partition.isr]).toEqual(['NONE', [1]]);
    leave(full, 2, 2 * RESERVE);
    await full.time.runUntil(() => full.partition.isr.length === 2, 10_000);
    full.changePartition({ leader: 2 });
    await full.time.advance(100);
    expect(await full.readable(2)).toEqual(['before', 'more']);
    expect(full.broker(2).fatal).toEqual([]);
  });

  it('copies the replica of a reassignment only while twice the reserve stays free', async () => {
    const full = await setUp([1]);
    await full.start(2);
    leave(full, 2, 2.5 * RESERVE);
    expect((await full.produced(1, ['x'.repeat(1.8 * RESERVE)])).error).toBe('NONE');
    await full.time.advance(LOOK_MS);
    const directories = [1, 2].flatMap((id) => full.directoryIds(id));
    const adding = { replicas: [1, 2], addingReplicas: [2], directories };
    full.log.append([{ type: 'PartitionChangeRecord', topicId: TOPIC.id, partitionId: 0, ...adding }]);
    await full.time.advance(5 * LOOK_MS);
    expect([full.partition.isr, full.broker(2).server.acceptsProduce]).toEqual([[1], true]);
    leave(full, 2, 4 * RESERVE);
    expect(await full.time.runUntil(() => full.partition.isr.length === 2, 10_000)).toBe(true);
  });

  it('deletes the records that the leader has deleted, although it cannot append as a follower', async () => {
    const full = await setUp([1, 2], { 'segment.ms': '1000' });
    await full.time.advance(2_000);
    expect((await full.produced(1, ['in the second segment'])).error).toBe('NONE');
    const segments = () =>
      full
        .disk(2)
        .list('/data/events-0')
        .filter((name) => name.endsWith('.log'));
    expect(segments()).toHaveLength(2);
    leave(full, 2, 100);
    await full.time.advance(LOOK_MS);
    full.produce(1, ['does not fit']);
    const topicPartition = { topic: 'events', partition: 0 };
    full.broker(1).server.context.replicaManager.deleteRecords({ topicPartition, before: 1 });
    await full.time.advance(5_000);
    expect(segments()).toEqual(['00000000000000000001.log']);
  });

  it('accepts the first records of a new partition once space is freed', async () => {
    const full = new BrokerFixture();
    await full.start(1);
    full.disk(1).fail({ operation: 'makeDirectory', code: 'ENOSPC', pathIncludes: 'events-0' });
    full.createTopic([1]);
    await full.time.advance(3 * LOOK_MS);
    expect((await full.produced(1, ['early'])).error).toBe('REQUEST_TIMED_OUT');
    full.disk(1).clearFaults();
    await full.time.advance(2 * LOOK_MS);
    expect((await full.produced(1, ['first'])).error).toBe('NONE');
    expect(full.broker(1).fatal).toEqual([]);
  });
});

describe('a log directory that fails in a process with other roles', () => {
  it('goes offline, and other brokers take over its leaderships', async () => {
    const failing = new BrokerFixture({ staysWithoutLogs: true });
    await failing.start(1, 2);
    failing.createTopic([1, 2]);
    await failing.time.advance(100);
    expect((await failing.produced(1, ['before'])).error).toBe('NONE');
    failing.disk(1).fail({ operation: 'pwrite', code: 'EROFS', pathIncludes: '.log' });
    // The follower gets the record from the queue, and commits it as the next leader.
    expect((await failing.produced(1, ['handed over'])).error).toBe('NONE');
    await failing.time.runUntil(() => failing.partition.leader === 2, 10_000);
    await failing.time.advance(100);
    expect((await failing.produced(2, ['after'])).error).toBe('NONE');
    expect(await failing.readable(2)).toEqual(['before', 'handed over', 'after']);
    const { server, fatal } = failing.broker(1);
    expect(server.directoryFailure).toMatchObject({ code: 'EROFS' });
    expect([server.ready, server.context.logDirectories.describe()[0]?.space, fatal]).toEqual([false, undefined, []]);
  });
});
