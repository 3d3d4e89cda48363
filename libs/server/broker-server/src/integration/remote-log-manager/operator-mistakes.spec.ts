import { replicaOn, TOPIC } from '@milena/replica-manager/testing';
import { BackupFixture } from '../../testing/backup-fixture';
import { STORE_URL, TieredFixture } from '../../testing/tiered-fixture';

const SETTLE_MS = 30_000;
const DAY_MS = 86_400_000;
const ONLY_REMOTE = { 'local.retention.ms': '1' };
const DISABLED = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' };

/** A stopped cluster that has uploaded a and b. The fixture is deterministic, so each call returns a copy of it. */
async function coldBackup(config: Record<string, string> = {}): Promise<TieredFixture> {
  const cluster = await new TieredFixture({ config }).startWithTopic([1], ONLY_REMOTE);
  await cluster.writeSegments('a', 'b');
  await cluster.time.advance(5_000);
  cluster.kill(1);
  return cluster;
}

/** Starts a copy of a cluster on the store of the original, which has continued since the copy was taken. */
async function lateCopy(): Promise<{ original: TieredFixture; copy: TieredFixture }> {
  const original = await coldBackup();
  const copy = await coldBackup();
  await original.start(1);
  await original.writeSegments('c', 'd', 'e', 'f');
  await original.time.advance(SETTLE_MS);
  copy.replaceStore(original);
  copy.seed = 1;
  await copy.start(1);
  return { original, copy };
}

describe('a copy of a cluster on the same store', () => {
  it.each<[string, (copy: TieredFixture) => unknown]>([
    ['whose records have expired', (copy) => copy.setTopicConfig({ 'retention.ms': '1' })],
    ['in which the topic is deleted', (copy) => copy.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }])],
    ['in which tiering is turned off', (copy) => copy.setTopicConfig(DISABLED)],
    ['that gets new records', (copy) => copy.writeSegments('x', 'y')],
  ])('%s changes no object', async (_what, act) => {
    const { original, copy } = await lateCopy();
    await act(copy);
    await copy.time.advance(10 * SETTLE_MS);
    expect(copy.objectService.keys(STORE_URL)).toEqual(original.objectService.keys(STORE_URL));
    expect(copy.manager(1).storeStatus().state).toBe('diverged');
  });

  it('applies no retention while it cannot reach the store', async () => {
    const copy = await coldBackup();
    copy.objectService.inject({ fault: 'denied' });
    await copy.start(1);
    copy.setTopicConfig({ 'retention.ms': '1' });
    await copy.time.advance(SETTLE_MS);
    expect(copy.remoteLog).toMatchObject({ startOffset: 0, endOffset: 2 });
  });

  it('reads its remote records, although the original has deleted its manifest', async () => {
    const { copy } = await lateCopy();
    expect(copy.topicKeys('manifest').join()).not.toContain(copy.remoteLog?.manifest);
    expect(await copy.readable(1)).toEqual(['a', 'b']);
  });
});

const TAIL_ONLY = { 'follower.fetch.last.tiered.offset.enable': 'true' };

describe('turning tiering off', () => {
  /** Broker 1 has all records on its disk. Broker 2 became a replica after their upload, and is then elected. */
  async function disableAndElect(config: Record<string, string>): Promise<TieredFixture> {
    const cluster = new TieredFixture({ config });
    await cluster.start(2);
    await cluster.startWithTopic([1]);
    await cluster.writeSegments('a', 'b');
    await cluster.time.advance(5_000);
    cluster.controller.reassign(TOPIC.name, [1, 2]);
    await cluster.time.runUntil(() => cluster.partition.isr.length === 2);
    cluster.setTopicConfig(DISABLED);
    await cluster.time.advance(SETTLE_MS);
    await cluster.writeSegments('c');
    cluster.changePartition({ leader: 2 });
    await cluster.time.advance(SETTLE_MS);
    return cluster;
  }

  it('loses no record in the election of a new replica, and deletes all objects', async () => {
    const cluster = await disableAndElect({});
    expect({ records: await cluster.readable(2), keys: cluster.topicKeys() }).toEqual({
      records: ['a', 'b', 'c'],
      keys: [],
    });
  });

  it('retains the remote records that a tail-only replica lacks, until they are deleted', async () => {
    const cluster = await disableAndElect(TAIL_ONLY);
    expect(await cluster.readable(2)).toEqual(['a', 'b', 'c']);
    expect(replicaOn(cluster, 1).log.localLogStartOffset).toBe(0);
    cluster.deleteRecords(2, 2);
    await cluster.time.advance(SETTLE_MS);
    expect(cluster.topicKeys()).toEqual([]);
  });

  it('retains those records when the only replica that has them is moved away', async () => {
    const cluster = await disableAndElect(TAIL_ONLY);
    cluster.controller.reassign(TOPIC.name, [2]);
    await cluster.time.advance(SETTLE_MS);
    expect(cluster.partition.replicas).toEqual([2]);
    expect(await cluster.readable(2)).toEqual(['a', 'b', 'c']);
  });

  /** Only the store has a, broker 1 has b and c, and the other replicas are tail-only. */
  async function withLaterReplicas(replicas: readonly number[]): Promise<TieredFixture> {
    const cluster = new TieredFixture({ config: TAIL_ONLY });
    for (const id of replicas.slice(1)) await cluster.start(id);
    await cluster.startWithTopic([1], ONLY_REMOTE);
    await cluster.writeSegments('a');
    await cluster.time.advance(5_000);
    cluster.setTopicConfig({ 'local.retention.ms': '-2' });
    await cluster.writeSegments('b', 'c');
    await cluster.time.advance(5_000);
    cluster.controller.reassign(TOPIC.name, replicas);
    await cluster.time.runUntil(() => cluster.partition.isr.length === replicas.length);
    return cluster;
  }

  it.each([1, 3])('drops nothing if broker %d was down, and is removed without having reported', async (down) => {
    const cluster = await withLaterReplicas([1, 2, 3]);
    cluster.kill(down);
    cluster.changePartition({ leader: 2, isr: [2, 4 - down] });
    cluster.setTopicConfig(DISABLED);
    await cluster.time.advance(1_000);
    cluster.controller.reassign(TOPIC.name, [2]);
    await cluster.time.advance(SETTLE_MS);
    expect(cluster.partition.replicas).toEqual([2]);
    expect(await cluster.readable(2)).toEqual(['a', 'b', 'c']);
    // The broker returns as a new replica, whose report says nothing about the removed one.
    await cluster.start(down);
    cluster.controller.reassign(TOPIC.name, [2, down]);
    await cluster.time.advance(SETTLE_MS);
    expect(await cluster.readable(2)).toEqual(['a', 'b', 'c']);
  });

  it.each([0, 1_000])('drops only what no replica had, if a move follows after %d ms', async (delayMs) => {
    const cluster = await withLaterReplicas([1, 2]);
    cluster.changePartition({ leader: 2 });
    await cluster.time.advance(1_000);
    cluster.setTopicConfig(DISABLED);
    await cluster.time.advance(50 + delayMs);
    cluster.controller.reassign(TOPIC.name, [2]);
    await cluster.time.advance(SETTLE_MS);
    expect(cluster.partition.replicas).toEqual([2]);
    expect(replicaOn(cluster, 2).log.logStartOffset).toBe(1);
  });
});

describe('a new replica', () => {
  it.each([0, 1])('is not tail-only if the store has lost what the leader has from offset %d on', async (start) => {
    const cluster = new TieredFixture({ config: TAIL_ONLY });
    await cluster.start(2);
    await cluster.startWithTopic([1], ONLY_REMOTE);
    await cluster.writeSegments(...['a'].slice(0, start));
    await cluster.time.advance(5_000);
    cluster.setTopicConfig({ 'local.retention.ms': '-2' });
    await cluster.writeSegments('b', 'c');
    await cluster.time.advance(5_000);
    cluster.objectService.objects.delete(`${STORE_URL}/${cluster.topicKeys('log')[start]}`);
    cluster.controller.reassign(TOPIC.name, [2]);
    await cluster.time.advance(SETTLE_MS);
    expect(cluster.partition.replicas).toEqual([2]);
    expect(await cluster.readable(2)).toEqual(['a', 'b', 'c'].slice(1 - start));
  });

  it('copies the records within the local retention, although the leader has deleted older ones', async () => {
    const cluster = new TieredFixture();
    await cluster.start(2);
    await cluster.startWithTopic([1], { 'local.retention.ms': `${SETTLE_MS}` });
    await cluster.writeSegments('a');
    await cluster.time.advance(2 * SETTLE_MS);
    await cluster.writeSegments('b', 'c');
    await cluster.time.advance(5_000);
    cluster.controller.reassign(TOPIC.name, [1, 2]);
    await cluster.time.runUntil(() => cluster.partition.isr.length === 2);
    expect([1, 2].map((id) => replicaOn(cluster, id).log.localLogStartOffset)).toEqual([1, 1]);
  });
});

describe('a replica that is moved away', () => {
  it.each([true, false])('stays as a stray directory only if the store has lost its records: %s', async (isLost) => {
    const cluster = new TieredFixture();
    await cluster.startWithTopic([1, 2]);
    await cluster.writeSegments('a', 'b');
    await cluster.time.advance(5_000);
    if (isLost) cluster.objectService.objects.delete(`${STORE_URL}/${cluster.topicKeys('log')[0]}`);
    const { logs } = replicaOn(cluster, 2).directory;
    cluster.controller.reassign(TOPIC.name, [1]);
    await cluster.time.advance(SETTLE_MS);
    expect(logs.strays()).toHaveLength(Number(isLost));
  });
});

describe('brokers with different stores', () => {
  it.each([1, 2])('delete no segment until the typo on broker %d is corrected', async (mistyped) => {
    const cluster = new TieredFixture();
    cluster.storeUrls.set(mistyped, 's3://bucket/clsuter');
    await cluster.startWithTopic([1, 2], ONLY_REMOTE);
    await cluster.writeSegments('a', 'b');
    await cluster.time.advance(SETTLE_MS);
    cluster.changePartition({ leader: 2 });
    await cluster.time.advance(SETTLE_MS);
    expect(await cluster.readable(2)).toEqual(['a', 'b']);
    expect([1, 2].map((id) => cluster.manager(id).storeStatus().state)).toEqual(['not-shared', 'not-shared']);
    cluster.kill(mistyped);
    cluster.storeUrls.clear();
    await cluster.start(mistyped);
    await cluster.writeSegments('c');
    await cluster.time.advance(SETTLE_MS);
    expect(replicaOn(cluster, cluster.partition.leader).log.localLogStartOffset).toBe(3);
  });

  it('delete no segment if one of them is restarted on a copy of the prefix', async () => {
    const cluster = await new TieredFixture().startWithTopic([1, 2], ONLY_REMOTE);
    await cluster.time.advance(5_000);
    const { objects } = cluster.objectService;
    cluster.kill(2);
    for (const [url, bytes] of [...objects]) objects.set(url.replace(STORE_URL, 's3://bucket/copy'), bytes);
    cluster.storeUrls.set(2, 's3://bucket/copy');
    await cluster.start(2);
    await cluster.time.runUntil(() => cluster.partition.isr.length === 2);
    await cluster.writeSegments('a', 'b');
    await cluster.time.advance(SETTLE_MS);
    cluster.changePartition({ leader: 2 });
    await cluster.time.advance(SETTLE_MS);
    expect(await cluster.readable(2)).toEqual(['a', 'b']);
  });
});

describe('a take-over', () => {
  async function source(config: Record<string, string> = {}): Promise<BackupFixture> {
    const cluster = await new BackupFixture(config).startWithTopic([1]);
    await cluster.writeSegments('a', 'b');
    await cluster.backUp(1);
    return cluster;
  }

  it("applies the retention of the source's broker file, and not its own", async () => {
    const cluster = await (await source({ 'log.retention.hours': '8760' })).successor({ 'log.retention.ms': '1000' });
    expect((await cluster.restore({ takeOver: true })).error).toBeUndefined();
    await cluster.time.advance(SETTLE_MS);
    expect(await cluster.readable(1)).toEqual(['a', 'b']);
    expect(cluster.log.image.configValue({ type: 'TOPIC', name: TOPIC.name }, 'retention.ms')).toBe(`${365 * DAY_MS}`);
  });

  it('restores a partition whose manifests are lost from its segments', async () => {
    const cluster = await (await source()).successor();
    for (const key of cluster.topicKeys('manifest')) cluster.objectService.objects.delete(`${STORE_URL}/${key}`);
    const segments = cluster.topicKeys('log');
    expect((await cluster.restore({ takeOver: true, allowDataLoss: true })).error).toBeUndefined();
    await cluster.time.advance(SETTLE_MS);
    expect({ keys: cluster.topicKeys('log'), records: await cluster.readable(1) }).toEqual({
      keys: segments,
      records: ['a', 'b'],
    });
  });
});
