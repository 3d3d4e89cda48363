import { addOffset } from '@milena/model';
import { CLUSTER_ID, DriverCluster } from '../testing/driver-cluster';

/** Retains only the latest snapshot and the log after it. */
const KEEP_LITTLE = { bytes: 1, ms: undefined };
const CLEANING_MS = 61_000;
/** More records than are written in one time slice. */
const RECORDS = 10_000;

async function started(options: Partial<ConstructorParameters<typeof DriverCluster>[0]> = {}): Promise<DriverCluster> {
  const cluster = await DriverCluster.start({
    voters: [1, 2, 3],
    retention: KEEP_LITTLE,
    segmentBytes: 256,
    ...options,
  });
  await cluster.activeWithin(5000);
  return cluster;
}

async function commitAll(cluster: DriverCluster, values: readonly string[]): Promise<void> {
  for (const value of values) await cluster.commit(value);
}

/** Writes two snapshots on each node, then waits for retention to advance the log start offset to the second. */
async function cleaned(cluster: DriverCluster, nodeIds: readonly number[]): Promise<void> {
  for (const value of ['first', 'second']) {
    await commitAll(cluster, [`${value} a`, `${value} b`]);
    for (const nodeId of nodeIds) expect((await cluster.snapshot(nodeId)).outcome.ok).toBe(true);
  }
  await cluster.time.advance(CLEANING_MS);
}

/** Base offset of node 1's first segment. */
function logStart(cluster: DriverCluster): number {
  const files = cluster.disk(1).list('/data/__cluster_metadata-0');
  return Number(files.filter((name) => name.endsWith('.log'))[0]?.slice(0, 20));
}

describe('snapshots that a node writes', () => {
  it('replace the log before them: a restarted node loads the latest one and then the rest of the log', async () => {
    const cluster = await started({ voters: [1] });
    await commitAll(cluster, ['a', 'b']);
    const { id, outcome } = await cluster.snapshot(1);
    expect(outcome).toEqual({ ok: true, value: undefined });
    await cluster.commit('c');
    await cluster.stop(1);
    await cluster.run(1, 'voter');
    await cluster.everywhere('c');
    const { listener } = cluster.node(1);
    expect(listener.values).toEqual(['a', 'b', 'c']);
    expect(listener.events.slice(0, 2)).toEqual([`snapshot ${id.offset}-${id.epoch}`, 'committed c']);
  });

  it('are rejected if they are not newer, or end above the high watermark or inside a batch', async () => {
    const cluster = await started({ voters: [1] });
    await cluster.commit('a');
    const { id } = await cluster.snapshot(1);
    const { driver } = cluster.node(1);
    for (const wrong of [id, { ...id, offset: 99 }, { offset: 1, epoch: 7 }]) {
      const rejected = await cluster.time.resolve(driver.createSnapshot(wrong as typeof id, []));
      expect(rejected).toMatchObject({ ok: false, error: { code: 'INVALID_REQUEST' } });
    }
    expect(cluster.snapshotFiles(1)).toHaveLength(1);
  });

  it('KAFKA-15312: survive a power failure once they are written', async () => {
    const cluster = await started({ voters: [1] });
    await commitAll(cluster, ['a', 'b']);
    const { id } = await cluster.snapshot(1);
    cluster.kill(1, 'lose-unsynced');
    await cluster.run(1, 'voter');
    await cluster.everywhere('b');
    expect(cluster.node(1).listener.events[0]).toBe(`snapshot ${id.offset}-${id.epoch}`);
  });

  it('KAFKA-12155: allow the log before them to be deleted, and the latest one is retained', async () => {
    const cluster = await started({ voters: [1] });
    await cleaned(cluster, [1]);
    expect(cluster.snapshotFiles(1)).toHaveLength(1);
    expect(logStart(cluster)).toBeGreaterThan(0);
    await cluster.stop(1);
    await cluster.run(1, 'voter');
    await cluster.everywhere('second b');
    expect(cluster.node(1).listener.values).toEqual(['first a', 'first b', 'second a', 'second b']);
    await cluster.commit('after');
  });

  it('are deleted one by one when they exceed the retention time, and not earlier', async () => {
    const ageMs = 3_600_000;
    const cluster = await started({ voters: [1], retention: { bytes: 1e9, ms: ageMs } });
    const taken = async (value: string): Promise<number> => {
      await commitAll(cluster, [`${value} a`, `${value} b`]);
      const writtenAtMs = cluster.time.clock.wallMs();
      await cluster.snapshot(1);
      return writtenAtMs;
    };
    const firstMs = await taken('first');
    await cluster.time.advance(ageMs / 2);
    const secondMs = await taken('second');
    await taken('third');
    const [first = '', second = '', third = ''] = cluster.snapshotFiles(1);
    const until = (ms: number): Promise<void> => cluster.time.advance(ms - cluster.time.clock.wallMs());
    await until(firstMs + ageMs);
    expect(cluster.snapshotFiles(1)).toEqual([first, second, third]);
    expect(logStart(cluster)).toBe(0);
    await cluster.time.advance(CLEANING_MS);
    expect(cluster.snapshotFiles(1)).toEqual([second, third]);
    expect(logStart(cluster)).toBeGreaterThan(0);
    await until(secondMs + ageMs);
    expect(cluster.snapshotFiles(1)).toEqual([second, third]);
    await cluster.time.advance(CLEANING_MS);
    expect(cluster.snapshotFiles(1)).toEqual([third]);
    await cluster.time.advance(2 * ageMs);
    expect(cluster.snapshotFiles(1)).toEqual([third]);
  });

  it('are written one at a time, and leave no file behind when the disk is full', async () => {
    const cluster = await started({ voters: [1] });
    await cluster.commit('a');
    cluster.disk(1).fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: '.checkpoint', times: 1 });
    const { outcome } = await cluster.snapshot(1);
    expect(outcome).toMatchObject({ ok: false, error: { code: 'KAFKA_STORAGE_ERROR' } });
    expect(cluster.snapshotFiles(1)).toEqual([]);
    const { id } = await cluster.snapshot(1);
    await cluster.commit('b');
    const { driver } = cluster.node(1);
    const newer = { ...id, offset: addOffset(id.offset, 1) };
    const twice = [driver.createSnapshot(newer, []), driver.createSnapshot(newer, [])];
    const outcomes = await cluster.time.resolve(Promise.all(twice));
    expect(outcomes.map((each) => (each.ok ? 'written' : each.error.code))).toEqual([
      'written',
      'OPERATION_NOT_ATTEMPTED',
    ]);
    expect(cluster.node(1).fatal).toEqual([]);
  });

  it('pause during an election', async () => {
    const cluster = await started();
    await cluster.commit('a');
    const first = 1;
    const second = 2;
    const third = 3;
    await cluster.everywhere('a');
    const { driver } = cluster.node(first);
    const id = { offset: driver.highWatermark()!, epoch: driver.leader().epoch };
    for (const nodeId of [second, third]) cluster.kill(nodeId);
    await cluster.time.advance(10_000);
    let made = 0;
    function* records(): Generator<Buffer> {
      for (; made < RECORDS; made += 1) yield Buffer.from(`${made}`);
    }
    const outcome = driver.createSnapshot(id, records());
    await cluster.time.advance(10_000);
    expect(made).toBeLessThan(RECORDS);
    for (const nodeId of [second, third]) await cluster.run(nodeId, 'voter');
    await cluster.time.advance(10_000);
    expect(await cluster.time.resolve(outcome)).toMatchObject({ ok: true });
    expect(made).toBe(RECORDS);
  });

  it('are loaded incrementally, with no other callback before the last step', async () => {
    const cluster = await started({ voters: [1] });
    await cluster.commit('a');
    const { driver } = cluster.node(1);
    const { epoch } = driver.leader();
    const large = Array.from({ length: 20 }, (_, index) => Buffer.alloc(64 * 1024, index));
    const id = { offset: driver.highWatermark()!, epoch };
    await cluster.time.resolve(driver.createSnapshot(id, large));
    await cluster.commit('b');
    const reported: string[] = [];
    driver.subscribe({
      *onSnapshot({ batches }) {
        for (const { records } of batches()) {
          reported.push(`${records[0]?.[0]}`);
          if (reported.length === 1) cluster.time.timers.after(0, () => reported.push('other'));
          yield;
        }
      },
      onCommitted: () => void reported.push('b'),
      onLeader: () => void reported.push('leads'),
      onLeaderChange() {},
      onResigned() {},
      onCommittedLeaderChange() {},
      onDelivered() {},
      onLocalReplayDone: undefined,
      onElection() {},
      onReplicaLost() {},
    });
    await cluster.time.advance(50);
    const rest = large.slice(1).map((_, index) => `${index + 1}`);
    expect(reported).toEqual(['0', 'other', ...rest, 'leads', 'b']);
  });
});

describe("a node that is behind the leader's log start offset", () => {
  it('catches up from a snapshot', async () => {
    const cluster = await started();
    const { nodeId } = await cluster.activeWithin(5000);
    const behind = [1, 2, 3].find((id) => id !== nodeId) ?? 0;
    await cluster.commit('before');
    cluster.kill(behind);
    await cleaned(cluster, [...cluster.running.keys()]);
    await cluster.run(behind, 'voter');
    await cluster.everywhere('second b');
    const { listener, fatal } = cluster.node(behind);
    expect(fatal).toEqual([]);
    expect(listener.events.filter((event) => event.startsWith('snapshot'))).toHaveLength(1);
    await cluster.commit('after');
    expect(listener.values).toEqual(['before', 'first a', 'first b', 'second a', 'second b', 'after']);
  });

  it('KAFKA-15312: still has the snapshot after a power failure, once it was delivered', async () => {
    const cluster = await started();
    const { nodeId } = await cluster.activeWithin(5000);
    const behind = [1, 2, 3].find((id) => id !== nodeId) ?? 0;
    cluster.kill(behind);
    await cleaned(cluster, [...cluster.running.keys()]);
    await cluster.run(behind, 'voter');
    await cluster.everywhere('second b');
    for (const id of [1, 2, 3]) cluster.kill(id, 'lose-unsynced');
    // Restart it alone, so that no peer can send the snapshot again.
    const { listener } = await cluster.run(behind, 'voter');
    await cluster.time.advance(1000);
    expect(listener.values).toEqual(['first a', 'first b', 'second a', 'second b']);
  });

  it('catches up from a snapshot as a new observer', async () => {
    const cluster = await started();
    await cleaned(cluster, [1, 2, 3]);
    const { listener } = await cluster.startObserver(9);
    await cluster.everywhere('second b');
    expect(listener.events[0]).toMatch(/^snapshot/);
    expect(listener.values).toEqual(['first a', 'first b', 'second a', 'second b']);
  });

  it('catches up from a snapshot as a new replica after its disk was replaced', async () => {
    const cluster = await started();
    const { nodeId } = await cluster.activeWithin(5000);
    const wiped = [1, 2, 3].find((id) => id !== nodeId) ?? 0;
    cluster.kill(wiped);
    await cleaned(cluster, [...cluster.running.keys()]);
    await cluster.replaceDisk(wiped);
    await cluster.run(wiped, 'voter', [1, 2, 3]);
    await cluster.everywhere('second b');
    const { listener } = cluster.node(wiped);
    expect(listener.events[0]).toMatch(/^snapshot/);
    expect(listener.values).toEqual(['first a', 'first b', 'second a', 'second b']);
    const { observers } = cluster.node(cluster.active()?.nodeId ?? 0).driver.describe();
    expect(observers.map(({ id }) => id)).toEqual([wiped]);
  });

  it('gets the rest of a snapshot from the next leader when the first one dies during the transfer', async () => {
    const cluster = await started({ voters: [1, 2, 3, 4, 5] });
    const active = await cluster.activeWithin(5000);
    const behind = [1, 2, 3, 4, 5].find((id) => id !== active.nodeId) ?? 0;
    cluster.kill(behind);
    await cleaned(cluster, [...cluster.running.keys()]);
    await cluster.run(behind, 'voter');
    const isReceiving = (): boolean => cluster.snapshotFiles(behind).some((name) => name.endsWith('.part'));
    expect(await cluster.time.runUntil(isReceiving, 5000)).toBe(true);
    cluster.kill(active.nodeId);
    await cluster.everywhere('second b', 10_000);
    expect(cluster.node(behind).fatal).toEqual([]);
    await cluster.commit('after', 10_000);
  });

  it.each(['pwrite', 'fdatasync', 'rename', 'fsyncDirectory', 'truncate', 'removeFile'] as const)(
    'KAFKA-13098: survives a power failure at the first %s of a snapshot installation',
    async (operation) => {
      const cluster = await started();
      const { nodeId } = await cluster.activeWithin(5000);
      const behind = [1, 2, 3].find((id) => id !== nodeId) ?? 0;
      cluster.kill(behind);
      await cleaned(cluster, [...cluster.running.keys()]);
      await cluster.run(behind, 'voter');
      const { fatal } = cluster.node(behind);
      const begins = (): boolean => cluster.snapshotFiles(behind).length > 0;
      expect(await cluster.time.runUntil(begins, 5000)).toBe(true);
      cluster.disk(behind).fail({ operation, code: 'EIO' });
      await cluster.time.runUntil(() => fatal.length > 0, 1000);
      cluster.kill(behind, 'lose-unsynced');
      cluster.disk(behind).clearFaults();
      await cluster.run(behind, 'voter');
      await cluster.everywhere('second b');
      expect(cluster.node(behind).listener.values).toEqual(['first a', 'first b', 'second a', 'second b']);
      expect(cluster.snapshotFiles(behind)).toHaveLength(1);
    },
  );

  it('never gets a snapshot if it belongs to another cluster', async () => {
    const cluster = await started();
    await cleaned(cluster, [1, 2, 3]);
    const outsider = await cluster.startObserver(9, [1], `not-${CLUSTER_ID}`);
    await cluster.time.advance(3000);
    expect(outsider.listener.events).toEqual([]);
  });
});
