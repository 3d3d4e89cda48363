import { DriverCluster } from './testing/driver-cluster';

const VOTERS = [1, 2, 3];
const options = { voters: VOTERS, verifiesNewQuorum: true };

async function install(cluster: DriverCluster, nodeId: number): Promise<void> {
  await cluster.formatInitialVoter(nodeId);
  await cluster.run(nodeId, 'voter', VOTERS);
}

describe.each([1, 2])('initial voters that verify that the quorum is new, with seed %i', (seed) => {
  it('elect a leader once all of them have started, and all vote afterwards', async () => {
    const cluster = new DriverCluster({ ...options, seed });
    for (const nodeId of [1, 2]) await install(cluster, nodeId);
    await cluster.time.advance(20_000);
    expect(cluster.active()).toBeUndefined();
    cluster.kill(1, 'lose-unsynced');
    await cluster.run(1, 'voter', VOTERS);
    await install(cluster, 3);
    const first = await cluster.activeWithin(5000);
    await cluster.commit('first');
    cluster.kill(first.nodeId);
    await cluster.activeWithin(10_000, first);
    await cluster.commit('second');
  });

  it('lose no record if one is formatted again while the only other copy is unreachable', async () => {
    const cluster = await DriverCluster.start({ ...options, seed });
    await cluster.commit('on three disks');
    const leader = cluster.active()?.nodeId ?? 0;
    const [reinstalled = 0, behind = 0] = VOTERS.filter((id) => id !== leader);
    cluster.kill(behind);
    await cluster.commit('on two disks');
    for (const nodeId of [reinstalled, leader]) cluster.kill(nodeId);
    await install(cluster, reinstalled);
    await cluster.run(behind, 'voter');
    await cluster.time.advance(20_000);
    expect(cluster.active()).toBeUndefined();

    await cluster.run(leader, 'voter');
    await cluster.everywhere('on two disks', 20_000);
    cluster.kill(behind);
    await cluster.commit('with the reinstalled voter', 20_000);
  });

  it.each(['running', 'stopped'])('found no second quorum if two are formatted again, and one is %s', async (state) => {
    const cluster = await DriverCluster.start({ ...options, seed });
    await cluster.commit('committed');
    for (const nodeId of VOTERS) cluster.kill(nodeId);
    if (state === 'running') await cluster.run(3, 'voter');
    for (const nodeId of [1, 2]) await install(cluster, nodeId);
    await cluster.time.advance(20_000);
    expect(cluster.active()).toBeUndefined();
  });
});

it('a sole initial voter has no other voter to wait for', async () => {
  const cluster = await DriverCluster.start({ ...options, voters: [1] });
  await cluster.commit('alone');
  expect(cluster.node(1).listener.values).toEqual(['alone']);
});
