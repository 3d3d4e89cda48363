import { replicaOn, TOPIC } from '@milena/replica-manager/testing';
import { BackupFixture } from '../../testing/backup-fixture';
import { STORE_URL, TASK_INTERVAL_MS } from '../../testing/tiered-fixture';

const SETTLE_MS = 30_000;
const GRACE_MS = 150_000;
const stateOf = (cluster: BackupFixture): string => cluster.manager(1).storeStatus().state;
const takeOver = (cluster: BackupFixture, validateOnly = false) =>
  cluster.time.resolve(cluster.backup().takeOverStore({ validateOnly }), 60_000);
const rebuild = (cluster: BackupFixture) =>
  cluster.time.resolve(cluster.manager(1).rebuildManifest({ topicId: TOPIC.id, partition: 0, validateOnly: false }));

/** Two clusters that have each uploaded a and b. The fixture is deterministic, so the second is a snapshot of the first. */
async function twins(config: Record<string, string> = {}): Promise<{ original: BackupFixture; copy: BackupFixture }> {
  const start = async (): Promise<BackupFixture> => {
    const cluster = new BackupFixture({ 'remote.log.unexplained.retention.ms': `${GRACE_MS}`, ...config });
    await cluster.startWithTopic([1], { 'local.retention.ms': '1' });
    await cluster.writeSegments('a', 'b');
    await cluster.backUp(1);
    return cluster;
  };
  const original = await start();
  const copy = await start();
  copy.kill(1);
  copy.seed = 1;
  return { original, copy };
}

/** Runs both clusters on one store. */
async function runBeside(clusters: readonly BackupFixture[], forMs: number): Promise<void> {
  for (let passedMs = 0; passedMs < forMs; passedMs += 100) {
    for (const cluster of clusters) {
      await cluster.time.advance(100);
      for (const other of clusters) if (other !== cluster) other.replaceStore(cluster);
    }
  }
}

/** The copy runs in place of the original, which has uploaded c to f since the snapshot. */
async function replaced(
  config: Record<string, string> = {},
): Promise<{ original: BackupFixture; copy: BackupFixture }> {
  const { original, copy } = await twins(config);
  await original.writeSegments('c', 'd', 'e', 'f');
  await original.time.advance(SETTLE_MS);
  copy.replaceStore(original);
  await copy.start(1);
  return { original, copy };
}

/** Leaves only the storage id, as a version without heartbeats does. */
function forgetHeartbeat(cluster: BackupFixture): void {
  const { storageId } = cluster.log.image.remoteStorage!;
  const lost = { generation: 0, ownerTag: '', heartbeat: '', previousHeartbeat: '', isRetentionPaused: false };
  cluster.log.append([{ type: 'RemoteStorageRecord', storageId, ...lost }]);
}

/** The objects of `before` that the store of `after` lacks or has with other bytes, apart from heartbeats and proofs. */
function lostObjects(before: BackupFixture, after: BackupFixture): readonly string[] {
  return [...before.objectService.objects]
    .filter(
      ([url, bytes]) => !url.includes('/clusters/') && after.objectService.objects.get(url)?.equals(bytes) !== true,
    )
    .map(([url]) => url);
}

describe('a snapshot of a running cluster', () => {
  it('that starts before the original has written anything does not displace it', async () => {
    const { original, copy } = await twins();
    await copy.start(1);
    expect(stateOf(copy)).toBe('waiting');
    await runBeside([copy, original], 5 * TASK_INTERVAL_MS);
    expect({ original: stateOf(original), copy: stateOf(copy) }).toEqual({ original: 'available', copy: 'diverged' });
  });

  it('continues by itself if the original has stopped without writing anything', async () => {
    const { copy } = await twins();
    await copy.start(1);
    await copy.time.advance(3 * TASK_INTERVAL_MS);
    expect(stateOf(copy)).toBe('available');
  });

  it('only reads if it is older than the first heartbeat of its stopped original', async () => {
    const original = new BackupFixture();
    const copy = new BackupFixture();
    for (const cluster of [original, copy]) {
      await cluster.launch(1);
      await cluster.time.runUntil(() => cluster.log.image.remoteStorage !== undefined);
    }
    copy.kill(1);
    copy.seed = 1;
    await original.time.advance(SETTLE_MS);
    copy.replaceStore(original);
    expect(copy.log.image.remoteStorage).toMatchObject({ heartbeat: '' });
    await copy.start(1);
    await copy.time.advance(SETTLE_MS);
    expect(stateOf(copy)).toBe('diverged');
  });

  it('only reads if the original has uploaded more, but has stopped before its next heartbeat', async () => {
    const { original, copy } = await twins({ 'remote.log.manager.task.interval.ms': '20000' });
    await original.writeSegments('c', 'd');
    await original.time.runUntil(() => original.remoteLog?.endOffset === 4);
    expect(original.log.image.remoteStorage).toEqual(copy.log.image.remoteStorage);
    copy.replaceStore(original);
    await copy.start(1);
    await copy.time.advance(3 * SETTLE_MS);
    expect(copy.manager(1).storeStatus()).toMatchObject({
      state: 'diverged',
      lastError: { message: expect.stringContaining('has uploads') },
    });
  });

  it('changes no object in read-only mode, although it starts first', async () => {
    const config = { 'remote.log.storage.read.only': 'true' };
    const { original } = await twins();
    const drill = new BackupFixture(config);
    drill.replaceStore(original);
    await drill.startWithTopic([1], { 'retention.ms': '1' });
    await drill.writeSegments('x');
    await drill.time.advance(SETTLE_MS);
    expect(drill.objectService.requests).toMatchObject({ put: 0, delete: 0 });
    expect({ state: stateOf(drill), takeOver: (await takeOver(drill)).ok }).toEqual({
      state: 'read-only',
      takeOver: false,
    });
  });
});

describe('a cluster whose snapshot was written by a version without heartbeats', () => {
  it('resumes its uploads and its recovery points, and deletes nothing', async () => {
    const cluster = await new BackupFixture().startWithTopic([1, 2], { 'local.retention.ms': '1' });
    await cluster.writeSegments('a', 'b');
    await cluster.makePoint();
    await cluster.makePoint();
    const before = [...cluster.topicKeys('log'), ...cluster.uploads('points')];
    for (const id of [1, 2]) cluster.kill(id);
    forgetHeartbeat(cluster);
    await cluster.start(1, 2);
    await cluster.time.advance(SETTLE_MS);
    await cluster.writeSegments('c');
    await cluster.makePoint();
    expect(cluster.log.image.remoteStorage).toMatchObject({ generation: 1, isRetentionPaused: true });
    expect([...cluster.topicKeys('log'), ...cluster.uploads('points')]).toEqual(expect.arrayContaining(before));
    const successor = await cluster.successor();
    await successor.start(2);
    await successor.restore({ takeOver: true });
    expect(await successor.readable(successor.partition.leader)).toEqual(['a', 'b', 'c']);
  });

  it('only reads while another copy writes heartbeats', async () => {
    const { original, copy } = await twins();
    forgetHeartbeat(copy);
    await copy.start(1);
    await runBeside([copy, original], 5 * TASK_INTERVAL_MS);
    expect({ original: stateOf(original), copy: stateOf(copy) }).toEqual({ original: 'available', copy: 'diverged' });
  });

  it('only reads if the store has uploads that its metadata log lacks', async () => {
    const { original, copy } = await twins();
    await original.writeSegments('c', 'd');
    await original.time.advance(SETTLE_MS);
    copy.replaceStore(original);
    forgetHeartbeat(copy);
    await copy.start(1);
    await copy.time.advance(SETTLE_MS);
    expect(stateOf(copy)).toBe('diverged');
  });

  it('only reads if the store has uploads of a topic that its metadata log lacks', async () => {
    const { original, copy } = await twins();
    await original.createPlainTopic('later', 61, { 'remote.storage.enable': 'true', 'segment.ms': '1' });
    for (const value of ['x', 'y']) {
      await original.append('later', [['key', value]]);
      await original.time.advance(3 * TASK_INTERVAL_MS);
    }
    copy.replaceStore(original);
    forgetHeartbeat(copy);
    await copy.start(1);
    await copy.time.advance(SETTLE_MS);
    expect(copy.manager(1).storeStatus()).toMatchObject({
      state: 'diverged',
      lastError: { message: expect.stringContaining('has uploads') },
    });
  });

  it.each<[string, (copy: BackupFixture) => unknown]>([
    ['applies retention', (copy) => copy.setTopicConfig({ 'retention.ms': '1' })],
    ['deletes its records', (copy) => copy.deleteRecords(1, 3)],
    ['deletes its topic', (copy) => copy.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }])],
  ])('changes no object of its stopped original if it is a clone that %s', async (_name, act) => {
    const { original, copy } = await twins({
      'remote.log.backup.retention.ms': '0',
      'remote.log.unexplained.retention.ms': '0',
    });
    await original.writeSegments('c');
    await original.makePoint();
    original.kill(1);
    copy.replaceStore(original);
    forgetHeartbeat(copy);
    await copy.start(1);
    await copy.writeSegments('x');
    await copy.time.advance(5 * TASK_INTERVAL_MS);
    expect(stateOf(copy)).toBe('available');
    act(copy);
    await copy.makePoint();
    await copy.time.advance(SETTLE_MS);
    expect(lostObjects(original, copy)).toEqual([]);

    original.replaceStore(copy);
    await original.start(1);
    expect(stateOf(original)).toBe('diverged');
    expect((await takeOver(original)).ok).toBe(true);
    await original.makePoint();
    const successor = await original.successor();
    await successor.restore({ takeOver: true });
    expect(await successor.readable(1)).toEqual(['a', 'b', 'c']);
  });
});

describe('a broker that has not applied the take-over of its store', () => {
  it.each(['by itself', 'on command'])('deletes nothing after a clone has taken it over %s', async (how) => {
    const { original, copy } = await twins({ 'remote.log.backup.retention.ms': '0' });
    await original.time.advance(3 * TASK_INTERVAL_MS);
    copy.replaceStore(original);
    if (how === 'by itself') forgetHeartbeat(copy);
    copy.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]);
    await copy.start(1);
    copy.log.hold(1, true);
    if (how === 'on command') expect((await takeOver(copy)).ok).toBe(true);
    await copy.time.advance(SETTLE_MS);
    expect(copy.log.image.remoteStorage?.generation).toBe(1);
    expect(lostObjects(original, copy)).toEqual([]);
    copy.log.hold(1, false);
    await copy.time.advance(5 * TASK_INTERVAL_MS);
    expect([stateOf(copy), lostObjects(original, copy)]).toEqual(['available', []]);
  });
});

describe('a cluster on an old copy of its store', () => {
  it('deletes no local segment', async () => {
    const { original, copy } = await twins();
    await original.time.advance(SETTLE_MS);
    original.kill(1);
    original.replaceStore(copy);
    await original.start(1);
    await original.writeSegments('c');
    await original.time.advance(SETTLE_MS);
    expect({ state: stateOf(original), localStart: replicaOn(original, 1).log.localLogStartOffset }).toEqual({
      state: 'diverged',
      localStart: 2,
    });
  });
});

describe('the take-over of a store', () => {
  it('is rejected while the original runs, and so is a restore', async () => {
    const { original, copy } = await replaced();
    const successor = await original.successor();
    const outcomes = Promise.all([
      copy.backup().takeOverStore({ validateOnly: false }),
      successor.manager(1).ownership.checkOwnerStopped(),
    ]);
    await runBeside([original, copy, successor], 5 * TASK_INTERVAL_MS);
    const rejected = { ok: false, error: { message: expect.stringContaining('Another cluster is running') } };
    expect(await outcomes).toMatchObject([rejected, rejected]);
  });

  it('is rejected while an original with a longer task interval runs', async () => {
    const { original } = await twins({ 'remote.log.manager.task.interval.ms': '20000' });
    const successor = await original.successor();
    const outcome = successor.manager(1).ownership.checkOwnerStopped();
    await runBeside([original, successor], 45_000);
    expect(await outcome).toMatchObject({ ok: false, error: { code: 'POLICY_VIOLATION' } });
  });

  it("retains and reports the original's later segments, and deletes them only long after retention is resumed", async () => {
    const { original, copy } = await replaced();
    expect((await takeOver(copy, true)).ok).toBe(true);
    expect(stateOf(copy)).toBe('diverged');
    expect((await takeOver(copy)).ok).toBe(true);
    expect((await rebuild(copy)).ok).toBe(true);
    await copy.writeSegments('x', 'y', 'z', 'x', 'y');
    await copy.time.advance(GRACE_MS + SETTLE_MS);
    await copy.resumeRetention();
    await copy.time.advance(SETTLE_MS);
    copy.kill(1);
    await copy.start(1);
    await copy.time.advance(GRACE_MS / 2);
    expect(copy.topicKeys()).toEqual(expect.arrayContaining(original.topicKeys('log')));
    expect(copy.manager(1).retainedData().unexplained).toMatchObject([{ topic: TOPIC.name, partition: 0 }]);
    await copy.time.advance(GRACE_MS / 2 + SETTLE_MS);
    expect(copy.topicKeys()).toEqual(await copy.committedKeys());
    expect(await copy.readable(1)).toEqual(['a', 'b', 'x', 'y', 'z', 'x', 'y']);
  });

  it('deletes nothing while retention is paused, not even a topic that was deleted before', async () => {
    const { original, copy } = await replaced();
    copy.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]);
    await copy.time.advance(100);
    expect(await takeOver(copy)).toMatchObject({ value: { retainedTopics: [TOPIC.name] } });
    await copy.time.advance(GRACE_MS + SETTLE_MS);
    expect(copy.topicKeys()).toEqual(original.topicKeys());
    expect(copy.uploads('')).toEqual(expect.arrayContaining(original.uploads('')));
    expect([...copy.manager(1).retainedData().unknown.keys()]).toEqual([TOPIC.id]);
  });

  it('deletes the objects of a topic that is deleted afterwards only when retention is resumed', async () => {
    const { original, copy } = await replaced({ 'remote.log.backup.retention.ms': '0' });
    expect((await takeOver(copy)).ok).toBe(true);
    copy.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]);
    await copy.time.advance(2 * SETTLE_MS);
    expect(copy.topicKeys()).toEqual(expect.arrayContaining(original.topicKeys()));
    expect((await copy.time.resolve(copy.manager(1).resumeRetention(false))).ok).toBe(true);
    await copy.time.advance(2 * SETTLE_MS);
    expect(copy.topicKeys()).toEqual([]);
  });

  it('does not advise a restore to delete a topic that shares its objects with the backup', async () => {
    const cluster = await (await twins()).original.successor();
    cluster.createTopic([1]);
    await cluster.time.advance(100);
    const { error } = await cluster.restore({ takeOver: true });
    expect(error?.message).toContain('Restore into a newly formatted cluster');
  });

  it.each([1, 2])('can be rolled back although the copy has deleted the records before offset %d', async (before) => {
    const { original, copy } = await twins();
    await original.time.advance(SETTLE_MS);
    copy.replaceStore(original);
    await copy.start(1);
    await copy.time.advance(TASK_INTERVAL_MS);
    copy.deleteRecords(1, before);
    await copy.time.advance(TASK_INTERVAL_MS);
    expect((await takeOver(copy)).ok).toBe(true);
    await copy.writeSegments('x');
    await copy.time.advance(SETTLE_MS);
    expect(copy.topicKeys()).toEqual(expect.arrayContaining(original.topicKeys()));
    original.replaceStore(copy);
    await original.time.advance(2 * TASK_INTERVAL_MS);
    expect((await takeOver(original)).ok).toBe(true);
    expect(await original.readable(1)).toEqual(['a', 'b']);
  });

  it("makes a later restore prefer the copy's records, and the original only read", async () => {
    const { original, copy } = await replaced();
    await takeOver(copy);
    await rebuild(copy);
    await copy.writeSegments('x');
    await copy.makePoint();
    const successor = await copy.successor();
    await successor.restore({ takeOver: true });
    expect(await successor.readable(1)).toEqual(['a', 'b', 'x']);
    original.replaceStore(copy);
    await original.time.advance(2 * TASK_INTERVAL_MS);
    expect(stateOf(original)).toBe('diverged');
  });
});

describe('after a take-over was rolled back', () => {
  it.each([[[]], [['g']]])("a restore has the original's records, which has then uploaded %j", async (later) => {
    const { original, copy } = await replaced();
    await takeOver(copy);
    await rebuild(copy);
    await copy.writeSegments(...'xyzxyzxyz');
    await copy.backUp(1);
    original.replaceStore(copy);
    await original.time.advance(2 * TASK_INTERVAL_MS);
    expect((await takeOver(original)).ok).toBe(true);
    await original.writeSegments(...later);
    await original.backUp(1);
    const successor = await original.successor();
    await successor.restore({ takeOver: true });
    expect(await successor.readable(1)).toEqual([...'abcdef', ...later]);
  });
});

describe('a cluster on an incomplete copy of its store', () => {
  it('reports the missing segments, and retains them on its disk', async () => {
    const cluster = await new BackupFixture().startWithTopic([1]);
    await cluster.writeSegments('a', 'b', 'c');
    await cluster.time.advance(SETTLE_MS);
    await cluster.time.resolve(replicaOn(cluster, 1).log.flush());
    cluster.kill(1);
    const key = `${STORE_URL}/${cluster.topicKeys('log')[1]}`;
    const object = cluster.objectService.objects.get(key)!;
    cluster.objectService.objects.delete(key);
    await cluster.start(1);
    cluster.setTopicConfig({ 'local.retention.ms': '1' });
    await cluster.time.advance(2 * SETTLE_MS);
    expect(await cluster.readable(1)).toEqual(['a', 'b', 'c']);
    expect(cluster.manager(1).partitionStatuses()).toMatchObject([{ lacksSegments: true, localStartOffset: 0 }]);
    expect(await rebuild(cluster)).toMatchObject({ error: { message: expect.stringContaining("leader's disk has") } });
    cluster.objectService.objects.set(key, object);
    await cluster.time.advance(4 * SETTLE_MS);
    expect(cluster.manager(1).partitionStatuses()).toMatchObject([{ lacksSegments: false, localStartOffset: 3 }]);
  });
});

describe('a store that loses an object while the brokers run', () => {
  it.each(['log', 'index'] as const)('stops local retention before the segment of a lost .%s', async (kind) => {
    const cluster = await new BackupFixture().startWithTopic([1, 2]);
    await cluster.writeSegments('a', 'b', 'c');
    await cluster.time.advance(20 * SETTLE_MS);
    cluster.objectService.objects.delete(`${STORE_URL}/${cluster.topicKeys(kind)[1]}`);
    cluster.setTopicConfig({ 'local.retention.ms': '1' });
    await cluster.writeSegments('d');
    await cluster.time.advance(2 * SETTLE_MS);
    for (const brokerId of [1, 2]) expect(replicaOn(cluster, brokerId).log.localLogStartOffset).toBeLessThanOrEqual(1);
    expect(await cluster.readable(1)).toEqual(['a', 'b', 'c', 'd']);
    expect(cluster.manager(1).partitionStatuses()).toMatchObject([{ lacksSegments: true }]);
  });
});

describe('a restore', () => {
  it('brings back a remote log that has stayed after tiering was turned off', async () => {
    const source = new BackupFixture();
    await source.startWithTopic([1, 2], { 'local.retention.ms': '1' });
    await source.writeSegments('a', 'b');
    await source.time.advance(SETTLE_MS);
    source.kill(2);
    source.setTopicConfig({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
    await source.backUp(1);
    const cluster = await source.successor();
    await cluster.start(2);
    const { error, warnings } = await cluster.restore({ takeOver: true });
    expect({ error, warnings }).toEqual({
      error: undefined,
      warnings: expect.stringContaining('with the former setting'),
    });
    expect(await cluster.readable(cluster.partition.leader)).toEqual(['a', 'b']);
  });

  it('is not complete if another restore has taken the store over meanwhile', async () => {
    const cluster = await (await twins()).original.successor();
    const { objects } = cluster.objectService;
    const url = `${STORE_URL}/owner.json`;
    const foreign = objects.get(url)!;
    const append = cluster.log.append.bind(cluster.log);
    cluster.log.append = (records) => {
      if (records.some(({ type }) => type === 'TopicRecord')) objects.set(url, foreign);
      return append(records);
    };
    const { error } = await cluster.restore({ takeOver: true });
    expect(error?.message).toContain('Another cluster has taken');
    expect(cluster.log.image.restore?.isComplete).toBe(false);
  });
});
