import { replicaOn, TOPIC } from '@milena/replica-manager/testing';
import { DELETE_DELAY_MS, STORE_URL, TASK_INTERVAL_MS, TieredFixture } from '../../testing/tiered-fixture';

const SETTLE_MS = 15_000;
const VALUES = ['a', 'b', 'c', 'd', 'e', 'f'];

/** Six uploaded segments of equal size, of which four are in pages, and none on the disks. */
async function uploaded(brokers: readonly number[]): Promise<{ tiered: TieredFixture; segmentBytes: number }> {
  const tiered = new TieredFixture({ limits: { remoteSegmentsPerPage: 2 } });
  await tiered.startWithTopic(brokers, { 'local.retention.ms': '1' });
  await tiered.writeSegments(...VALUES);
  await tiered.time.advance(5_000);
  expect(tiered.remoteLog).toMatchObject({ startOffset: 0, segmentCount: 6 });
  return { tiered, segmentBytes: (tiered.remoteLog?.sizeBytes ?? 0) / 6 };
}

describe('retention of a remote log', () => {
  it('counts each byte once, also on a new leader after failed uploads (KAFKA-20732, KAFKA-17062, KAFKA-15479)', async () => {
    const { tiered, segmentBytes } = await uploaded([1, 2]);
    tiered.objectService.inject({ operation: 'put', keyIncludes: '.index', fault: 'unavailable' });
    await tiered.writeSegments('g');
    tiered.setTopicConfig({ 'retention.bytes': `${6 * segmentBytes}` });
    await tiered.time.advance(3_000);
    tiered.changePartition({ leader: 2 });
    await tiered.time.advance(SETTLE_MS);
    expect(tiered.remoteLog).toMatchObject({ startOffset: 1, endOffset: 6, sizeBytes: 5 * segmentBytes });
  });

  it('commits the new start, and deletes the objects only after the delay (KAFKA-15351, KAFKA-15352)', async () => {
    const { tiered, segmentBytes } = await uploaded([1, 2]);
    tiered.setTopicConfig({ 'retention.bytes': `${3 * segmentBytes}` });
    await tiered.time.advance(DELETE_DELAY_MS - 100);
    expect([1, 2].map((id) => replicaOn(tiered, id).log.logStartOffset)).toEqual([3, 3]);
    expect(tiered.topicKeys('log')).toHaveLength(6);
    await tiered.time.advance(2 * TASK_INTERVAL_MS);
    expect(tiered.topicKeys('log')).toHaveLength(3);
    expect(tiered.topicKeys()).toEqual(await tiered.committedKeys());
  });

  it('deletes by time, and removes every object once all records have expired', async () => {
    const { tiered } = await uploaded([1]);
    await tiered.writeSegments('newer');
    tiered.setTopicConfig({ 'retention.ms': '4000' });
    await tiered.time.advance(2_000);
    expect(tiered.remoteLog).toMatchObject({ startOffset: 6, endOffset: 7, segmentCount: 1 });
    await tiered.time.advance(SETTLE_MS);
    expect([tiered.remoteLog, tiered.topicKeys()]).toMatchObject([{ startOffset: 7, endOffset: 7, manifest: '' }, []]);
    await tiered.writeSegments('later');
    await tiered.time.advance(2_000);
    expect(tiered.remoteLog).toMatchObject({ startOffset: 7, endOffset: 8 });
  });

  it('works while the store is down, and leaves the committed manifest complete (KAFKA-19952)', async () => {
    const { tiered, segmentBytes } = await uploaded([1]);
    tiered.objectService.inject({ fault: 'unavailable' });
    await tiered.time.advance(2 * TASK_INTERVAL_MS);
    const manifest = tiered.remoteLog?.manifest;
    tiered.setTopicConfig({ 'retention.bytes': `${5 * segmentBytes}` });
    await tiered.time.advance(SETTLE_MS);
    expect(tiered.remoteLog).toMatchObject({ startOffset: 1, segmentCount: 5, manifest });
    tiered.objectService.clearFaults();
    await tiered.time.advance(SETTLE_MS);
    expect(tiered.topicKeys('log')).toHaveLength(5);
    expect(tiered.topicKeys()).toEqual(await tiered.committedKeys());
  });

  it('commits DeleteRecords at once, and deletes the segments below it', async () => {
    const { tiered } = await uploaded([1]);
    tiered.deleteRecords(1, 5);
    await tiered.time.advance(50);
    expect(tiered.remoteLog).toMatchObject({ startOffset: 5, segmentCount: 1 });
    await tiered.time.advance(DELETE_DELAY_MS + 2 * TASK_INTERVAL_MS);
    expect([tiered.topicKeys('log').length, tiered.topicKeys('page').length]).toEqual([1, 0]);
  });

  it('deletes all objects when tiering is turned off, and retains the local records', async () => {
    const tiered = await new TieredFixture().startWithTopic([1]);
    await tiered.writeSegments('a', 'b');
    await tiered.time.advance(3_000);
    expect(tiered.topicKeys('log')).toHaveLength(2);
    tiered.setTopicConfig({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
    await tiered.time.advance(SETTLE_MS);
    expect([tiered.topicKeys(), await tiered.readable(1)]).toEqual([[], ['a', 'b']]);
    expect(tiered.remoteLog).toMatchObject({ startOffset: 0, endOffset: 0 });
  });
});

describe('garbage collection', () => {
  it('deletes the objects of a failed upload although no upload follows (KAFKA-17428)', async () => {
    const tiered = await new TieredFixture().startWithTopic([1]);
    tiered.objectService.inject({ operation: 'put', keyIncludes: '.index', fault: { landsAfterMs: 3_000 } });
    await tiered.writeSegments('a');
    await tiered.time.runUntil(() => tiered.topicKeys('log').length > 0);
    tiered.setTopicConfig({ 'remote.log.copy.disable': 'true' });
    await tiered.time.advance(3 * SETTLE_MS);
    expect([tiered.topicKeys(), tiered.status?.reason]).toEqual([[], 'copy-disabled']);
  });

  it('deletes a late write of a former leader, but nothing of a newer leader or of another program', async () => {
    const { tiered } = await uploaded([1, 2]);
    const version = (tiered.remoteLog?.version ?? 0) + 1;
    tiered.changePartition({ leader: 2 });
    await tiered.time.advance(3_000);
    tiered.plant({ version, leaderEpoch: 0 });
    const retained = [tiered.plant({ version, leaderEpoch: 2 }), `topics/${TOPIC.id}/0/notes.txt`];
    tiered.objectService.objects.set(`${STORE_URL}/${retained[1]}`, Buffer.from('notes'));
    await tiered.time.advance(SETTLE_MS);
    expect(tiered.topicKeys()).toEqual([...(await tiered.committedKeys()), ...retained].sort());
  });

  it('finds the objects again after a failed deletion', async () => {
    const { tiered } = await uploaded([1]);
    await tiered.time.advance(200_000);
    tiered.objectService.inject({ operation: 'delete', fault: 'partial', times: 2 });
    tiered.deleteRecords(1, 5);
    await tiered.time.advance(2 * SETTLE_MS);
    expect(tiered.topicKeys()).toEqual(await tiered.committedKeys());
  });

  it('sweeps a steadily uploading partition ever more rarely, and lists only what local retention deletes', async () => {
    const { tiered } = await uploaded([1]);
    await tiered.time.advance(200_000);
    const requests = { sweep: 0, list: 0, put: 0 };
    const { store } = tiered.manager(1);
    const list = store.list.bind(store);
    const put = store.put.bind(store);
    store.list = (prefix, after, signal) => {
      requests[after === undefined ? 'sweep' : 'list'] += Number(prefix.startsWith('topics/'));
      return list(prefix, after, signal);
    };
    store.put = (key, ...rest) => ((requests.put += Number(key.startsWith('topics/'))), put(key, ...rest));
    for (const value of VALUES) await tiered.writeSegments(value).then(() => tiered.time.advance(5_000));
    expect(requests.sweep).toBeLessThanOrEqual(1);
    expect(requests.list).toBe(VALUES.length);
    // Three objects per segment, and a page for every second one.
    expect(requests.put).toBe(21);
    expect(tiered.topicKeys()).toEqual(await tiered.committedKeys());
  });

  it('deletes the objects of a deleted topic, and its tombstone only when no fenced broker can write more (KAFKA-15130)', async () => {
    const { tiered } = await uploaded([1, 2]);
    tiered.kill(2);
    tiered.controller.fence(2);
    tiered.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]);
    await tiered.time.advance(SETTLE_MS);
    expect([tiered.topicKeys(), tiered.log.image.remoteTombstones.size]).toEqual([[], 1]);
    tiered.plant({ version: 8, leaderEpoch: 0 });
    await tiered.start(2);
    await tiered.time.advance(SETTLE_MS);
    expect([tiered.topicKeys(), tiered.log.image.remoteTombstones.size]).toEqual([[], 0]);
  });

  it('retains the tombstone while an unfenced broker has not applied the deletion, and deletes what it uploads', async () => {
    const { tiered } = await uploaded([2, 1]);
    tiered.log.hold(2, true);
    tiered.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]);
    await tiered.time.advance(SETTLE_MS);
    expect([tiered.log.image.broker(2)?.fenced, tiered.log.image.remoteTombstones.size]).toEqual([false, 1]);
    tiered.plant({ version: 8, leaderEpoch: 0 });
    tiered.log.hold(2, false);
    await tiered.time.advance(SETTLE_MS);
    expect([tiered.topicKeys(), tiered.log.image.remoteTombstones.size]).toEqual([[], 0]);
  });
});
