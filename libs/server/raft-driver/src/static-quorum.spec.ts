import { addVoterRpc } from '@milena/cluster-protocol';
import { timestampMs } from '@milena/model';
import { writeBootstrapCheckpoint } from './storage/bootstrap-checkpoint';
import { readMetaProperties } from './storage/meta-properties';
import { readBoundedFile } from './storage/read-bounded-file';
import { readQuorumState } from './storage/quorum-state-file';
import { storedRecords } from './storage/stored-records';
import { CLUSTER_ID, DriverCluster, endpointOf } from './testing/driver-cluster';

const DIR = '/data/__cluster_metadata-0';

function upgrade(cluster: DriverCluster, version = 1) {
  const { nodeId = 0, epoch = 0 } = cluster.active() ?? {};
  return cluster.node(nodeId).driver.upgradeKraftVersion({ epoch, version, validateOnly: false });
}

function dataVersion(cluster: DriverCluster, nodeId: number): unknown {
  const text = readBoundedFile(cluster.disk(nodeId), `${DIR}/quorum-state`, 10_000)?.toString() ?? '{}';
  return (JSON.parse(text) as { data_version?: number }).data_version;
}

function kraftVersions(cluster: DriverCluster): readonly number[] {
  return [...cluster.running.values()].map(({ driver }) => driver.kraftVersion());
}

async function addVoter(cluster: DriverCluster, nodeId: number): Promise<unknown> {
  const directoryId = readMetaProperties(cluster.disk(nodeId), '/data')?.directoryId ?? '';
  const request = {
    type: 'addVoter' as const,
    clusterId: CLUSTER_ID,
    voter: { id: nodeId, directoryId },
    endpoint: endpointOf(nodeId),
    timeoutMs: 5000,
    ackWhenCommitted: true,
  };
  const leader = cluster.network.join('operator').connector.connect(endpointOf(cluster.active()?.nodeId ?? 0), 'raft');
  const requested = leader.unary(addVoterRpc.method, addVoterRpc.encodeRequest(request), { timeoutMs: 6000 });
  const response = await cluster.time.resolve(requested, 7000);
  return response.ok ? addVoterRpc.decodeResponse(response.value).error : response.error;
}

/** Starts static voters 1 to 3, and waits until the leader has heard from the others. */
async function staticQuorum(): Promise<DriverCluster> {
  const cluster = await DriverCluster.start({ voters: [1, 2, 3], areStatic: true });
  await cluster.activeWithin(2000);
  await cluster.commit('before');
  await cluster.time.advance(500);
  return cluster;
}

describe('a static quorum', () => {
  it('upgrades to kraft.version 1 with one batch in the log, and rewrites quorum-state in the new format', async () => {
    const cluster = await staticQuorum();
    expect([1, 2, 3].map((id) => dataVersion(cluster, id))).toEqual([0, 0, 0]);
    expect(upgrade(cluster)).toMatchObject({ ok: true });
    await cluster.commit('after');
    expect(kraftVersions(cluster)).toEqual([1, 1, 1]);
    await cluster.time.advance(100);
    expect([1, 2, 3].map((id) => dataVersion(cluster, id))).toEqual([1, 1, 1]);
    const { epoch } = cluster.active() ?? {};
    expect(readQuorumState(cluster.disk(1), DIR)?.leaderEpoch).toBe(epoch);
    const control = [...storedRecords(cluster.disk(1), '/data')].flatMap(({ content }) =>
      Buffer.isBuffer(content) ? [] : [content],
    );
    const voters = [1, 2, 3].map((id) => ({
      voterId: id,
      directoryId: readMetaProperties(cluster.disk(id), '/data')?.directoryId,
      endpoints: [{ name: 'CONTROLLER', ...endpointOf(id) }],
    }));
    expect(control.slice(-2)).toMatchObject([
      { type: 'kraft-version', kraftVersion: 1 },
      { type: 'voters', voters },
    ]);
  });

  it('does not upgrade while a voter is missing, and names that voter', async () => {
    const cluster = await DriverCluster.start({ voters: [1, 2, 3], areStatic: true });
    cluster.kill(3);
    await cluster.activeWithin(5000);
    await cluster.commit('before');
    await cluster.time.advance(500);
    expect(upgrade(cluster)).toMatchObject({
      error: { code: 'FEATURE_UPDATE_FAILED', message: expect.stringContaining('voter 3') },
    });
    expect(kraftVersions(cluster)).toEqual([0, 0]);
  });

  it('accepts a new controller after the upgrade, and restores all voters after a power failure', async () => {
    const cluster = await staticQuorum();
    await cluster.replaceDisk(4);
    await cluster.run(4, 'voter', [1, 2, 3]);
    expect(await addVoter(cluster, 4)).toBe('UNSUPPORTED_VERSION');
    expect(upgrade(cluster)).toMatchObject({ ok: true });
    await cluster.commit('upgraded');
    expect(await addVoter(cluster, 4)).toBe('NONE');
    await cluster.commit('with 4');
    for (const id of [1, 2, 3, 4]) cluster.kill(id, 'lose-unsynced');
    for (const id of [1, 2, 3]) await cluster.run(id, 'voter');
    await cluster.run(4, 'voter', [1, 2, 3]);
    await cluster.activeWithin(5000);
    await cluster.commit('again');
    expect(kraftVersions(cluster)).toEqual([1, 1, 1, 1]);
    const { nodeId = 0 } = cluster.active() ?? {};
    const { voters } = cluster.node(nodeId).driver.describe();
    expect(voters.map(({ id }) => id)).toEqual([1, 2, 3, 4]);
    expect(upgrade(cluster, 0)).toMatchObject({ error: { code: 'INVALID_UPDATE_VERSION' } });
  });

  it('no longer needs its static voters after the upgrade, even when restarting from a snapshot', async () => {
    const cluster = await staticQuorum();
    expect(upgrade(cluster)).toMatchObject({ ok: true });
    await cluster.commit('after');
    for (const id of [1, 2, 3]) expect((await cluster.snapshot(id)).outcome).toMatchObject({ ok: true });
    for (const id of [1, 2, 3]) await cluster.stop(id);
    for (const id of [1, 2, 3]) await cluster.run(id, 'voter', [1, 2, 3]);
    await cluster.activeWithin(5000);
    await cluster.commit('again');
    expect(kraftVersions(cluster)).toEqual([1, 1, 1]);
  });
});

describe('KAFKA-19489: conflicting voter sets must not form two quorums', () => {
  it('a node formatted with voters does not start with static voters', async () => {
    const cluster = new DriverCluster({ voters: [1, 2, 3], areStatic: true });
    await cluster.replaceDisk(1);
    cluster.disk(1).makeDirectory(DIR);
    const checkpoint = { kraftVersion: 1, voters: [] };
    const now = timestampMs(0);
    await cluster.time.resolve(writeBootstrapCheckpoint(cluster.disk(1), DIR, checkpoint, now));
    await expect(cluster.run(1, 'voter')).rejects.toThrow(/was formatted with voters/);
  });

  it('a static voter starts with a bootstrap checkpoint that has only metadata records', async () => {
    const cluster = new DriverCluster({ voters: [1], areStatic: true });
    await cluster.replaceDisk(1);
    cluster.disk(1).makeDirectory(DIR);
    const checkpoint = { kraftVersion: 0, voters: [], records: [Buffer.from('record')] };
    await cluster.time.resolve(writeBootstrapCheckpoint(cluster.disk(1), DIR, checkpoint, timestampMs(0)));
    await cluster.run(1, 'voter');
    await cluster.time.advance(10_000);
    expect(cluster.active()).toMatchObject({ nodeId: 1 });
    expect(kraftVersions(cluster)).toEqual([0]);
  });

  it('a node formatted without voters does not start without static voters or bootstrap servers', async () => {
    const cluster = new DriverCluster({ voters: [1] });
    await cluster.replaceDisk(1);
    await expect(cluster.run(1, 'voter')).rejects.toThrow(/was formatted without voters/);
  });
});
