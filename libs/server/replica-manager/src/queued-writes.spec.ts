import { offset, NO_EPOCH, uuidFromBytes } from '@milena/model';
import { encodeBatch } from '@milena/record-batch';
import type { AppendOutcome } from './produce/append-request';
import { ReplicaFixture } from './testing/replica-fixture';

const OTHER = { name: 'other', id: uuidFromBytes(Buffer.alloc(16, 9)) };

async function startCluster(replicas: readonly number[], config: Record<string, string> = {}, directories = ['/data']) {
  const cluster = new ReplicaFixture({ executor: 'thread', config, directories });
  await cluster.start(...replicas);
  cluster.createTopic(replicas);
  await cluster.time.advance(100);
  await cluster.produced(1, ['first']);
  return cluster;
}

/** Creates a second topic, which a broker with two log directories puts into the second one. */
async function createOtherTopic(cluster: ReplicaFixture, replicas: readonly number[]) {
  const records = cluster.topicRecords(replicas).map((record) => ({ ...record, topicId: OTHER.id }));
  cluster.log.append(
    records.map((record) => (record.type === 'TopicRecord' ? { ...record, name: OTHER.name } : record)),
  );
  await cluster.time.advance(100);
  return async (): Promise<{ readonly error: string | undefined; readonly tookMs: number }> => {
    const { time } = cluster;
    const beganMs = time.nowMs();
    const header = { baseOffset: offset(0), partitionLeaderEpoch: NO_EPOCH, timestamp: time.clock.wallMs() };
    const batches = encodeBatch({ ...header, records: [{ value: Buffer.from('x') }] });
    const entries = [{ topicPartition: { topic: OTHER.name, partition: 0 }, batches }];
    let outcome: AppendOutcome | undefined;
    cluster
      .broker(1)
      .server.context.replicaManager.append(
        { acks: -1, timeoutMs: 30_000, entries, onWaiting() {}, onWork() {}, trace: undefined },
        ([first]) => (outcome = first),
      );
    await time.runUntil(() => outcome !== undefined, 60_000);
    return { error: outcome?.error, tookMs: time.nowMs() - beganMs };
  };
}

describe('a broker whose writes are queued', () => {
  it.each([1, -1] as const)(
    'acknowledges neither a batch nor its duplicate before the write, with acks=%d',
    async (acks) => {
      const cluster = await startCluster([1]);
      cluster.writer(1).pause();
      const produce = () => cluster.produce(1, ['second'], { acks, producer: { id: 7, sequence: 0 } });
      const original = produce();
      const duplicate = produce();
      await cluster.time.advance(1000);
      expect({ original, duplicate }).toEqual({ original: {}, duplicate: {} });
      expect(await cluster.readable(1)).toEqual(['first']);
      cluster.writer(1).resume();
      await cluster.time.advance(10);
      const written = { outcome: { error: 'NONE', baseOffset: 1 } };
      expect({ original, duplicate }).toMatchObject({ original: written, duplicate: written });
      cluster.kill(1);
      await cluster.start(1);
      cluster.changePartition({ leader: 1 });
      await cluster.time.advance(100);
      expect(await cluster.readable(1)).toEqual(['first', 'second']);
    },
  );

  it.each([
    ['the leader', 1],
    ['a follower', 2],
  ])('commits nothing that %s has not written', async (_who, frozen) => {
    const cluster = await startCluster([1, 2]);
    cluster.writer(frozen).pause();
    const response = cluster.produce(1, ['second']);
    await cluster.time.advance(2000);
    expect({ response, readable: await cluster.readable(1) }).toEqual({ response: {}, readable: ['first'] });
    cluster.writer(frozen).resume();
    await cluster.time.advance(10);
    expect(response.outcome?.error).toBe('NONE');
  });

  it('serves a follower from the queue', async () => {
    const cluster = await startCluster([1, 2]);
    cluster.writer(1).pause();
    cluster.produce(1, ['second']);
    await cluster.time.advance(100);
    cluster.changePartition({ leader: 2, isr: [2] });
    await cluster.time.advance(100);
    expect(await cluster.readable(2)).toEqual(['first', 'second']);
  });

  it.each([
    ['the leader', 1],
    ['a follower', 2],
  ])('keeps the other log directory fast while one of %s is frozen', async (_who, frozen) => {
    const cluster = await startCluster([1, 2], { 'log.dir.write.buffer.bytes': '4096' }, ['/data', '/more']);
    const produceToOther = await createOtherTopic(cluster, [1, 2]);
    cluster.writer(frozen).pause();
    // Long enough for the reports of the stall, each of which ends a long poll.
    for (const endMs = cluster.time.nowMs() + 9000; cluster.time.nowMs() < endMs;) {
      if (endMs - cluster.time.nowMs() > 8900) cluster.produce(1, ['x'.repeat(1000)]);
      const { error, tookMs } = await produceToOther();
      expect({ error, isFast: tookMs < 30 }).toEqual({ error: 'NONE', isFast: true });
      await cluster.time.advance(5);
    }
  });

  it('keeps the other log directory fast while that of a follower is slow', async () => {
    const cluster = await startCluster([1, 2], {}, ['/data', '/more']);
    const produceToOther = await createOtherTopic(cluster, [1, 2]);
    for (let round = 0; round < 40; round += 1) {
      cluster.writer(2).pause();
      const response = cluster.produce(1, ['x']);
      const other = produceToOther();
      cluster.time.timers.after(15 + round / 2, () => cluster.writer(2).resume());
      await other;
      await cluster.time.runUntil(() => response.outcome !== undefined, 100);
      const { tookMs } = await produceToOther();
      expect({ round, error: response.outcome?.error, isFast: tookMs < 30 }).toEqual({
        round,
        error: 'NONE',
        isFast: true,
      });
    }
  });

  it('holds back producers while the write buffer is full, and then appends their batches in order', async () => {
    const cluster = await startCluster([1], { 'log.dir.write.buffer.bytes': '4096' });
    cluster.writer(1).pause();
    const values = Array.from({ length: 50 }, (_, index) => `${index}`.padEnd(1000));
    const responses = values.map((value) => cluster.produce(1, [value]));
    await cluster.time.advance(1000);
    cluster.writer(1).resume();
    await cluster.time.advance(1000);
    expect(new Set(responses.map(({ outcome }) => outcome?.error))).toEqual(new Set(['NONE']));
    expect(await cluster.readable(1)).toEqual(['first', ...values]);
  });

  it('rejects the producers that it holds back once the disk is overdue', async () => {
    const cluster = await startCluster([1], { 'log.dir.write.buffer.bytes': '4096' });
    cluster.writer(1).pause();
    const responses = Array.from({ length: 6 }, () => cluster.produce(1, ['x'.repeat(1500)]));
    const errors = () => responses.map(({ outcome }) => outcome?.error ?? 'waits');
    await cluster.time.advance(4000);
    expect(new Set(errors())).toEqual(new Set(['waits']));
    await cluster.time.advance(1100);
    const rejected = Array.from({ length: 3 }, () => 'KAFKA_STORAGE_ERROR');
    expect(errors()).toEqual(['waits', 'waits', 'waits', ...rejected]);
  });

  it('completes a write that found the disk full once there is space, and serves reads meanwhile', async () => {
    const cluster = await startCluster([1]);
    const disk = cluster.disk(1);
    disk.setCapacity(disk.usedBytes() + 10);
    const response = cluster.produce(1, ['second']);
    await cluster.time.advance(3000);
    expect({ response, readable: await cluster.readable(1) }).toEqual({ response: {}, readable: ['first'] });
    expect((await cluster.produced(1, ['third'])).error).toBe('KAFKA_STORAGE_ERROR');
    disk.setCapacity(Infinity);
    await cluster.time.advance(3000);
    expect(response.outcome?.error).toBe('NONE');
    await cluster.produced(1, ['fourth']);
    expect(await cluster.readable(1)).toEqual(['first', 'second', 'fourth']);
  });

  it('shuts down without a fatal error while a write waits for space, which it has not acknowledged', async () => {
    const cluster = await startCluster([1]);
    const disk = cluster.disk(1);
    disk.setCapacity(disk.usedBytes() + 10);
    const response = cluster.produce(1, ['second']);
    await cluster.time.advance(1000);
    const { fatal } = cluster.broker(1);
    await cluster.time.resolve(cluster.broker(1).server.stop());
    expect(fatal).toEqual([]);
    expect(response.outcome?.error).not.toBe('NONE');
  });

  it('frees space by retention while the disk cannot even create the next segment', async () => {
    const cluster = new ReplicaFixture({ executor: 'thread', config: { 'log.retention.check.interval.ms': '1000' } });
    await cluster.start(1);
    cluster.createTopic([1], {}, { 'segment.ms': '10', 'retention.ms': '5000' });
    for (const value of ['a', 'b', 'c']) {
      await cluster.time.advance(100);
      await cluster.produced(1, [value]);
    }
    await cluster.time.advance(1000);
    const disk = cluster.disk(1);
    const [dir] = disk.list('/data').filter((name) => disk.isDirectory(`/data/${name}`));
    const segments = () => disk.list(`/data/${dir}`).filter((name) => name.includes('.log'));
    expect(segments()).toHaveLength(3);
    disk.fail({ operation: 'open', code: 'ENOSPC', pathIncludes: '3.log' });
    await cluster.time.advance(10_000);
    expect(segments()).toEqual(['00000000000000000002.log']);
  });

  it('fails the requests that wait for a write that has failed', async () => {
    const cluster = await startCluster([1]);
    cluster.disk(1).fail({ operation: 'pwrite', code: 'EIO' });
    expect((await cluster.produced(1, ['second'], { acks: 1 })).error).toBe('KAFKA_STORAGE_ERROR');
  });
});
