import { offset } from '@milena/model';
import { DriverCluster, RecordingListener } from './testing/driver-cluster';

class ReplayingListener extends RecordingListener {
  override readonly onLocalReplayDone = (): void => void this.events.push('replayed');
}

const OBSERVER = 10;

async function committedOnAll(): Promise<DriverCluster> {
  const cluster = await DriverCluster.start({ voters: [1, 2, 3], persistsCommittedOffset: true });
  await cluster.activeWithin(1000);
  await cluster.startObserver(OBSERVER);
  await cluster.commit('a');
  await cluster.everywhere('a');
  await cluster.time.advance(1000);
  return cluster;
}

async function restartAlone(cluster: DriverCluster, nodeId: number) {
  for (const id of [...cluster.running.keys()]) cluster.kill(id, 'lose-unsynced');
  const node = await (nodeId === OBSERVER ? cluster.run(nodeId, 'observer', [1, 2, 3]) : cluster.run(nodeId, 'voter'));
  const replaying = new ReplayingListener();
  node.driver.subscribe(replaying);
  await cluster.time.advance(100);
  return { ...node, replaying };
}

describe('a listener with onLocalReplayDone', () => {
  it.each([1, OBSERVER])('gets the committed records of node %d without a quorum, and each once', async (nodeId) => {
    const cluster = await committedOnAll();
    const { replaying, listener, fatal } = await restartAlone(cluster, nodeId);
    expect([replaying.events, listener.values]).toEqual([['committed a', 'replayed'], []]);
    for (const id of [2, 3]) await cluster.run(id, 'voter');
    await cluster.activeWithin(10_000);
    await cluster.commit('b');
    await cluster.everywhere('b', 10_000);
    expect([replaying.values, fatal]).toEqual([['a', 'b'], []]);
  });

  it('gets no record that was not committed', async () => {
    const cluster = await committedOnAll();
    const { nodeId } = await cluster.activeWithin(1000);
    const { driver } = cluster.node(nodeId);
    for (const id of [1, 2, 3]) if (id !== nodeId) cluster.kill(id);
    expect(driver.append(driver.leader().epoch, [Buffer.from('lost')]).ok).toBe(true);
    await cluster.time.advance(500);
    expect((await restartAlone(cluster, nodeId)).replaying.values).toEqual(['a']);
  });

  it('begins with the latest snapshot', async () => {
    const cluster = await committedOnAll();
    const { driver, listener } = cluster.node(OBSERVER);
    const { lastOffset, epoch } = listener.batches.at(-1)!;
    await cluster.time.resolve(
      driver.createSnapshot({ offset: offset(lastOffset + 1), epoch }, [Buffer.from('image')]),
    );
    await cluster.commit('b');
    await cluster.time.advance(1000);
    const { replaying } = await restartAlone(cluster, OBSERVER);
    expect([replaying.values, replaying.events.at(-1)]).toEqual([['image', 'b'], 'replayed']);
  });

  it('is not called on an observer that lost its log, which then fetches the log again', async () => {
    const cluster = await committedOnAll();
    cluster.kill(OBSERVER);
    const disk = cluster.disk(OBSERVER);
    const dir = '/data/__cluster_metadata-0';
    for (const name of disk.list(dir)) if (/^\d+\./.test(name)) disk.removeFile(`${dir}/${name}`);
    const { driver, fatal } = await cluster.run(OBSERVER, 'observer', [1, 2, 3]);
    const replaying = new ReplayingListener();
    driver.subscribe(replaying);
    await cluster.time.advance(1000);
    expect([replaying.events, fatal]).toEqual([['committed a'], []]);
  });
});
