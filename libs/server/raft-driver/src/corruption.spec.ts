import { DriverCluster } from './testing/driver-cluster';

const DIR = '/data/__cluster_metadata-0';
const VALUES = ['a', 'b', 'c', 'd', 'e', 'f'];

/** Starts a quorum that committed VALUES long enough ago for every committed mark to cover them. */
async function committed(voters: readonly number[] = [1, 2, 3]): Promise<DriverCluster> {
  const cluster = await DriverCluster.start({ voters, segmentBytes: 256, retention: { bytes: 1, ms: 3_600_000 } });
  await cluster.activeWithin(5000);
  for (const value of VALUES) await cluster.commit(value);
  await cluster.time.advance(1000);
  return cluster;
}

function followerOf(cluster: DriverCluster): number {
  const active = cluster.active()?.nodeId;
  return [...cluster.running.keys()].find((id) => id !== active) ?? 0;
}

/** Flips a bit in the middle of the first file of the given kind. */
function corruption(cluster: DriverCluster, nodeId: number, kind: string): string {
  const disk = cluster.disk(nodeId);
  const name = disk.list(DIR).find((each) => each.endsWith(kind) && !each.startsWith(`${'0'.repeat(20)}-`));
  const path = `${DIR}/${name}`;
  const file = disk.open(path, { readOnly: true });
  const size = file.size();
  file.close();
  disk.flipBits(path, Math.floor(size / 2), 0x10);
  return path;
}

describe('a voter whose committed records are corrupt', () => {
  it('fetches them again before it votes, and then rejoins as a voter', async () => {
    const cluster = await committed();
    const corrupt = followerOf(cluster);
    cluster.kill(corrupt);
    corruption(cluster, corrupt, '.log');
    await cluster.run(corrupt, 'voter');
    expect(cluster.node(corrupt).driver.health()).toBe(false);
    await cluster.everywhere('f');
    expect(cluster.node(corrupt).listener.values).toEqual(VALUES);
    const other = [1, 2, 3].find((id) => id !== corrupt && id !== cluster.active()?.nodeId) ?? 0;
    cluster.kill(other);
    await cluster.commit('with its acknowledgement');
    expect(cluster.node(corrupt).driver.health()).toBe(true);
  });

  it('grants no vote meanwhile, so records that only it and the dead leader had are not lost', async () => {
    const cluster = await committed();
    const leader = cluster.active()?.nodeId ?? 0;
    const [corrupt = 0, behind = 0] = [1, 2, 3].filter((id) => id !== leader);
    cluster.kill(behind);
    await cluster.commit('on two disks');
    await cluster.time.advance(1000);
    cluster.kill(corrupt);
    corruption(cluster, corrupt, '.log');
    cluster.kill(leader);
    await cluster.run(corrupt, 'voter');
    await cluster.run(behind, 'voter');
    await cluster.time.advance(20_000);
    expect(cluster.active()).toBeUndefined();
    expect([corrupt, behind].map((id) => cluster.node(id).driver.health())).toEqual([false, false]);
    await cluster.run(leader, 'voter');
    await cluster.everywhere('on two disks', 20_000);
    await cluster.commit('and on');
  });

  it('is not considered intact when a snapshot covers the committed mark, because the tail after it is lost too', async () => {
    const cluster = await committed();
    const leader = cluster.active()?.nodeId ?? 0;
    const [corrupt = 0, behind = 0] = [1, 2, 3].filter((id) => id !== leader);
    expect((await cluster.snapshot(corrupt)).outcome.ok).toBe(true);
    cluster.kill(behind);
    await cluster.commit('on two disks');
    cluster.kill(corrupt);
    corruption(cluster, corrupt, '.log');
    cluster.kill(leader);
    await cluster.run(corrupt, 'voter');
    cluster.kill(corrupt);
    await cluster.run(corrupt, 'voter');
    await cluster.run(behind, 'voter');
    await cluster.time.advance(20_000);
    expect(cluster.active()).toBeUndefined();
    await cluster.run(leader, 'voter');
    await cluster.everywhere('on two disks', 20_000);
  });

  it('keeps its intact snapshot, which is the last copy if all voters are corrupt, and still has no vote', async () => {
    const cluster = await committed();
    const voters = [1, 2, 3];
    const snapshotsOf = (id: number) =>
      cluster
        .disk(id)
        .list(DIR)
        .filter((name) => name.endsWith('.checkpoint'));
    for (const id of voters) await cluster.snapshot(id);
    const before = voters.map(snapshotsOf);
    for (const id of voters) cluster.kill(id);
    for (const id of voters) corruption(cluster, id, '.log');
    for (let start = 0; start < 2; start += 1) {
      for (const id of voters) await cluster.run(id, 'voter');
      await cluster.time.advance(5000);
      expect(cluster.active()).toBeUndefined();
      for (const id of voters) cluster.kill(id);
    }
    expect(voters.map(snapshotsOf)).toEqual(before);
  });

  it('is not considered intact when its repair is interrupted between the mark and what it may have acknowledged', async () => {
    const cluster = await committed();
    const leader = cluster.active()?.nodeId ?? 0;
    const [corrupt = 0, behind = 0] = [1, 2, 3].filter((id) => id !== leader);
    const marked = cluster.node(corrupt).driver.logEndOffset();
    cluster.kill(behind);
    for (const value of ['g', 'h', 'i', 'j']) await cluster.commit(value);
    const { driver } = cluster.node(leader);
    cluster.kill(corrupt);
    corruption(cluster, corrupt, '.log');
    await cluster.run(corrupt, 'voter');
    const fetched = () => cluster.node(corrupt).driver.logEndOffset();
    while (fetched() < marked) await cluster.time.advance(0.1);
    expect(fetched()).toBeLessThan(driver.logEndOffset());
    cluster.kill(corrupt);
    cluster.kill(leader);
    await cluster.run(corrupt, 'voter');
    await cluster.run(behind, 'voter');
    await cluster.time.advance(20_000);
    expect(cluster.active()).toBeUndefined();
    await cluster.run(leader, 'voter');
    await cluster.everywhere('j', 20_000);
  });

  it('resumes its repair after a power failure', async () => {
    const cluster = await committed();
    const corrupt = followerOf(cluster);
    cluster.kill(corrupt);
    corruption(cluster, corrupt, '.log');
    await cluster.run(corrupt, 'voter');
    cluster.kill(corrupt, 'lose-unsynced');
    await cluster.run(corrupt, 'voter');
    expect(cluster.node(corrupt).driver.health()).toBe(false);
    await cluster.everywhere('f');
    expect(cluster.node(corrupt).fatal).toEqual([]);
  });

  it('completes its repair although the records it had fetched were never committed', async () => {
    const cluster = await committed([1, 2, 3, 4, 5]);
    const { nodeId: leader, epoch } = await cluster.activeWithin(5000);
    const [corrupt = 0, ...others] = [1, 2, 3, 4, 5].filter((id) => id !== leader);
    for (const id of [corrupt, ...others]) cluster.kill(id);
    corruption(cluster, corrupt, '.log');
    const { driver } = cluster.node(leader);
    for (const value of ['u', 'v', 'w', 'x']) driver.append(epoch, [Buffer.from(value)]);
    await cluster.run(corrupt, 'voter');
    const fetched = () => cluster.node(corrupt).driver.logEndOffset();
    while (fetched() < driver.logEndOffset()) await cluster.time.advance(0.1);
    cluster.kill(corrupt);
    cluster.kill(leader);
    for (const id of others) await cluster.run(id, 'voter');
    await cluster.commit('y');
    await cluster.run(corrupt, 'voter');
    await cluster.everywhere('y', 20_000);
    expect(cluster.node(corrupt).listener.values).toEqual([...VALUES, 'y']);
    expect(cluster.node(corrupt).fatal).toEqual([]);
  });

  it('fails to start, with the file and reason, when there is no peer to fetch from', async () => {
    const cluster = await committed([1]);
    cluster.kill(1);
    corruption(cluster, 1, '.log');
    await expect(cluster.run(1, 'voter')).rejects.toMatchObject({
      name: 'UnusableMetadataLog',
      message: expect.stringMatching(
        /\/data\/__cluster_metadata-0\/\d{20}\.log .*is readable only up to offset \d+, but records up to offset \d+/,
      ),
    });
  });

  it('is distinguished from one whose last, unsynced batch was torn by a power failure', async () => {
    const cluster = await committed([1]);
    cluster.kill(1);
    const disk = cluster.disk(1);
    const name = disk.list(DIR).findLast((each) => each.endsWith('.log')) ?? '';
    const file = disk.open(`${DIR}/${name}`);
    file.pwrite(Buffer.from('the beginning of a batch that was never written whole'), file.size());
    file.close();
    await cluster.run(1, 'voter');
    await cluster.everywhere('f');
    await cluster.commit('g');
  });
});

describe('a corrupt snapshot', () => {
  async function withSnapshot(cluster: DriverCluster, nodeIds: readonly number[]): Promise<void> {
    for (const nodeId of nodeIds) expect((await cluster.snapshot(nodeId)).outcome.ok).toBe(true);
  }

  it('is fetched again from the leader when the log no longer goes back far enough', async () => {
    const cluster = await committed();
    await withSnapshot(cluster, [1, 2, 3]);
    await cluster.commit('g');
    await withSnapshot(cluster, [1, 2, 3]);
    await cluster.time.advance(61_000);
    await cluster.commit('h');
    await cluster.time.advance(1000);
    const corrupt = followerOf(cluster);
    cluster.kill(corrupt);
    corruption(cluster, corrupt, '.checkpoint');
    await cluster.run(corrupt, 'voter');
    await cluster.everywhere('h');
    expect(cluster.node(corrupt).listener.values).toEqual([...VALUES, 'g', 'h']);
    expect(cluster.node(corrupt).fatal).toEqual([]);
  });

  it('is deleted when the log still contains the records it covers', async () => {
    const cluster = await committed([1]);
    await withSnapshot(cluster, [1]);
    cluster.kill(1);
    corruption(cluster, 1, '.checkpoint');
    await cluster.run(1, 'voter');
    await cluster.everywhere('f');
    expect(cluster.snapshotFiles(1)).toEqual([]);
  });

  it('fails the startup, with its path and the reason, when no peer can send another', async () => {
    const cluster = await committed([1]);
    await withSnapshot(cluster, [1]);
    await cluster.commit('g');
    await withSnapshot(cluster, [1]);
    await cluster.time.advance(61_000);
    cluster.kill(1);
    const path = corruption(cluster, 1, '.checkpoint');
    await expect(cluster.run(1, 'voter')).rejects.toMatchObject({ name: 'UnusableSnapshot', path });
    expect(cluster.disk(1).exists(path)).toBe(true);
  });
});

describe('snapshot corruption on a running node', () => {
  async function withTwoSnapshots(): Promise<DriverCluster> {
    const cluster = await committed([1]);
    await cluster.snapshot(1);
    for (const value of ['g', 'h']) await cluster.commit(value);
    await cluster.snapshot(1);
    expect(cluster.snapshotFiles(1)).toHaveLength(2);
    // The restart empties the write buffer, which has the intact bytes.
    await cluster.stop(1);
    await cluster.run(1, 'voter');
    await cluster.everywhere('h');
    return cluster;
  }

  it('prevents log deletion when no intact snapshot covers the records', async () => {
    const cluster = await withTwoSnapshots();
    const [older = '', newer = ''] = cluster.snapshotFiles(1);
    cluster.disk(1).flipBits(`${DIR}/${newer}`, 100, 0x10);
    await cluster.time.advance(61_000);
    expect(cluster.snapshotFiles(1)).toEqual([older, newer]);
    cluster.kill(1);
    await cluster.run(1, 'voter');
    await cluster.everywhere('h');
    expect(cluster.node(1).listener.values).toEqual([...VALUES, 'g', 'h']);
  });

  it('does not prevent retention from deleting an older, corrupt snapshot', async () => {
    const cluster = await withTwoSnapshots();
    const [older = '', newer = ''] = cluster.snapshotFiles(1);
    cluster.disk(1).flipBits(`${DIR}/${older}`, 100, 0x10);
    await cluster.time.advance(61_000);
    expect(cluster.node(1).fatal).toEqual([]);
    expect(cluster.snapshotFiles(1)).toEqual([newer]);
  });
});

describe('a failing disk', () => {
  it.each(['quorum-state', 'meta.properties'])('a torn %s is rejected with its path', async (name) => {
    const cluster = await committed([1]);
    cluster.kill(1);
    const path = name === 'quorum-state' ? `${DIR}/${name}` : `/data/${name}`;
    const file = cluster.disk(1).open(path);
    file.truncate(file.size() - 5);
    file.close();
    await expect(cluster.run(1, 'voter')).rejects.toThrow(path);
  });

  it.each(['quorum-state', 'meta.properties'])('%s with a flipped bit is rejected with its path', async (name) => {
    const cluster = await committed([1]);
    cluster.kill(1);
    const path = name === 'quorum-state' ? `${DIR}/${name}` : `/data/${name}`;
    cluster.disk(1).flipBits(path, 20, 0x01);
    await expect(cluster.run(1, 'voter')).rejects.toThrow(path);
  });

  it.each([
    { operation: 'fdatasync', code: 'EIO' },
    { operation: 'pwrite', code: 'ENOSPC' },
  ] as const)('stops one voter ($operation: $code), and the quorum keeps working', async (fault) => {
    const cluster = await committed();
    const failing = followerOf(cluster);
    cluster.disk(failing).fail({ ...fault, pathIncludes: '.log' });
    const { nodeId, epoch } = await cluster.activeWithin(5000);
    expect(cluster.node(nodeId).driver.append(epoch, [Buffer.from('g')]).ok).toBe(true);
    expect(await cluster.time.runUntil(() => cluster.node(failing).fatal.length > 0, 5000)).toBe(true);
    expect(cluster.node(failing).fatal[0]).toMatchObject({ name: 'DiskError', code: fault.code });
    expect(cluster.node(failing).driver.health()).toBe(false);
    cluster.kill(failing, 'lose-unsynced');
    await cluster.everywhere('g');
    cluster.disk(failing).clearFaults();
    await cluster.run(failing, 'voter');
    await cluster.everywhere('g');
  });
});

it('a single voter whose segments are missing fails to start and keeps its snapshot, whatever it covers', async () => {
  const cluster = await committed([1]);
  await cluster.snapshot(1);
  const retained = cluster.snapshotFiles(1);
  cluster.kill(1);
  const disk = cluster.disk(1);
  for (const name of disk.list(DIR)) if (name.endsWith('.log')) disk.removeFile(`${DIR}/${name}`);
  await expect(cluster.run(1, 'voter')).rejects.toThrow(/cannot be used: it is readable only up to offset 0/);
  expect(cluster.snapshotFiles(1)).toEqual(retained);
});

it('a quorum that lost two of three voters is not ready after the check-quorum timeout', async () => {
  const cluster = await committed();
  const leader = cluster.active()?.nodeId ?? 0;
  for (const nodeId of [1, 2, 3]) if (nodeId !== leader) cluster.kill(nodeId);
  await cluster.time.advance(3500);
  expect(cluster.node(leader).driver.health()).toBe(false);
  await cluster.time.advance(20_000);
  expect(cluster.node(leader).driver.health()).toBe(false);
});
