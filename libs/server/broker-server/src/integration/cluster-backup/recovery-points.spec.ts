import { producerId } from '@milena/model';
import { encodeTransactionMarker } from '@milena/record-batch';
import { endTransaction, replicaOn, TOPIC, writeInTransaction } from '@milena/replica-manager/testing';
import { BACKUP_INTERVAL_MS, BackupFixture, COPY_URL, WITH_KEY } from '../../testing/backup-fixture';
import { DELETE_DELAY_MS, STORE_URL } from '../../testing/tiered-fixture';

const TAKE_OVER = { takeOver: true };
const TIERED = { 'remote.storage.enable': 'true' };
const COMPACTED = { 'cleanup.policy': 'compact' };
/** No point is made unless a spec requests it, after the first. */
const ON_REQUEST = { 'remote.log.backup.interval.ms': '3600000' };

async function withCompactedTopic(brokers: readonly number[], config: Record<string, string> = {}) {
  const cluster = new BackupFixture({ ...ON_REQUEST, 'log.cleaner.backoff.ms': '500', ...config });
  await cluster.start(...brokers);
  cluster.createTopic(brokers, {}, { ...COMPACTED, 'delete.retention.ms': '1000', 'min.cleanable.dirty.ratio': '0' });
  await cluster.time.advance(6_000);
  return cluster;
}

async function compact(cluster: BackupFixture): Promise<void> {
  replicaOn(cluster, 1).log.roll();
  await cluster.time.advance(3_000);
}

const segmentKeys = ({ objectService }: BackupFixture) =>
  objectService.keys(STORE_URL).filter((key) => key.startsWith('compacted/'));

async function restored(source: BackupFixture, options = {}, config = {}) {
  const cluster = await source.successor(config);
  const report = await cluster.restore({ ...TAKE_OVER, ...options });
  expect(report).toMatchObject({ error: undefined, losses: [] });
  return Object.assign(cluster, { warnings: report.warnings });
}

describe('a recovery point', () => {
  it('has the outputs of a quiet topic for its offsets, and no later offsets are restored', async () => {
    const source = await new BackupFixture(ON_REQUEST).startWithTopic([1]);
    await source.createPlainTopic('output', 70, TIERED);
    await source.writeSegments('a');
    await source.append('output', [['k', 'a']]);
    await source.commit('copy', 1);
    await source.makePoint();
    await source.writeSegments('b');
    await source.append('output', [['k', 'b']]);
    await source.commit('copy', 2);
    await source.backUp(1);
    const cluster = await restored(source);
    expect({
      input: await cluster.readable(1),
      output: await cluster.records('output'),
      offset: (await cluster.committed('copy'))?.offset,
    }).toEqual({ input: ['a', 'b'], output: ['0 k=a'], offset: 1 });
  });

  it('is made at the interval, uploads without a roll, and uploads nothing of an idle partition', async () => {
    const cluster = await new BackupFixture().startWithTopic([1]);
    for (const value of 'abc') {
      await cluster.produced(1, [value]);
      await cluster.time.advance(BACKUP_INTERVAL_MS);
    }
    await cluster.time.advance(2 * BACKUP_INTERVAL_MS);
    expect({ ...cluster.remoteLog, local: replicaOn(cluster, 1).log.segmentCount }).toMatchObject({
      endOffset: 3,
      segmentCount: 3,
      local: 1,
    });
    expect(cluster.uploads('points')).toHaveLength(5);
  });

  it.each(['commit', 'abort'] as const)('waits for an open transaction, names it, and has its %s', async (outcome) => {
    const source = await new BackupFixture().startWithTopic([1]);
    await source.makePoint();
    await writeInTransaction(source, 'a', 0);
    await source.time.advance(4 * BACKUP_INTERVAL_MS);
    expect(source.backup().status.recoveryPointProblem).toBe(
      'The recovery point waits for events-0. It has an open transaction.',
    );
    expect(source.backup().points.isOverdue).toBe(true);
    await endTransaction(source, outcome);
    await source.time.advance(500);
    const cluster = await restored(source);
    expect(await cluster.records(TOPIC.name)).toEqual(outcome === 'commit' ? ['0 a=a'] : []);
  });

  it('is completed by the next leader of a partition, and without a topic that is deleted meanwhile', async () => {
    const cluster = await new BackupFixture(ON_REQUEST).startWithTopic([1, 2]);
    await cluster.makePoint();
    await cluster.produced(1, ['a']);
    cluster.changePartition({ leader: -1 });
    cluster.time.timers.after(5_000, () => cluster.changePartition({ leader: 2 }));
    await cluster.makePoint();
    expect(cluster.remoteLog?.endOffset).toBe(1);
    cluster.changePartition({ leader: -1 });
    cluster.time.timers.after(5_000, () => cluster.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]));
    await cluster.makePoint();
  });

  it('retains records that are deleted after it until the next point, and a restore has them', async () => {
    const source = await new BackupFixture(ON_REQUEST).startWithTopic([1]);
    await source.writeSegments('a', 'b');
    await source.commit('streams', 1);
    await source.makePoint();
    await source.writeSegments('c', 'd');
    await source.time.advance(1_000);
    source.deleteRecords(1, 3);
    await source.time.advance(10 * DELETE_DELAY_MS);
    await source.backUp(1);
    const cluster = await restored(source);
    expect(await cluster.readable(1)).toEqual(['a', 'b', 'c', 'd']);
    expect(await cluster.committed('streams')).toMatchObject({ offset: 1 });
    await source.makePoint();
    await source.time.advance(2 * DELETE_DELAY_MS);
    expect(source.topicKeys('log')).toHaveLength(1);
  });

  it('has the results of records that are deleted while it is being made, also of a new group in a new topic', async () => {
    const source = await new BackupFixture(ON_REQUEST).startWithTopic([1]);
    await source.makePoint();
    await writeInTransaction(source, 'a', 0);
    await source.time.resolve(source.backup().points.create(0));
    await source.time.advance(3_000);
    await source.createPlainTopic('counts', 70, COMPACTED);
    await source.append('counts', [['a', '1']]);
    source.objectService.inject({ operation: 'put', keyIncludes: TOPIC.id, fault: 'denied' });
    await endTransaction(source, 'commit');
    source.deleteRecords(1, 2);
    await source.time.advance(5_000);
    expect(await (await restored(source)).records('counts')).toEqual(['0 a=1']);
  });

  it("has the records of a tiered topic for a source connector's offsets in a compacted one", async () => {
    const source = await new BackupFixture(ON_REQUEST).startWithTopic([1]);
    await source.createPlainTopic('connect-offsets', 70, COMPACTED);
    await source.makePoint();
    await source.append('connect-offsets', [['file', '0']]);
    source.objectService.inject({ operation: 'put', keyIncludes: 'compacted/', fault: 'denied' });
    await source.time.resolve(source.backup().points.create(0));
    await source.time.advance(300);
    await source.produced(1, ['line 1']);
    await source.append('connect-offsets', [['file', '1']]);
    source.objectService.clearFaults();
    await source.time.advance(5_000);
    const cluster = await restored(source);
    expect(await cluster.records('connect-offsets')).toEqual(['0 file=0', '1 file=1']);
    expect(await cluster.readable(1)).toEqual(['line 1']);
  });

  it('is restored exactly with a time, also into a copy', async () => {
    const source = await new BackupFixture(ON_REQUEST).startWithTopic([1]);
    await source.produced(1, ['a']);
    await source.commit('billing', 1);
    const asOfMs = await source.makePoint();
    await source.produced(1, ['b']);
    await source.commit('billing', 2);
    await source.createPlainTopic('later', 70);
    await source.makePoint();
    await source.time.advance(5 * DELETE_DELAY_MS);
    const copy = await restored(source, { asOfMs, takeOver: false }, { 'remote.log.storage.url': COPY_URL });
    for (const cluster of [copy, await restored(source, { asOfMs })]) {
      expect(await cluster.produced(1, ['x'])).toMatchObject({ baseOffset: 1 });
      expect(await cluster.readable(1)).toEqual(['a', 'x']);
      expect(await cluster.committed('billing')).toMatchObject({ offset: 1 });
      expect(cluster.log.image.topicByName('later')).toBeUndefined();
    }
    expect((await (await source.successor()).restore({ ...TAKE_OVER, asOfMs: 1 })).error?.message).toContain(
      'The oldest is',
    );
  });

  it('makes a restore warn of the groups beside an unprotected topic', async () => {
    const source = await new BackupFixture().startWithTopic([1]);
    await source.createPlainTopic('app-words-repartition', 70);
    await source.commit('app', 0);
    await source.commit('reader', 0, 'app-words-repartition');
    await source.commit('other', 0);
    await source.makePoint();
    const { warnings } = await restored(source);
    expect(warnings).toMatch(
      /Group 'reader' uses .*\nGroup 'app' uses .*: app-words-repartition\.\n.*write to one: other\./,
    );
  });

  it('is not made while a leader has another key', async () => {
    const cluster = await withCompactedTopic([1], WITH_KEY);
    const request = { sequence: 1, round: 1, keyCheck: new Uint8Array(), partitions: [] };
    expect(await cluster.backup().uploads.advance(request)).toMatchObject({ error: { code: 'INVALID_CONFIG' } });
  });

  it('expires with the backup segments that only it has', async () => {
    const cluster = await withCompactedTopic([1], { 'remote.log.backup.retention.ms': '0' });
    for (let count = 0; count < 20; count += 1) {
      await cluster.append(TOPIC.name, [[`${count}`, 'value']]);
      await cluster.makePoint();
    }
    await cluster.time.advance(1_000);
    expect(cluster.uploads('points')).toHaveLength(2);
    expect(segmentKeys(cluster).length).toBeLessThan(7);
    expect(await (await restored(cluster)).records(TOPIC.name)).toHaveLength(20);
  });
});

describe('a compacted topic', () => {
  it('is restored on all replicas with its offsets, tombstones and transaction outcomes', async () => {
    const source = await withCompactedTopic([1, 2], WITH_KEY);
    await source.append(TOPIC.name, [
      ['a', 'old'],
      ['b', 'secret value'],
    ]);
    await source.append(TOPIC.name, [['a', 'new']]);
    await compact(source);
    await source.makePoint();
    await source.append(TOPIC.name, [['b', null]]);
    await writeInTransaction(source, 'aborted', 0);
    await endTransaction(source, 'abort');
    await writeInTransaction(source, 'committed', 1);
    await endTransaction(source, 'commit');
    await source.makePoint();
    expect([...source.objectService.objects.values()].join()).not.toContain('secret value');
    const cluster = await source.successor(WITH_KEY);
    await cluster.start(2);
    expect(await cluster.restore(TAKE_OVER)).toMatchObject({ error: undefined, topics: [{ compacted: true }] });
    const records = ['1 b=secret value', '2 a=new', '3 b=null', '6 committed=committed'];
    expect(await cluster.records(TOPIC.name)).toEqual(records);
    cluster.changePartition({ leader: 3 - cluster.partition.leader });
    await cluster.time.advance(1_000);
    expect(await cluster.append(TOPIC.name, [['c', '1']])).toMatchObject({ baseOffset: 8 });
    expect(await cluster.records(TOPIC.name)).toEqual([...records, '8 c=1']);
    expect(cluster.topicKeys()).toEqual([]);
  });

  it('is restored with compaction if it was made a tiered topic after the point', async () => {
    const source = await withCompactedTopic([1]);
    await source.append(TOPIC.name, [['k', 'a']]);
    await source.makePoint();
    const resource = { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: TOPIC.name } as const;
    const changes = Object.entries({ 'cleanup.policy': 'delete', ...TIERED });
    source.log.append(changes.map(([name, value]) => ({ ...resource, name, value })));
    await source.backUp(1);
    const cluster = await restored(source);
    expect(await cluster.records(TOPIC.name)).toEqual(['0 k=a']);
    expect(cluster.log.image.configValue({ type: 'TOPIC', name: TOPIC.name }, 'cleanup.policy')).toBe('compact');
  });

  it('uploads only its new records', async () => {
    const cluster = await withCompactedTopic([1]);
    await cluster.append(TOPIC.name, [['a', 'x'.repeat(50_000)]]);
    await cluster.makePoint();
    await cluster.append(TOPIC.name, [['b', '1']]);
    await cluster.makePoint();
    await cluster.makePoint();
    const sizes = segmentKeys(cluster).map(
      (key) => cluster.objectService.objects.get(`${STORE_URL}/${key}`)?.length ?? 0,
    );
    expect(sizes.map((size) => size > 1_000)).toEqual([true, false]);
  });

  it('does not bring back a key whose tombstone was purged between two points', async () => {
    const source = await withCompactedTopic([1]);
    await source.append(TOPIC.name, [
      ['gone', '1'],
      ['large', 'x'.repeat(1_000)],
    ]);
    await source.makePoint();
    await source.append(TOPIC.name, [['gone', null]]);
    for (const value of '123') {
      await source.append(TOPIC.name, [['other', value]]);
      await compact(source);
    }
    expect(replicaOn(source, 1).log.purgeOffset).toBe(3);
    await source.makePoint();
    expect(await (await restored(source)).records(TOPIC.name)).toEqual(await source.records(TOPIC.name));
  });

  it('has a transaction aborted that was open at the end of its backup', async () => {
    const source = await withCompactedTopic([1]);
    await writeInTransaction(source, 'first', 0);
    await source.time.resolve(source.backup().points.create(0));
    await source.time.advance(3_000);
    // The next transaction begins before the coordinator polls again.
    const marker = {
      producerId: producerId(7),
      producerEpoch: 0,
      coordinatorEpoch: 0,
      timestamp: source.time.clock.wallMs(),
    };
    expect(replicaOn(source, 1).asLeader.append(encodeTransactionMarker({ ...marker, outcome: 'commit' })).ok).toBe(
      true,
    );
    await writeInTransaction(source, 'open', 1);
    await source.time.advance(3_000);
    const cluster = await restored(source);
    expect(await cluster.append(TOPIC.name, [['later', '1']])).toMatchObject({ baseOffset: 4 });
    expect(await cluster.records(TOPIC.name)).toEqual(['0 first=first', '4 later=1']);
  });

  it('continues at its offsets if all records were deleted', async () => {
    const source = await withCompactedTopic([1]);
    await source.append(TOPIC.name, [
      ['a', '1'],
      ['b', '1'],
    ]);
    source.deleteRecords(1, 2);
    await source.makePoint();
    expect(await (await restored(source)).append(TOPIC.name, [['c', '1']])).toMatchObject({
      error: 'NONE',
      baseOffset: 2,
    });
  });

  it('rejects clients until it is complete, and an interrupted restore continues with the same point', async () => {
    const source = await withCompactedTopic([1]);
    await source.append(TOPIC.name, [['a', '1']]);
    await source.makePoint();
    const cluster = await source.successor({ 'remote.log.storage.url': COPY_URL });
    // The dry run reads the segment once.
    cluster.objectService.inject({ operation: 'get', keyIncludes: 'compacted/', times: 1 });
    cluster.objectService.inject({ operation: 'get', keyIncludes: 'compacted/', fault: 'denied' });
    expect((await cluster.restore()).error?.message).toContain('compacted/');
    expect(await cluster.append(TOPIC.name, [['b', '1']])).toMatchObject({ error: 'KAFKA_STORAGE_ERROR' });
    await expect(cluster.records(TOPIC.name)).rejects.toThrow('KAFKA_STORAGE_ERROR');
    await source.append(TOPIC.name, [['a', '2']]);
    await source.makePoint();
    for (const [url, bytes] of source.objectService.objects) cluster.objectService.objects.set(url, bytes);
    cluster.objectService.clearFaults();
    expect((await cluster.restore()).error).toBeUndefined();
    expect(await cluster.records(TOPIC.name)).toEqual(['0 a=1']);
  });
});
