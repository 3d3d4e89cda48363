import { emptyRemoteLog, ZERO_OFFSET, type RemoteLogState } from '@milena/model';
import { replicaOn, TOPIC } from '@milena/replica-manager/testing';
import { STORE_URL, TieredFixture } from '../../testing/tiered-fixture';

const SETTLE_MS = 30_000;
const VALUES = ['a', 'b', 'c', 'd', 'e', 'f'];

/** Six segments that are only in the store, four of them in pages. `states` has the remote log after each upload. */
async function uploaded(): Promise<{ cluster: TieredFixture; states: RemoteLogState[] }> {
  const cluster = new TieredFixture({ limits: { remoteSegmentsPerPage: 2 } });
  await cluster.startWithTopic([1], { 'local.retention.ms': '1' });
  const states: RemoteLogState[] = [];
  for (const value of VALUES) {
    await cluster.writeSegments(value);
    await cluster.time.advance(100);
    states.push(cluster.remoteLog!);
  }
  await cluster.time.advance(1_000);
  return { cluster, states };
}

/** Deletes objects while the broker is down, so that it has no manifest in memory. */
async function restartWithout(
  cluster: TieredFixture,
  keys: readonly (string | undefined)[],
  meanwhile = () => {},
): Promise<void> {
  await cluster.time.resolve(replicaOn(cluster, 1).log.flush());
  cluster.kill(1);
  for (const key of keys) cluster.objectService.objects.delete(`${STORE_URL}/${key}`);
  meanwhile();
  await cluster.start(1);
  await cluster.time.advance(SETTLE_MS);
}

const rebuild = (cluster: TieredFixture, validateOnly = false) =>
  cluster.time.resolve(cluster.manager(1).rebuildManifest({ topicId: TOPIC.id, partition: 0, validateOnly }));

describe('rebuilding a manifest', () => {
  it('changes nothing if it is intact', async () => {
    const { cluster } = await uploaded();
    const state = cluster.remoteLog;
    expect(await rebuild(cluster)).toEqual({ ok: true, value: { isNeeded: false, state } });
    expect(cluster.remoteLog).toBe(state);
  });

  it.each(['manifest', 'page'])(
    'brings all records back after the loss of every %s, but not in a dry run',
    async (kind) => {
      const { cluster } = await uploaded();
      await restartWithout(cluster, cluster.topicKeys(kind));
      const before = { state: cluster.remoteLog, keys: cluster.topicKeys() };
      const { version: _version, manifest: _manifest, ...extent } = before.state!;
      expect(await rebuild(cluster, true)).toMatchObject({ value: { isNeeded: true, state: extent } });
      expect({ state: cluster.remoteLog, keys: cluster.topicKeys() }).toEqual(before);
      expect(await rebuild(cluster)).toMatchObject({ value: { isNeeded: true, state: extent } });
      await cluster.writeSegments('g');
      await cluster.time.advance(SETTLE_MS);
      expect(await cluster.readable(1)).toEqual([...VALUES, 'g']);
      expect(cluster.topicKeys()).toEqual(await cluster.committedKeys());
    },
  );

  it('reports a missing segment of an intact manifest', async () => {
    const { cluster } = await uploaded();
    await restartWithout(cluster, [cluster.topicKeys('log')[2]]);
    expect(await rebuild(cluster)).toMatchObject({ error: { message: expect.stringContaining('before offset 3') } });
  });

  it('drops no offset before a missing segment, until the operator deletes those records', async () => {
    const { cluster } = await uploaded();
    await restartWithout(cluster, [...cluster.topicKeys('manifest'), cluster.topicKeys('log')[2]]);
    expect(await rebuild(cluster)).toMatchObject({ error: { message: expect.stringContaining('before offset 3') } });
    expect(cluster.topicKeys('log')).toHaveLength(5);
    cluster.deleteRecords(1, 3);
    await cluster.time.advance(100);
    expect(await rebuild(cluster)).toMatchObject({
      value: { state: { startOffset: 3, endOffset: 6, segmentCount: 3 } },
    });
  });

  it.each([
    ['the last commit', (states: RemoteLogState[]) => states[4]!],
    ['the commits of all uploads', () => emptyRemoteLog(1, ZERO_OFFSET)],
  ])('brings the records back after a quorum recovery has lost %s', async (_what, stateOf) => {
    const { cluster, states } = await uploaded();
    await restartWithout(cluster, [], () =>
      cluster.log.append([{ type: 'RemoteLogRecord', topicId: TOPIC.id, partitionId: 0, ...stateOf(states) }]),
    );
    expect({ start: replicaOn(cluster, 1).log.logStartOffset, segments: cluster.topicKeys('log').length }).toEqual({
      start: 0,
      segments: 6,
    });
    if (cluster.manager(1).storeStatus().state === 'diverged')
      await cluster.time.resolve(cluster.manager(1).ownership.takeOverHistory(1));
    expect(await rebuild(cluster)).toMatchObject({ value: { state: { startOffset: 0, endOffset: 6 } } });
    await cluster.time.advance(SETTLE_MS);
    expect(await cluster.readable(1)).toEqual(VALUES);
  });

  it('closes a gap with later segments if lost commits have replaced those of the remote log', async () => {
    const { cluster, states } = await uploaded();
    // Tiering was turned off and on: the objects of this state are deleted, and all others are newer.
    const replaced = {
      ...states[1]!,
      version: cluster.remoteLog!.version,
      manifest: '000000000000-0000000000-0000000000000000',
    };
    await restartWithout(cluster, [], () => {
      cluster.log.append([{ type: 'RemoteLogRecord', topicId: TOPIC.id, partitionId: 0, ...replaced }]);
    });
    expect(await rebuild(cluster)).toMatchObject({ value: { state: { startOffset: 0, endOffset: 6 } } });
    await cluster.time.advance(SETTLE_MS);
    expect(await cluster.readable(1)).toEqual(VALUES);
  });

  it('brings the records back after a quorum recovery has lost that the topic is tiered', async () => {
    const { cluster } = await uploaded();
    await restartWithout(cluster, [], () => {
      const topicId = TOPIC.id;
      cluster.log.append([
        { type: 'RemoveTopicRecord', topicId },
        { type: 'RemoveRemoteTombstoneRecord', topicId },
      ]);
      cluster.createTopic([1]);
    });
    expect((await cluster.fetched(1, 0)).error).not.toMatch(/NONE|OFFSET_OUT_OF_RANGE/);
    cluster.setTopicConfig({ 'remote.storage.enable': 'true' });
    await cluster.time.advance(SETTLE_MS);
    expect(await rebuild(cluster)).toMatchObject({ value: { state: { startOffset: 0, endOffset: 6 } } });
    await cluster.time.advance(SETTLE_MS);
    expect(await cluster.readable(1)).toEqual(VALUES);
  });
});

describe('an uploaded segment that the metadata log does not have', () => {
  it('stays and is reported if the leader lacks its records', async () => {
    const { cluster } = await uploaded();
    const { cluster: later } = await uploaded();
    await later.writeSegments('g');
    await later.time.advance(100);
    const segment = later.topicKeys().filter((key) => key.includes(later.remoteLog!.manifest));
    await restartWithout(cluster, [], () => {
      for (const url of segment.map((key) => `${STORE_URL}/${key}`))
        cluster.objectService.objects.set(url, later.objectService.objects.get(url)!);
    });
    await cluster.writeSegments('x', 'y');
    await cluster.time.advance(10 * SETTLE_MS);
    expect(cluster.topicKeys('log')).toContain(segment.find((key) => key.endsWith('.log')));
    expect(cluster.manager(1).retainedData().unexplained).toMatchObject([{ topic: TOPIC.name }]);
  });
});
