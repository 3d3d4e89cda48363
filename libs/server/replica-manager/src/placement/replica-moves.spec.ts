import { NO_TIMESTAMP, ZERO_OFFSET, ZERO_UUID } from '@milena/model';
import { encodeBatch } from '@milena/record-batch';
import { TOPIC } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

const PARTITION = { topic: TOPIC.name, partition: 0 };

/** Starts one broker with two log directories and a non-empty topic in the first. */
async function setUp(
  config: Readonly<Record<string, string>> = {},
  executor: 'thread' | 'same-thread' = 'same-thread',
): Promise<ReplicaFixture> {
  const made = new ReplicaFixture({ directories: ['/data', '/b'], config, executor });
  await made.start(1);
  made.createTopic([1]);
  await made.time.advance(100);
  expect((await made.produced(1, ['a', 'b'])).error).toBe('NONE');
  return made;
}

function place(from: ReplicaFixture, path: string): string {
  return from.broker(1).server.context.logDirectories.alterReplicaLogDir(PARTITION, path);
}

/** Returns the partition's directories, with the ids removed from their names. */
function dirs(from: ReplicaFixture): readonly string[] {
  const names = ['/data', '/b'].flatMap((path) =>
    from
      .disk(1)
      .list(path)
      .map((name) => `${path}/${name}`),
  );
  return names.filter((name) => name.includes(TOPIC.name)).map((name) => name.replace(/\.[0-9a-f]{32}/, ''));
}

describe('a replica move between log directories', () => {
  it('completes while the replica is written to, and is reported to the controller', async () => {
    const broker = await setUp({ 'replica.alter.log.dirs.io.max.bytes.per.second': '100' });
    expect(place(broker, '/b')).toBe('NONE');
    const [, target] = broker.broker(1).server.context.logDirectories.describe();
    expect(target?.replicas).toEqual([
      { topicPartition: PARTITION, sizeInBytes: expect.any(Number), offsetLag: 0, isFuture: true },
    ]);
    for (const value of ['c', 'd', 'e']) {
      await broker.time.advance(100);
      expect((await broker.produced(1, [value])).error).toBe('NONE');
    }
    expect(dirs(broker)).toEqual(['/data/events-0', '/b/events-0-future']);
    await broker.time.advance(5_000);
    expect(dirs(broker)).toEqual(['/data/events-0-delete', '/b/events-0']);
    await broker.produced(1, ['f']);
    expect(await broker.readable(1)).toEqual(['a', 'b', 'c', 'd', 'e', 'f']);
    expect(broker.partition.directories).toEqual([broker.directoryIds(1)[1]]);
    await broker.time.advance(60_000);
    expect(dirs(broker)).toEqual(['/b/events-0']);
  });

  it('is cancelled when the original directory is requested before it completes', async () => {
    const broker = await setUp({ 'replica.alter.log.dirs.io.max.bytes.per.second': '10' });
    place(broker, '/b');
    expect(place(broker, '/data')).toBe('NONE');
    await broker.time.advance(30_000);
    expect(dirs(broker)).toEqual(['/data/events-0']);
    expect(await broker.readable(1)).toEqual(['a', 'b']);
  });

  it('out of a full directory proceeds while moves into it wait for free space', async () => {
    const broker = await setUp();
    const others = [1, 2, 3, 4].map((partition) => ({ topic: TOPIC.name, partition }));
    const state = { ...broker.partition, directories: [broker.directoryIds(1)[1]!] };
    broker.log.append(
      others.map(({ partition }) => ({ ...state, type: 'PartitionRecord', topicId: TOPIC.id, partitionId: partition })),
    );
    await broker.time.advance(100);
    const { replicaManager, logDirectories } = broker.broker(1).server.context;
    const batches = () =>
      encodeBatch({
        baseOffset: ZERO_OFFSET,
        partitionLeaderEpoch: 0,
        timestamp: NO_TIMESTAMP,
        records: [{ value: null }],
      });
    const entries = others.map((topicPartition) => ({ topicPartition, batches: batches() }));
    replicaManager.append({ acks: 1, timeoutMs: 1_000, entries, onWaiting() {}, onWork() {} }, () => undefined);
    broker.disk(1).space = (path) => ({ totalBytes: 2 ** 30, freeBytes: path === '/data' ? 0 : 2 ** 30 });
    await broker.time.advance(1_000);
    for (const topicPartition of others)
      expect(logDirectories.alterReplicaLogDir(topicPartition, '/data')).toBe('NONE');
    expect(place(broker, '/b')).toBe('NONE');
    await broker.time.advance(5_000);
    expect(dirs(broker)).toEqual(expect.arrayContaining(['/b/events-0', '/data/events-4-future']));
  });

  it('waits while the target is nearly full, which gets no new replica either', async () => {
    const broker = await setUp({ 'log.dir.reserve.bytes': `${2 ** 24}` });
    broker.disk(1).space = (path) => ({ totalBytes: 2 ** 30, freeBytes: path === '/b' ? 2 ** 25 : 2 ** 30 });
    await broker.time.advance(1_000);
    expect(place(broker, '/b')).toBe('NONE');
    const created = { ...broker.partition, topicId: TOPIC.id, partitionId: 1, directories: [ZERO_UUID] };
    broker.log.append([{ ...created, type: 'PartitionRecord' }]);
    await broker.time.advance(5_000);
    const [source, target] = broker.broker(1).server.context.logDirectories.describe();
    expect([source?.replicas, target?.replicas]).toMatchObject([{ length: 2 }, [{ sizeInBytes: 0, isFuture: true }]]);
  });

  it('is aborted when the target directory fails', async () => {
    const broker = await setUp();
    broker.disk(1).fail({ operation: 'pwrite', code: 'EIO', pathIncludes: '/b/' });
    place(broker, '/b');
    await broker.time.advance(1_000);
    const [source, target] = broker.broker(1).server.context.logDirectories.describe();
    expect([source?.replicas.length, target?.space]).toEqual([1, undefined]);
    expect((await broker.produced(1, ['c'])).error).toBe('NONE');
    expect(place(broker, '/b')).toBe('KAFKA_STORAGE_ERROR');
  });

  it.each(['process', 'power'] as const)("loses no records, whenever the broker's %s fails", async (mode) => {
    for (let moment = 0; moment < 40; moment += 1) {
      const broker = await setUp({ 'log.flush.interval.messages': '1' });
      place(broker, '/b');
      const steps = { count: 0 };
      while (steps.count < moment) {
        steps.count += 1;
        await broker.time.advance(0);
      }
      const acknowledged = ['a', 'b'];
      if ((await broker.produced(1, [`${moment}`])).error === 'NONE') acknowledged.push(`${moment}`);
      broker.kill(1, mode);
      await broker.start(1);
      await broker.time.advance(5_000);
      expect(await broker.readable(1)).toEqual(acknowledged);
      const left = dirs(broker).filter((name) => !name.endsWith('-delete'));
      // A power failure may lose the future log, and with it the move.
      expect(left).toEqual([mode === 'process' || left[0] === '/b/events-0' ? '/b/events-0' : '/data/events-0']);
    }
  });
});

describe('a replica move between log directories with writer threads', () => {
  const directoriesOf = (from: ReplicaFixture) => from.broker(1).server.replicas().directories.all;
  const partitionOf = (from: ReplicaFixture) => from.broker(1).server.replicas().hosted.byId(TOPIC.id, 0)!;
  /** Freezes the target directory in the turn in which the partition switches to it. */
  function freezeAtSwitch(broker: ReplicaFixture): void {
    const { logs } = directoriesOf(broker)[1]!;
    const promote = logs.promoteFuture.bind(logs);
    logs.promoteFuture = (...args) => (broker.writer(1, '/b').pause(), promote(...args));
  }

  it('completes under load without a blocking read', async () => {
    const broker = await setUp({ 'log.dir.write.buffer.bytes': `${1 << 20}` }, 'thread');
    const values = ['a', 'b', ...['c', 'd', 'e'].map((value) => value.repeat(500_000))];
    for (const value of values.slice(2)) await broker.produced(1, [value]);
    broker.kill(1, 'process');
    await broker.start(1);
    await broker.time.advance(5_000);
    place(broker, '/b');
    while (values.length < 100 && partitionOf(broker).directory.path === '/data') {
      broker.produce(1, [`${values.length}`]);
      values.push(`${values.length}`);
      await broker.time.advance(0.05);
    }
    expect(values.length).toBeLessThan(100);
    await broker.time.advance(100);
    expect(directoriesOf(broker).map(({ logs }) => logs.queue.blockingReads)).toEqual([0, 0]);
    expect(await broker.readable(1)).toEqual(values);
  });

  it('acknowledges what the stalled source lacks only once the future log is renamed on disk', async () => {
    const broker = await setUp({}, 'thread');
    broker.writer(1).pause();
    const response = broker.produce(1, ['c']);
    freezeAtSwitch(broker);
    place(broker, '/b');
    await broker.time.advance(1_000);
    expect([partitionOf(broker).directory.path, response.outcome]).toEqual(['/b', undefined]);
    broker.writer(1, '/b').resume();
    await broker.time.advance(1);
    expect(response.outcome?.error).toBe('NONE');
    broker.kill(1, 'process');
    await broker.start(1);
    await broker.time.advance(5_000);
    expect(await broker.readable(1)).toEqual(['a', 'b', 'c']);
  });

  it('does not take back an acknowledgement above the high watermark', async () => {
    const config = { 'replica.alter.log.dirs.io.max.bytes.per.second': '100' };
    const broker = new ReplicaFixture({ directories: ['/data', '/b'], config, executor: 'thread' });
    for (const id of [1, 2]) await broker.start(id);
    broker.createTopic([1, 2]);
    await broker.time.advance(100);
    broker.writer(2).pause();
    await broker.produced(1, ['a'], { acks: 1 });
    place(broker, '/b');
    // The switch copies the last of these records, and so begins with a write that is still queued.
    for (let count = 0; count < 10; count += 1) {
      await broker.time.advance(500);
      expect((await broker.produced(1, ['b'], { acks: 1 })).error).toBe('NONE');
    }
    expect(dirs(broker)).toEqual(['/data/events-0-delete', '/b/events-0']);
  });

  it('back to the source waits until the stalled target has replaced the old log', async () => {
    const broker = await setUp({}, 'thread');
    freezeAtSwitch(broker);
    place(broker, '/b');
    await broker.time.advance(100);
    expect(place(broker, '/data')).toBe('NONE');
    await broker.time.advance(1_000);
    broker.writer(1, '/b').resume();
    await broker.time.advance(2_000);
    expect([partitionOf(broker).directory.path, await broker.readable(1)]).toEqual(['/data', ['a', 'b']]);
    expect(directoriesOf(broker).map(({ failure }) => failure)).toEqual([undefined, undefined]);
  });

  it('retains the old log while the target is full after the switch', async () => {
    const broker = await setUp({}, 'thread');
    const { logs } = directoriesOf(broker)[1]!;
    const promote = logs.promoteFuture.bind(logs);
    logs.promoteFuture = (...args) => {
      broker.disk(1).fail({ operation: 'rename', code: 'ENOSPC', pathIncludes: '/b/' });
      promote(...args);
    };
    place(broker, '/b');
    await broker.time.advance(1_000);
    expect(dirs(broker)).toEqual(['/data/events-0', '/b/events-0-future']);
    broker.disk(1).clearFaults();
    await broker.time.advance(2_000);
    expect(dirs(broker)).toEqual(['/data/events-0-delete', '/b/events-0']);
  });
});
