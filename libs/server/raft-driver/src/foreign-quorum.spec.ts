import { brokerHeartbeatRpc } from '@milena/cluster-protocol';
import { createActiveControllerChannel } from '@milena/controller-client';
import { replaceFile } from '@milena/log-store';
import { silentLogger } from '@milena/platform';
import { createSeededRandom } from '@milena/platform/testing';
import { metadataDir } from './storage/format-storage';
import { DriverCluster, endpointOf, LOG_DIR } from './testing/driver-cluster';

const OBSERVER = 10;

/** A quorum of one in epoch 2, and an observer that has its records. */
async function startCluster(): Promise<DriverCluster> {
  const cluster = await DriverCluster.start({ voters: [1] });
  await cluster.startObserver(OBSERVER);
  await cluster.commit('a');
  await restartVoter(cluster);
  await cluster.commit('b');
  await cluster.time.advance(100);
  return cluster;
}

async function restartVoter(cluster: DriverCluster): Promise<void> {
  cluster.kill(1);
  await cluster.run(1, 'voter');
  await cluster.activeWithin(1000);
}

/** Replaces the quorum by one with the same cluster id, unseen by the observer. Returns the old disk. */
async function foundAgain(cluster: DriverCluster, { epoch = 1, records = 0, hasSnapshot = false }) {
  const disk = cluster.disk(1);
  cluster.kill(1);
  cluster.network.block(`node-${OBSERVER}`, 'node-1');
  await cluster.found();
  while ((await cluster.activeWithin(1000)).epoch < epoch) await restartVoter(cluster);
  for (let count = 0; count < records; count++) cluster.node(1).driver.append(epoch, [Buffer.from('foreign')]);
  await cluster.time.advance(100);
  if (hasSnapshot) await cluster.snapshot(1);
  cluster.network.healAll();
  return disk;
}

describe.each([
  ['running', false],
  ['restarted', true],
])('a %s observer that meets a quorum that was formatted again', (_name, isRestarted) => {
  it.each([
    { epoch: 1, records: 0 },
    // The offsets and epochs of the two logs match, so Raft alone would join them.
    { epoch: 2, records: 20 },
    { epoch: 3, records: 0 },
    { epoch: 3, records: 20, hasSnapshot: true },
  ])('keeps its log, says why, and follows its own quorum again: %j', async (quorum) => {
    const cluster = await startCluster();
    const logEndOffset = cluster.node(OBSERVER).driver.logEndOffset();
    if (isRestarted) await cluster.stop(OBSERVER);
    const disk = await foundAgain(cluster, quorum);
    if (isRestarted) await cluster.run(OBSERVER, 'observer', [1]);
    await cluster.time.advance(10_000);
    const { driver, listener, fatal } = cluster.node(OBSERVER);
    expect(fatal).toEqual([]);
    expect(listener.values).not.toContain('foreign');
    expect(driver.logEndOffset()).toBe(logEndOffset);
    expect(driver.leader()).toMatchObject({ epoch: 2, foreignQuorum: expect.stringContaining('another metadata log') });

    cluster.kill(1);
    cluster.disks.set(1, disk);
    await cluster.run(1, 'voter');
    await cluster.commit('c');
    expect(listener.values).toEqual(['a', 'b', 'c']);
    expect(driver.leader().foreignQuorum).toBeUndefined();
  });
});

describe('the id of the metadata log', () => {
  it('is known to an observer that started from a snapshot', async () => {
    const cluster = await startCluster();
    await cluster.snapshot(1);
    const { driver } = await cluster.startObserver(11);
    await cluster.everywhere('b');
    expect(driver.identity().logId).toBeGreaterThan(0);
    expect(driver.identity().logId).toBe(cluster.node(1).driver.identity().logId);
  });

  it('is learned again if its file is corrupt', async () => {
    const cluster = await startCluster();
    await cluster.stop(OBSERVER);
    await cluster.time.resolve(replaceFile(cluster.disk(OBSERVER), `${metadataDir(LOG_DIR)}/log-id`, '12345 6789\n'));
    const { driver } = await cluster.run(OBSERVER, 'observer', [1]);
    await cluster.commit('c');
    expect(driver.identity().logId).toBe(cluster.node(1).driver.identity().logId);
  });
});

it('a node sends no controller request to a foreign quorum, and reports why', async () => {
  const cluster = await startCluster();
  await foundAgain(cluster, {});
  await cluster.time.advance(10_000);
  const { driver, network, time } = cluster.node(OBSERVER);
  const channel = createActiveControllerChannel({
    platform: { ...time, random: createSeededRandom(1), logger: silentLogger },
    connector: network.connector,
    metadataLog: driver,
    bootstrap: [endpointOf(1)],
  });
  const outcome = await cluster.time.resolve(channel.unary(brokerHeartbeatRpc.method, new Uint8Array(), 1000));
  expect(outcome).toMatchObject({ error: { message: expect.stringContaining('another metadata log') } });
});

it("a controller with a new disk knows that its node id is taken by the old disk's voter", async () => {
  const cluster = await DriverCluster.start({ voters: [1, 2, 3] });
  await cluster.commit('a');
  cluster.kill(2);
  await cluster.replaceDisk(2);
  await cluster.run(2, 'voter', [1, 3]);
  await cluster.everywhere('a');
  expect([1, 2, 3].map((id) => cluster.node(id).driver.identity().isNodeIdTaken)).toEqual([false, true, false]);
});
