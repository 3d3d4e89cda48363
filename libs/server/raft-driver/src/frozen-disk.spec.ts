import type { MetadataSnapshot } from './metadata-log';
import { DriverCluster, RecordingListener } from './testing/driver-cluster';

const OBSERVER = 101;
const BUFFER_BYTES = 64 * 1024;

/** Loads a snapshot batch by batch, as controllers and brokers do. */
class SteppingListener extends RecordingListener {
  loadedRecords = 0;

  override *onSnapshot({ batches }: MetadataSnapshot): Iterable<void> {
    for (const { records } of batches()) {
      this.loadedRecords += records.length;
      yield;
    }
  }
}

function padded(name: string | number, bytes = 4000): string {
  return `${name}`.padEnd(bytes, '.');
}

async function commitMany(cluster: DriverCluster, count: number): Promise<void> {
  for (let index = 0; index < count; index++) await cluster.commit(padded(`${cluster.time.clock.monotonicMs()}`));
}

async function withObserver(): Promise<DriverCluster> {
  const cluster = await DriverCluster.start({
    voters: [1, 2, 3],
    bufferBytes: BUFFER_BYTES,
    segmentBytes: 16 * 1024,
    persistsCommittedOffset: true,
  });
  await cluster.startObserver(OBSERVER);
  await cluster.commit('first');
  return cluster;
}

function expectNoBlockingOrFatal(cluster: DriverCluster): void {
  expect(cluster.blockingReads).toEqual([]);
  expect([...cluster.running.values()].flatMap(({ fatal }) => fatal)).toEqual([]);
}

describe('an observer whose disk is frozen', () => {
  it('keeps applying metadata after a restart, and follows a new leader', async () => {
    const cluster = await withObserver();
    await cluster.stop(OBSERVER);
    await cluster.run(OBSERVER, 'observer', [1, 2, 3]);
    await cluster.everywhere('first');
    cluster.disk(OBSERVER).stall();
    await commitMany(cluster, 5);
    await cluster.time.advance(30_000);
    const before = await cluster.activeWithin(5000);
    cluster.kill(before.nodeId);
    await cluster.activeWithin(10_000, before);
    await commitMany(cluster, 5);
    expect(cluster.node(OBSERVER).driver.health()).toBe(true);
    expectNoBlockingOrFatal(cluster);
    cluster.kill(OBSERVER, 'lose-unsynced');
    cluster.disk(OBSERVER).unstall();
    await cluster.run(OBSERVER, 'observer', [1, 2, 3]);
    await cluster.commit('last');
  });

  it('stops fetching when its write buffer is full, and catches up afterwards', async () => {
    const cluster = await withObserver();
    const { nodeId, epoch } = await cluster.activeWithin(5000);
    cluster.disk(OBSERVER).stall();
    for (let index = 0; index < 50; index++) {
      cluster.node(nodeId).driver.append(epoch, [Buffer.from(padded(index))]);
      await cluster.time.advance(100);
    }
    expect(cluster.queues.get(OBSERVER)?.queuedBytes).toBeGreaterThanOrEqual(BUFFER_BYTES);
    expect(cluster.queues.get(OBSERVER)?.queuedBytes).toBeLessThan(BUFFER_BYTES + 5000);
    cluster.disk(OBSERVER).unstall();
    await cluster.everywhere(padded(49));
    expect(cluster.node(OBSERVER).listener.values).toEqual(cluster.node(nodeId).listener.values);
    expectNoBlockingOrFatal(cluster);
  });

  it('leaves most of its write buffer to the log while it writes a snapshot', async () => {
    const cluster = await DriverCluster.start({ voters: [1], bufferBytes: 1024 * 1024 });
    const { driver } = await cluster.startObserver(OBSERVER);
    await cluster.commit('first');
    cluster.disk(OBSERVER).stall();
    const id = { offset: driver.logEndOffset(), epoch: driver.leader().epoch };
    const made = driver.createSnapshot(id, Array<Buffer>(500).fill(Buffer.alloc(4000)));
    await cluster.time.advance(1000);
    await commitMany(cluster, 2);
    cluster.disk(OBSERVER).unstall();
    expect((await cluster.time.resolve(made)).ok).toBe(true);
  });
});

describe('a voter whose disk is frozen', () => {
  it('acknowledges nothing', async () => {
    const cluster = await withObserver();
    const { nodeId, epoch } = await cluster.activeWithin(5000);
    const followers = [1, 2, 3].filter((id) => id !== nodeId);
    for (const id of followers) cluster.disk(id).stall();
    cluster.node(nodeId).driver.append(epoch, [Buffer.from('second')]);
    await cluster.time.advance(1000);
    expect(cluster.node(nodeId).listener.values).toEqual(['first']);
    for (const id of followers) cluster.disk(id).unstall();
    await cluster.everywhere('second');
  });

  it('resigns when it learns of a newer epoch, before it can persist that epoch', async () => {
    const cluster = await DriverCluster.start({ voters: [1, 2, 3], bufferBytes: BUFFER_BYTES });
    await cluster.commit('first');
    const { nodeId, epoch } = await cluster.activeWithin(5000);
    const others = [1, 2, 3].filter((id) => id !== nodeId);
    cluster.disk(nodeId).stall();
    // The followers' fetch timeout ends before the leader's check-quorum timeout.
    for (const id of others) cluster.network.block(`node-${id}`, `node-${nodeId}`);
    const hasSuccessor = (): boolean => others.some((id) => cluster.node(id).driver.leader().leaderId === id);
    while (!hasSuccessor()) await cluster.time.advance(10);
    const { events } = cluster.node(nodeId).listener;
    expect(events).not.toContain(`resigned ${epoch}`);
    cluster.network.healAll();
    await cluster.time.advance(1000);
    expect(events).toContain(`resigned ${epoch}`);
    expect(cluster.node(nodeId).driver.leader()).toEqual({ epoch });
    cluster.disk(nodeId).unstall();
    await cluster.commit('second');
  });
});

describe('the event loop waits for no read', () => {
  it('when replicas and listeners need records that have left the write buffer', async () => {
    const cluster = await withObserver();
    await commitMany(cluster, 40);
    const { nodeId } = await cluster.activeWithin(5000);
    const late = new RecordingListener();
    cluster.node(nodeId).driver.subscribe(late);
    await cluster.startObserver(102);
    await cluster.startObserver(103);
    await cluster.commit('last');
    for (const { values } of [late, cluster.node(102).listener, cluster.node(103).listener])
      expect(values).toEqual(cluster.node(nodeId).listener.values);
    expectNoBlockingOrFatal(cluster);
  });

  it('when snapshots are written, retained, fetched and loaded', async () => {
    const retention = { bytes: 1, ms: 3_600_000, periodMs: 1000 };
    const cluster = await DriverCluster.start({
      voters: [1],
      bufferBytes: BUFFER_BYTES,
      segmentBytes: 4096,
      retention,
    });
    await commitMany(cluster, 2);
    await cluster.snapshot(1);
    await commitMany(cluster, 2);
    await cluster.stop(1);
    const { driver, listener } = await cluster.run(1, 'voter');
    const { epoch } = await cluster.activeWithin(5000);
    await cluster.commit('covered');
    const id = { offset: driver.logEndOffset(), epoch };
    await commitMany(cluster, 20);
    await cluster.time.resolve(driver.createSnapshot(id, Array<Buffer>(700).fill(Buffer.alloc(4000))));
    await cluster.time.advance(2000);
    expect(cluster.snapshotFiles(1)).toHaveLength(1);
    const stepping = new SteppingListener();
    const observer = await cluster.startObserver(OBSERVER, [1], undefined, stepping);
    await cluster.commit('last');
    expect(stepping.loadedRecords).toBe(700);
    expect(observer.listener.values).toEqual(listener.values.slice(-21));
    expectNoBlockingOrFatal(cluster);
  });

  it('when a restarted voter truncates its log', async () => {
    const cluster = await withObserver();
    await cluster.stop(OBSERVER);
    const before = await cluster.activeWithin(5000);
    const followers = [1, 2, 3].filter((id) => id !== before.nodeId);
    for (const id of followers) cluster.kill(id);
    cluster.node(before.nodeId).driver.append(before.epoch, [Buffer.from('lost')]);
    await cluster.time.advance(100);
    cluster.kill(before.nodeId);
    for (const id of followers) await cluster.run(id, 'voter');
    await cluster.activeWithin(10_000, before);
    const { listener } = await cluster.run(before.nodeId, 'voter');
    await cluster.commit('last');
    expect(listener.values).toEqual(['first', 'last']);
    expectNoBlockingOrFatal(cluster);
  });
});
