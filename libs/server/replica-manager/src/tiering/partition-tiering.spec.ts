import { REMOTE_STORAGE_FEATURE } from '@milena/metadata';
import { emptyRemoteLog, offset, timestampMs } from '@milena/model';
import { DiskError } from '@milena/platform';
import { TOPIC } from '../testing/cluster-fixture';
import { Brokers, NO_LOCAL_RETENTION, setUp, TAIL_ONLY, withUpload } from '../testing/tiered-brokers';
import { endTransaction, replicaOn, writeInTransaction } from '../testing/transactional-writes';

const PARTITION = { topic: TOPIC.name, partition: 0 };

describe('a partition that is not tiered', () => {
  it('has nothing to upload or to report', async () => {
    const brokers = new Brokers();
    await brokers.start(1);
    brokers.createTopic([1]);
    await brokers.time.advance(100);
    await brokers.write('a');
    brokers.roll(1);
    await brokers.write('b');
    brokers.deleteRecords(1, 1);
    const { tiering, log } = replicaOn(brokers, 1);
    expect(await tiering.nextUpload()).toEqual({ ok: true, value: undefined });
    expect([tiering.uploadBlocker, tiering.mayHaveLastCopy(), brokers.store.dueCount]).toEqual([
      'not-leader',
      undefined,
      0,
    ]);
    expect([tiering.agreesWithRemoteLog, tiering.delaysFetch(0)]).toEqual([true, false]);
    brokers.store.isRetentionPaused = true;
    await brokers.configure('retention.ms', '1');
    await brokers.applyRetention(1);
    expect([log.logStartOffset, log.isTiered]).toEqual([2, false]);
    tiering.close();
    await brokers.elect(-1, [1]);
    tiering.committed = { ...emptyRemoteLog(1, offset(0)), endOffset: offset(9) };
    tiering.offsetMoved(9);
    expect(tiering.recoveryStatus).toBeUndefined();
  });
});

describe('the leader of a tiered partition', () => {
  it('uploads nothing that is not replicated, or that follows a gap', async () => {
    const brokers = await withUpload(NO_LOCAL_RETENTION);
    const { tiering } = replicaOn(brokers, 1);
    brokers.kill(2);
    brokers.produce(1, ['e']);
    await brokers.time.advance(10);
    brokers.roll(1);
    expect(tiering.uploadBlocker).toBe('not-replicated');
    await brokers.commit({ endOffset: offset(2) });
    expect([tiering.uploadBlocker, brokers.logged(1, 'error')]).toEqual(['local-corruption', []]);
  });

  it('uploads nothing while its producer state is stale, or its segments cannot be read', async () => {
    const brokers = await withUpload();
    const first = replicaOn(brokers, 1);
    const second = replicaOn(brokers, 2);
    await brokers.time.resolve(first.log.integrity.markStateStale(offset(0)));
    expect(first.tiering.uploadBlocker).toBe('local-corruption');
    await brokers.elect(2);
    second.log.tiering.firstClosedSegment = () => {
      throw new DiskError('EIO', second.log.dir, 'pread');
    };
    expect(second.tiering.uploadBlocker).toBe('local-corruption');
  });

  it('notifies the replica manager only of a log start or a final local start that has changed', async () => {
    const brokers = await withUpload();
    const events: string[] = [];
    Object.assign(replicaOn(brokers, 1).tiering['replica'].events, {
      onRecordsDeleted: () => events.push('deleted'),
      onFinalLocalStartChanged: () => events.push('local start'),
    });
    await brokers.commit({});
    await brokers.commit({ startOffset: offset(1) });
    await brokers.configure('remote.storage.enable', 'false');
    expect(events).toEqual(['deleted', 'local start']);
  });

  it('stays tiered if the metadata has lost its remote log, and applies nothing once it is closed', async () => {
    const brokers = await withUpload();
    const replica = replicaOn(brokers, 1);
    replica.applyRemoteLog(undefined, brokers.partition);
    expect(replica.log.isTiered).toBe(true);
    replica.tiering.close();
    await brokers.commit({ startOffset: offset(1) });
    expect(replica.log.logStartOffset).toBe(0);
  });

  it('reports that it has become tiered, and that it no longer is; a follower reports nothing', async () => {
    const brokers = new Brokers(TAIL_ONLY);
    await brokers.start(1, 2);
    brokers.log.append([{ type: 'FeatureLevelRecord', name: REMOTE_STORAGE_FEATURE, featureLevel: 1 }]);
    brokers.createTopic([1, 2], {}, { 'remote.storage.enable': 'true' });
    await brokers.time.advance(100);
    const reports = async (change: () => unknown) => {
      const { dueCount } = brokers.store;
      await change();
      return brokers.store.dueCount > dueCount;
    };
    expect(await reports(() => replicaOn(brokers, 1).tiering.reportDue())).toBe(true);
    expect(replicaOn(brokers, 1).tiering.newReplicaBytes).toBeUndefined();
    await brokers.commitEmpty(0);
    await brokers.write('a');
    expect(await reports(() => brokers.write('b'))).toBe(false);
    expect(await reports(() => replicaOn(brokers, 2).tiering.reportDue())).toBe(false);
    expect(await reports(() => brokers.configure('remote.storage.enable', 'false'))).toBe(true);
  });

  it.each([
    [{ 'remote.copy.lag.ms': '0', 'remote.copy.lag.bytes': '1000' }, 0, undefined],
    [{ 'remote.copy.lag.ms': '1000', 'remote.copy.lag.bytes': '0' }, 0, undefined],
    [{ 'remote.copy.lag.ms': '1000', 'remote.copy.lag.bytes': '-1' }, 0, 'copy-lag'],
    [{ 'remote.copy.lag.ms': '1000', 'remote.copy.lag.bytes': '-1' }, -1, undefined],
    [{ 'remote.copy.lag.ms': '-1', 'remote.copy.lag.bytes': '-1', 'retention.ms': '-1' }, 0, undefined],
  ])('with %j has, for a segment that is %d ms old, the blocker %s', async (config, ageMs, blocker) => {
    const brokers = await setUp(config);
    const timestamp = timestampMs(brokers.time.clock.wallMs() + 500 - ageMs);
    brokers.produce(1, ['a'], { timestamp });
    await brokers.time.advance(500);
    brokers.roll(1);
    expect(replicaOn(brokers, 1).tiering.uploadBlocker).toBe(blocker);
  });

  it('does not roll while it has something else to upload, and its follower rolls once the upload is committed', async () => {
    const brokers = await setUp({ ...NO_LOCAL_RETENTION, 'remote.upload.interval.ms': '5000' });
    const { tiering, log } = replicaOn(brokers, 1);
    await brokers.write('a');
    brokers.roll(1);
    await brokers.write('b');
    await brokers.time.advance(5_000);
    tiering.rollIfQuiet();
    expect(log.segmentCount).toBe(2);
    await brokers.upload();
    expect([log.segmentCount, replicaOn(brokers, 2).log.segmentCount]).toEqual([1, 2]);
    const { dueCount } = brokers.store;
    tiering.rollIfQuiet();
    expect([log.segmentCount, brokers.store.dueCount]).toEqual([2, dueCount + 1]);
  });

  it('offers a segment once it is closed and stable, and reports that', async () => {
    const brokers = await setUp();
    const { tiering } = replicaOn(brokers, 1);
    await writeInTransaction(brokers, 'a', 0);
    expect([tiering.uploadBlocker, replicaOn(brokers, 2).tiering.uploadBlocker]).toEqual([
      'active-segment',
      'not-leader',
    ]);
    brokers.roll(1);
    expect(tiering.uploadBlocker).toBe('open-transaction');
    const { dueCount } = brokers.store;
    await endTransaction(brokers, 'commit');
    await brokers.write('b');
    expect([tiering.uploadBlocker, brokers.store.dueCount]).toEqual([undefined, dueCount + 1]);
    await brokers.configure('remote.log.copy.disable', 'true');
    expect(tiering.uploadBlocker).toBe('copy-disabled');
    expect(await tiering.nextUpload()).toEqual({ ok: true, value: undefined });
  });

  it('delays an upload until the copy lag in time or in bytes is reached', async () => {
    const brokers = await setUp({ 'remote.copy.lag.ms': '10000', 'remote.copy.lag.bytes': '100' });
    const { tiering } = replicaOn(brokers, 1);
    await brokers.write('a');
    brokers.roll(1);
    await brokers.write('b');
    expect(tiering.uploadBlocker).toBe('copy-lag');
    await brokers.write('c');
    await brokers.upload();
    brokers.roll(1);
    expect(tiering.uploadBlocker).toBe('copy-lag');
    await brokers.time.advance(10_000);
    expect(tiering.uploadBlocker).toBeUndefined();
  });

  it('rolls a quiet partition after remote.upload.interval.ms', async () => {
    const brokers = await setUp({ 'remote.upload.interval.ms': '5000' });
    const { tiering } = replicaOn(brokers, 1);
    await brokers.write('a');
    tiering.rollIfQuiet();
    expect(tiering.uploadBlocker).toBe('active-segment');
    await brokers.time.advance(5_000);
    tiering.rollIfQuiet();
    expect(tiering.uploadBlocker).toBeUndefined();
  });

  it('KAFKA-15351: starts where the remote log does, although it missed the deletion as a follower', async () => {
    const brokers = await withUpload();
    brokers.kill(2);
    await brokers.commit({ startOffset: offset(2) });
    brokers.kill(1);
    await brokers.start(2);
    await brokers.elect(2);
    expect(brokers.offsets(2)).toEqual([2, 2, 4]);
  });

  it('KAFKA-15352: confirms DeleteRecords only when the remote log has the new start', async () => {
    const brokers = await withUpload(NO_LOCAL_RETENTION);
    const replicas = brokers.broker(1).server.replicas();
    const remove = async () => {
      const deleted = replicas.deleteRecords({ topicPartition: PARTITION, before: 2 });
      const deadlineMs = brokers.broker(1).time.clock.monotonicMs() + 2_000;
      return deleted.ok ? replicas.awaitLowWatermark(deleted.value, deadlineMs) : deleted;
    };
    expect(await brokers.time.resolve(remove())).toMatchObject({ error: { message: expect.stringMatching('remote') } });
    const retried = remove();
    await brokers.commit({ startOffset: offset(2) });
    expect(await brokers.time.resolve(retried, 1)).toEqual({ ok: true, value: 2 });
    brokers.kill(1);
    await brokers.loseDisk(2);
    await brokers.elect(2);
    expect(brokers.offsets(2)).toEqual([2, 3, 3]);
  });
});

describe('an upload that a recovery point requests', () => {
  it('has the records up to the request, and needs no roll', async () => {
    const brokers = await withUpload();
    const { tiering, log } = replicaOn(brokers, 1);
    expect(tiering.requestUpload()).toBe(4);
    await brokers.write('e');
    await brokers.upload();
    expect([brokers.remoteLog?.endOffset, log.segmentCount]).toEqual([4, 2]);
    expect([tiering.pendingMark, tiering.uploadBlocker]).toEqual([undefined, 'active-segment']);
  });

  it('does not wait for the copy lag', async () => {
    const brokers = await setUp({ 'remote.copy.lag.ms': '10000', 'remote.copy.lag.bytes': '-1' });
    const { tiering } = replicaOn(brokers, 1);
    await brokers.write('a');
    brokers.roll(1);
    expect(tiering.uploadBlocker).toBe('copy-lag');
    tiering.requestUpload();
    expect(tiering.uploadBlocker).toBeUndefined();
  });

  it('is dropped in a later leader epoch', async () => {
    const brokers = await withUpload();
    const { tiering } = replicaOn(brokers, 1);
    tiering.requestUpload();
    await brokers.elect(2, [1, 2]);
    await brokers.elect(1, [1, 2]);
    expect(tiering.uploadBlocker).toBe('active-segment');
  });

  it('is rejected while the producer state is stale', async () => {
    const brokers = await withUpload();
    const { tiering, log } = replicaOn(brokers, 1);
    await brokers.time.resolve(log.integrity.markStateStale(offset(0)));
    expect([tiering.requestUpload(), tiering.pendingMark]).toEqual([undefined, undefined]);
  });

  it('is complete at once for a partition without records', async () => {
    const { tiering } = replicaOn(await setUp(), 1);
    expect([tiering.requestUpload(), tiering.pendingMark]).toEqual([0, undefined]);
  });
});

describe('retention of a tiered partition', () => {
  it('deletes local segments right after their commit, on a follower when the remote end passes its own roll', async () => {
    const brokers = await setUp(NO_LOCAL_RETENTION);
    for (const [value, rolling] of [
      ['a', 1],
      ['b', 2],
      ['c', 1],
    ] as const) {
      await brokers.write(value);
      brokers.roll(rolling);
    }
    await brokers.write('d');
    await brokers.applyRetention(1, 2);
    const localStarts = () => [1, 2].map((id) => brokers.offsets(id)[1]);
    expect(localStarts()).toEqual([0, 0]);
    await brokers.upload();
    expect(localStarts()).toEqual([1, 0]);
    await brokers.upload();
    expect([brokers.offsets(1), brokers.offsets(2)]).toEqual([
      [0, 3, 4],
      [0, 2, 4],
    ]);
    expect(replicaOn(brokers, 2).log.segmentCount).toBe(1);
  });

  it.each([
    ['retention.bytes', '1', 4],
    ['retention.ms', '1', 5],
  ])('KAFKA-19952: applies %s to records that cannot be uploaded', async (name, value, start) => {
    const brokers = await withUpload();
    brokers.roll(1);
    await brokers.write('e');
    await brokers.configure(name, value);
    await brokers.applyRetention(1);
    expect([brokers.offsets(1)[0], brokers.offsets(2)[0]]).toEqual([start, start]);
  });

  it('deletes nothing while retention is paused', async () => {
    const brokers = await withUpload();
    brokers.store.mayApplyRetention = false;
    await brokers.configure('retention.bytes', '1');
    await brokers.applyRetention(1, 2);
    expect([brokers.offsets(1), brokers.offsets(2)]).toEqual(Array(2).fill([0, 0, 4]));
  });

  it('without a remote log waits for a pause of retention, but not for the store', async () => {
    const brokers = new Brokers();
    await brokers.start(1);
    brokers.log.append([{ type: 'FeatureLevelRecord', name: REMOTE_STORAGE_FEATURE, featureLevel: 1 }]);
    brokers.createTopic([1], {}, { 'remote.storage.enable': 'true', 'retention.ms': '1' });
    await brokers.time.advance(100);
    const { tiering, log } = replicaOn(brokers, 1);
    const applied = async () => {
      await brokers.applyRetention(1);
      return { start: log.logStartOffset, expired: tiering.countExpiredLocalOffsets() };
    };
    Object.assign(brokers.store, { mayApplyRetention: false, isRetentionPaused: true });
    await brokers.write('a', 'b');
    await brokers.time.advance(100);
    expect(await applied()).toEqual({ start: 0, expired: { ok: true, value: 2 } });
    brokers.store.isRetentionPaused = false;
    expect(await applied()).toEqual({ start: 2, expired: { ok: true, value: 0 } });
  });

  it('on a follower waits for the log start offset of the leader', async () => {
    const brokers = await withUpload({ 'retention.ms': '60000', 'local.retention.ms': '60000' });
    const follower = replicaOn(brokers, 2);
    follower.deleteOldSegments(timestampMs(brokers.time.clock.wallMs() + 120_000));
    expect(follower.log.logStartOffset).toBe(0);
  });

  it('deletes the remote log only above retention.ms, and from retention.bytes of local records on', async () => {
    const brokers = await withUpload({ 'retention.ms': '60000' });
    const { tiering, log } = replicaOn(brokers, 1);
    const expiry = timestampMs(brokers.remoteLog!.maxTimestamp + 60_000);
    await brokers.configure('retention.bytes', String(tiering.backlog.bytes + 1));
    expect(tiering.applyTotalRetention(expiry)).toBe(0);
    await brokers.configure('retention.bytes', String(tiering.backlog.bytes));
    expect([tiering.applyTotalRetention(expiry), log.logStartOffset]).toEqual([4, 3]);
    await brokers.configure('retention.bytes', '-1');
    expect(tiering.applyTotalRetention(expiry)).toBe(4);
  });

  it('retains local segments until the store confirms that it has them, and repeats a check that was overtaken', async () => {
    const brokers = await withUpload();
    brokers.store.hasLostSegments = true;
    await brokers.configure('local.retention.bytes', '1');
    await brokers.applyRetention(1);
    expect(brokers.offsets(1)).toEqual([0, 0, 4]);
    brokers.kill(2);
    await brokers.elect(1);
    Object.assign(brokers.store, { hasLostSegments: false, requests: [] });
    const resume = brokers.store.stall();
    await brokers.applyRetention(1);
    brokers.roll(1);
    await brokers.write('e');
    await brokers.upload();
    resume();
    await brokers.time.advance(100);
    expect([brokers.offsets(1), brokers.store.requests]).toEqual([
      [0, 4, 5],
      ['has 0..3', 'has 3..4'],
    ]);
  });

  it.each([
    ['tiering is disabled', (brokers: Brokers) => brokers.configure('remote.storage.enable', 'false')],
    ['the replica is closed', (brokers: Brokers) => replicaOn(brokers, 1).tiering.close()],
    ['the remote log has other records', (brokers: Brokers) => brokers.pretend({ lastEpoch: 9 })],
    ['the remote log starts later', (brokers: Brokers) => brokers.pretend({ startOffset: offset(1) })],
    ['the remote log is lost', (brokers: Brokers) => brokers.pretend(undefined)],
    ['the log stops being tiered', (brokers: Brokers) => replicaOn(brokers, 1).log.tiering.disable()],
  ])('retains local segments if %s while the store is queried', async (_name, change) => {
    const brokers = await withUpload();
    const resume = brokers.store.stall();
    await brokers.configure('local.retention.bytes', '1');
    await change(brokers);
    resume();
    await brokers.time.advance(100);
    expect(brokers.offsets(1)).toEqual([0, 0, 4]);
  });

  it('logs a failure of local retention, and tries again', async () => {
    const brokers = await withUpload();
    brokers.disk(1).fail({ operation: 'open', code: 'EMFILE', pathIncludes: '.snapshot' });
    await brokers.configure('local.retention.bytes', '1');
    expect(brokers.logged(1, 'error')).toContainEqual(expect.stringContaining('failed to apply local retention'));
    brokers.disk(1).clearFaults();
    await brokers.applyRetention(1);
    expect(brokers.offsets(1)).toEqual([0, 3, 4]);
  });

  it.each([
    [{}, false, false],
    [{}, true, true],
    [NO_LOCAL_RETENTION, true, undefined],
  ])(
    'with %j and lost segments %s finds that a replica may have the last copy: %s',
    async (config, isLost, expected) => {
      const brokers = await withUpload(config);
      brokers.store.hasLostSegments = isLost;
      expect(await replicaOn(brokers, 2).tiering.mayHaveLastCopy()).toBe(expected);
      expect(brokers.logged(2, 'warn').some((line) => line.includes('stray directory'))).toBe(expected === true);
    },
  );

  it('reports the local starts of all replicas to the leader only while the remote log of a disabled topic has records', async () => {
    const brokers = await withUpload(NO_LOCAL_RETENTION);
    const { tiering } = replicaOn(brokers, 1);
    await brokers.time.advance(1_000);
    expect(tiering.finalLocalStart).toBeUndefined();
    await brokers.configure('remote.storage.enable', 'false');
    await brokers.time.advance(1_000);
    expect(Object.fromEntries(tiering.finalLocalStarts)).toEqual({ 1: 3, 2: 3 });
    await brokers.commit({ endOffset: offset(9) });
    expect(replicaOn(brokers, 2).tiering.finalLocalStart).toBeUndefined();
    await brokers.commitEmpty(3);
    expect([tiering.finalLocalStart, tiering.remoteLog]).toEqual([undefined, undefined]);
  });

  it('of a disabled topic ends with an empty remote log, except on a leader that is behind it', async () => {
    const brokers = await withUpload();
    await brokers.configure('remote.storage.enable', 'false');
    await brokers.commitEmpty(4);
    expect(replicaOn(brokers, 1).tiering.remoteLog).toBeUndefined();
    brokers.pretend({ startOffset: offset(9), endOffset: offset(9) });
    expect(replicaOn(brokers, 1).tiering.remoteLog).toMatchObject({ endOffset: 9 });
    brokers.kill(1);
    await brokers.commitEmpty(9);
    expect(replicaOn(brokers, 2).tiering.remoteLog).toBeUndefined();
  });

  it('KAFKA-17995: deletes nothing if retention.ms is greater than the time since 1970', async () => {
    const brokers = await withUpload({ 'retention.ms': '9223372036854775807' });
    await brokers.applyRetention(1, 2);
    expect(brokers.offsets(1)).toEqual([0, 0, 4]);
  });

  it('KAFKA-20091: retains expired local records that follow a remote record that has not expired', async () => {
    const brokers = await withUpload();
    await brokers.commit({ maxTimestamp: brokers.time.clock.wallMs() + 60_000 });
    await brokers.configure('retention.ms', '1');
    await brokers.time.advance(1_000);
    await brokers.applyRetention(1, 2);
    expect([brokers.offsets(1), brokers.offsets(2)]).toEqual([
      [0, 3, 4],
      [0, 3, 4],
    ]);
  });

  it('retains what an empty leader wrote while tiering was disabled, when it is enabled again', async () => {
    const brokers = await withUpload();
    await brokers.configure('remote.storage.enable', 'false');
    await brokers.commitEmpty(3);
    brokers.kill(1);
    await brokers.loseDisk(2);
    await brokers.elect(2);
    await brokers.write('e');
    await brokers.configure('remote.storage.enable', 'true');
    await brokers.time.advance(1_000);
    expect(brokers.offsets(2)).toEqual([3, 3, 4]);
  });

  it('ends at the local start on every replica when tiering is disabled and the remote log is deleted', async () => {
    const brokers = await withUpload(NO_LOCAL_RETENTION);
    await brokers.configure('remote.storage.enable', 'false');
    expect(brokers.offsets(1)).toEqual([0, 3, 4]);
    await brokers.commitEmpty(3);
    expect([brokers.offsets(1), brokers.offsets(2)]).toEqual([
      [3, 3, 4],
      [3, 3, 4],
    ]);
    expect(replicaOn(brokers, 2).log.isTiered).toBe(false);
  });

  it('keeps its log start offset if a quorum recovery has lost that the topic is tiered', async () => {
    const brokers = await withUpload(NO_LOCAL_RETENTION);
    await brokers.configure('remote.storage.enable', 'false');
    replicaOn(brokers, 1).applyRemoteLog(undefined, brokers.partition);
    expect(brokers.offsets(1)).toEqual([0, 3, 4]);
    expect(JSON.stringify(brokers.broker(1).logger)).toContain('the metadata log has no remote log');
  });

  it('keeps its log start offset if a quorum recovery has lost that tiering was enabled again', async () => {
    const brokers = await withUpload(NO_LOCAL_RETENTION);
    await brokers.configure('remote.storage.enable', 'false');
    await brokers.commitEmpty(0);
    expect([brokers.offsets(1), brokers.offsets(2)]).toEqual([
      [0, 3, 4],
      [0, 3, 4],
    ]);
    expect(JSON.stringify(brokers.broker(1).logger)).toContain('the metadata log has no remote log');
    await brokers.configure('remote.storage.enable', 'true');
    expect(replicaOn(brokers, 1).tiering.hasGap).toBe(true);
  });

  it('reports no local start behind a gap, which a quorum recovery leaves if it ends when tiering was turned off', async () => {
    const brokers = await withUpload(NO_LOCAL_RETENTION);
    await brokers.configure('remote.storage.enable', 'false');
    const localStarts = () => [1, 2].map((id) => replicaOn(brokers, id).tiering.finalLocalStart);
    expect(localStarts()).toEqual([3, 3]);
    await brokers.commit({ endOffset: offset(1) });
    expect(localStarts()).toEqual([undefined, undefined]);
  });

  it('deletes nothing on a broker without tiered storage, which reports that', async () => {
    const brokers = await withUpload(NO_LOCAL_RETENTION);
    brokers.kill(2);
    brokers.store.brokersWithoutTiering.add(2);
    await brokers.start(2);
    await brokers.write('e');
    await brokers.time.advance(1_000);
    brokers.roll(1, 2);
    await brokers.write('f');
    await brokers.upload();
    expect([brokers.offsets(1)[1], brokers.offsets(2)[1]]).toEqual([5, 3]);
    expect([brokers.logged(1, 'error'), brokers.logged(2, 'error')]).toEqual([
      [],
      [expect.stringContaining('lacks remote.log.storage.system.enable')],
    ]);
    expect(replicaOn(brokers, 2).tiering.mayHaveLastCopy()).toBeUndefined();
  });
});
