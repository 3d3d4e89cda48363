import { batchesOf } from '@milena/record-batch';
import { metadataDir } from '../storage/format-storage';
import { readBoundedFile } from '../storage/read-bounded-file';
import { CLUSTER_ID, DriverCluster, endpointOf, LOG_DIR } from '../testing/driver-cluster';
import { inspectedRecords, inspectLog } from './inspect-log';
import { planRecovery } from './plan-recovery';
import { ownLogDirs, recoverQuorum } from './recover-quorum';

const DIR = metadataDir(LOG_DIR);
const SEGMENT = `${DIR}/00000000000000000000.log`;
const OBSERVER = 9;

const logOf = (cluster: DriverCluster, nodeId: number) => inspectLog(cluster.disk(nodeId), LOG_DIR);
const segmentOf = (cluster: DriverCluster, nodeId: number) => readBoundedFile(cluster.disk(nodeId), SEGMENT, 1e6)!;

function planOf(cluster: DriverCluster, nodeIds: readonly number[], sourceNodeId?: number) {
  const logs = nodeIds.map((nodeId) => logOf(cluster, nodeId));
  const plan = planRecovery(CLUSTER_ID, logs, sourceNodeId);
  if (!plan.ok) throw new Error(plan.error.message);
  return plan.value;
}

/** Recovers on voter 1 from its own log and those of `others`. */
async function recover(cluster: DriverCluster, others: readonly number[] = [], sourceNodeId?: number) {
  const plan = planOf(cluster, [1, ...others], sourceNodeId);
  const stored = [...inspectedRecords(cluster.disk(plan.source.nodeId), plan.source)];
  const recovery = recoverQuorum(
    { disk: cluster.disk(1), clock: cluster.time.clock },
    {
      logDir: LOG_DIR,
      identity: logOf(cluster, 1),
      endpoint: { name: 'CONTROLLER', ...endpointOf(1) },
      plan,
      records: stored.flatMap(({ content }) => (Buffer.isBuffer(content) ? [content] : [])),
    },
  );
  return { plan, recoveryDir: await cluster.time.resolve(recovery) };
}

async function startRecovered(cluster: DriverCluster): Promise<void> {
  await cluster.run(1, 'voter', [1]);
  await cluster.time.advance(5_000);
}

/** Voter 1 stopped after `before`. Voters 2 and 3 were killed after `missed`, which the running observer has too. */
async function lostMajority(): Promise<DriverCluster> {
  const cluster = await DriverCluster.start({ voters: [1, 2, 3] });
  await cluster.startObserver(OBSERVER);
  await cluster.commit('before');
  await cluster.stop(1);
  await cluster.time.advance(5_000);
  await cluster.commit('missed');
  await cluster.time.advance(1_000);
  cluster.kill(2);
  cluster.kill(3);
  return cluster;
}

const aheadIds = (cluster: DriverCluster) =>
  [...cluster.running].flatMap(([nodeId, { driver }]) => (driver.isAheadOfRecovery() ? nodeId : []));
const fatalErrors = (cluster: DriverCluster) => [...cluster.running.values()].flatMap(({ fatal }) => fatal);

describe('a recovery from the most complete log', () => {
  it.each(['is behind', 'is lost'])("takes an observer's log if the survivor's %s", async (state) => {
    const cluster = await lostMajority();
    if (state === 'is lost') await cluster.replaceDisk(1);
    const { plan } = await recover(cluster, [OBSERVER]);
    expect([plan.source.nodeId, plan.abandoned]).toEqual([OBSERVER, []]);
    await startRecovered(cluster);
    await cluster.commit('after');
    for (const { listener } of cluster.running.values()) expect(listener.values).toEqual(['before', 'missed', 'after']);
    expect(cluster.node(1).driver.identity().logId).toBe(plan.source.logId ?? 'a log id');
    expect(fatalErrors(cluster)).toEqual([]);
  });

  it('reuses no epoch and no offset of the lost voters, and takes them back as observers', async () => {
    const cluster = await lostMajority();
    const lost = logOf(cluster, 2);
    const { plan } = await recover(cluster, [OBSERVER]);
    expect(plan.start.epoch).toBeGreaterThan(lost.quorumEpoch + 10_000);
    expect(plan.start.offset).toBeGreaterThan(lost.end.offset + 1e9);
    await startRecovered(cluster);
    for (const nodeId of [2, 3]) {
      await cluster.run(nodeId, 'voter', [1]);
      await cluster.commit(`with ${nodeId}`);
    }
    expect(cluster.node(1).driver.describe().voters).toMatchObject([{ id: 1 }]);
  });

  it('keeps the previous log and an audit record, and survives a power failure', async () => {
    const cluster = await lostMajority();
    const before = segmentOf(cluster, 1);
    const { recoveryDir } = await recover(cluster, [OBSERVER]);
    const disk = cluster.disk(1);
    disk.crash('lose-unsynced');
    expect(readBoundedFile(disk, SEGMENT.replace(LOG_DIR, recoveryDir), 1e6)).toEqual(before);
    const audit = JSON.parse(`${readBoundedFile(disk, `${recoveryDir}/audit.json`, 1e6)}`);
    expect(audit).toMatchObject({ source: { nodeId: OBSERVER }, voter: { voterId: 1 } });
    expect(ownLogDirs(disk, LOG_DIR)).toEqual([LOG_DIR]);
    await startRecovered(cluster);
    await cluster.commit('after');
  });

  it('finds the previous log after a crash between the two renames', async () => {
    const cluster = await lostMajority();
    const disk = cluster.disk(1);
    const { end } = logOf(cluster, 1);
    const { recoveryDir } = await recover(cluster);
    disk.rename(DIR, `${recoveryDir}/new`);
    expect(ownLogDirs(disk, LOG_DIR).map((dir) => inspectLog(disk, dir).end)).toContainEqual(end);
  });
});

describe('a node with records that the recovery left out', () => {
  it('keeps running with its log, also after restarts and later snapshots', async () => {
    const cluster = await lostMajority();
    const before = segmentOf(cluster, OBSERVER);
    await recover(cluster);
    await startRecovered(cluster);
    expect(aheadIds(cluster)).toEqual([OBSERVER]);
    expect(cluster.node(OBSERVER).listener.values).toEqual(['before', 'missed']);
    expect(fatalErrors(cluster)).toEqual([]);
    cluster.kill(OBSERVER);
    await cluster.commit('after');
    expect((await cluster.snapshot(1)).outcome.ok).toBe(true);
    await cluster.stop(1);
    await cluster.run(OBSERVER, 'observer', [1]);
    await startRecovered(cluster);
    expect(aheadIds(cluster)).toEqual([OBSERVER]);
    expect(segmentOf(cluster, OBSERVER)).toEqual(before);
  });

  it('neither leads nor disturbs the recovered leader, if it is one of a majority of former voters', async () => {
    const cluster = await lostMajority();
    for (const nodeId of [2, 3]) await cluster.run(nodeId, 'voter', [1]);
    await cluster.time.advance(5_000);
    await recover(cluster);
    await startRecovered(cluster);
    const recovered = cluster.active();
    await cluster.time.advance(30_000);
    expect(aheadIds(cluster).sort()).toEqual([2, 3, OBSERVER]);
    expect(cluster.active()).toEqual({ ...recovered, nodeId: 1 });
    for (const nodeId of [2, 3]) {
      const { driver, listener } = cluster.node(nodeId);
      expect([driver.health(), driver.leader().epoch < recovered!.epoch]).toEqual([false, true]);
      expect(listener.values).toEqual(['before', 'missed']);
    }
    expect(fatalErrors(cluster)).toEqual([]);
  });

  it('follows a second recovery from its log, which nodes that followed the first one are then ahead of', async () => {
    const cluster = await lostMajority();
    await recover(cluster);
    await startRecovered(cluster);
    await cluster.startObserver(8, [1]);
    await cluster.time.advance(5_000);
    await cluster.stop(1);
    expect(planOf(cluster, [1, OBSERVER]).abandoned).toMatchObject([{ nodeId: OBSERVER }]);
    const { plan } = await recover(cluster, [OBSERVER], OBSERVER);
    expect(plan.abandoned).toMatchObject([{ nodeId: 1 }]);
    await startRecovered(cluster);
    expect(aheadIds(cluster)).toEqual([8]);
    await cluster.stop(8);
    await cluster.commit('after');
    expect(cluster.node(OBSERVER).listener.values).toEqual(['before', 'missed', 'after']);
  });
});

describe('the comparison of logs', () => {
  it('reports a torn tail, and uses the records before it', async () => {
    const cluster = await lostMajority();
    const { end } = logOf(cluster, 1);
    const file = cluster.disk(1).open(SEGMENT);
    file.pwrite(Buffer.alloc(200, 0x7f), file.size());
    expect(logOf(cluster, 1)).toMatchObject({ end, corruption: expect.stringContaining(SEGMENT) });
  });

  it.each([
    ['epoch', 13],
    ['offset', 5],
  ])('does not prefer a log whose last %s has a flipped bit, and reports its lost records', async (_, position) => {
    const cluster = await lostMajority();
    const content = segmentOf(cluster, 2);
    const last = [...batchesOf(content)].at(-1)!;
    const file = cluster.disk(2).open(SEGMENT);
    file.pwrite(Buffer.of(1), content.length - last.bytes.length + position);
    expect(planOf(cluster, [2, OBSERVER])).toMatchObject({ source: { nodeId: OBSERVER }, abandoned: [] });
    expect(planOf(cluster, [2]).abandoned).toMatchObject([{ nodeId: 2 }]);
  });

  it('does not take the log of a quorum that was formatted again for a part of the source', async () => {
    const source = logOf(await lostMajority(), OBSERVER);
    const reformatted = { ...source, nodeId: 1, logId: source.logId! + 1 };
    expect(planRecovery(CLUSTER_ID, [source, reformatted])).toMatchObject({ value: { abandoned: [reformatted] } });
  });

  it('rejects a log of another cluster, and logs without records', async () => {
    const cluster = await lostMajority();
    await cluster.startObserver(8, [1], 'other-cluster');
    expect(() => planOf(cluster, [1, 8])).toThrow('belongs to cluster other-cluster');
    expect(() => planOf(cluster, [1], 2)).toThrow('no readable metadata log of node 2');
    await cluster.replaceDisk(1);
    expect(() => planOf(cluster, [1])).toThrow('no readable metadata log of any node');
  });
});
