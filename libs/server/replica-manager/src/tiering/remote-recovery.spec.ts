import { NO_OFFSET, offset, timestampMs } from '@milena/model';
import { DiskError } from '@milena/platform';
import { readTransactionMarker } from '@milena/record-batch';
import { TOPIC, type ClusterFixtureOptions } from '../testing/cluster-fixture';
import { FULL_COPY, NO_LOCAL_RETENTION, setUp, TAIL_ONLY, withUpload, type Brokers } from '../testing/tiered-brokers';
import { endTransaction, replicaOn, writeInTransaction } from '../testing/transactional-writes';
import { encodeLostMarkers, producersWithLostMarker } from './lost-markers';

const PARTITION = { topic: TOPIC.name, partition: 0 };

/** Deletes leader-epoch-checkpoint and the epoch marker of a broker. */
function loseEpochs(brokers: Brokers, id: number): void {
  const disk = brokers.disk(id);
  for (const name of disk.list('/data/events-0')) if (name.includes('epoch')) disk.removeFile(`/data/events-0/${name}`);
}

/** Like `withUpload`, and then uploads offset 3 and writes offset 4. The local logs begin at offset 3. */
async function withTwoUploads(options?: ClusterFixtureOptions): Promise<Brokers> {
  const brokers = await withUpload(NO_LOCAL_RETENTION, options);
  await brokers.configure('local.retention.bytes', '1000000');
  brokers.roll(1, 2);
  await brokers.write('e');
  await brokers.upload();
  brokers.store.requests.length = 0;
  return brokers;
}

/** Broker 1 is down, and its follower 2 has offset 3 of a remote log whose segments end at 3, 7 and 9. */
async function withFollowerBehind(options: ClusterFixtureOptions = FULL_COPY) {
  const brokers = await withUpload(NO_LOCAL_RETENTION, options);
  brokers.kill(1);
  for (const end of [7, 9]) await brokers.extendRemoteLog(end);
  brokers.store.requests.length = 0;
  const { tiering, log } = replicaOn(brokers, 2);
  return { brokers, store: brokers.store, tiering, log };
}

describe('a new replica of a tiered partition', () => {
  it('can copy only the tail, and then leads with the epochs and producers of the remote log', async () => {
    const brokers = await withUpload();
    const name = 'follower.fetch.last.tiered.offset.enable';
    brokers.log.append([{ type: 'ConfigRecord', resourceType: 'BROKER', resourceName: '', name, value: 'true' }]);
    await brokers.time.advance(100);
    const { copyBytes = 0, sizeBytes } = brokers.broker(1).server.context.replicaLogs.find(PARTITION)!;
    await brokers.reassign([3]);
    expect([brokers.partition.leader, ...brokers.offsets(3)]).toEqual([3, 0, 3, 4]);
    expect([replicaOn(brokers, 3).log.sizeInBytes, 4 * copyBytes]).toEqual([copyBytes, sizeBytes]);
    expect(replicaOn(brokers, 3).log.epochAt(offset(0))).toBe(0);
    const send = (sequence: number) => brokers.produced(3, ['a'], { producer: { id: 5, sequence } });
    expect([await send(0), await send(2), await send(1)]).toMatchObject([
      { baseOffset: 0 },
      { error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' },
      { baseOffset: 4 },
    ]);
  });

  it.each([
    [{}, 0],
    [NO_LOCAL_RETENTION, 3],
  ])('without follower.fetch.last.tiered.offset.enable and with %j starts at %d', async (config, start) => {
    const brokers = await withUpload(config, FULL_COPY);
    await brokers.reassign([1, 2, 3]);
    expect([brokers.partition.isr, brokers.offsets(3)]).toEqual([
      [1, 2, 3],
      [0, start, 4],
    ]);
  });

  it.each([
    ['the local start of the leader', FULL_COPY, false, 3, ['point 3']],
    ['the remote end', TAIL_ONLY, false, 4, ['point Infinity', 'has 0..4']],
    [
      'the local start of the leader if the store has lost segments',
      TAIL_ONLY,
      true,
      3,
      ['point Infinity', 'has 0..4', 'point Infinity', 'has 3..4', 'point 3'],
    ],
  ])('starts at %s', async (_name, options, isLost, start, requests) => {
    const brokers = await withTwoUploads(options);
    brokers.store.hasLostSegments = isLost;
    expect(replicaOn(brokers, 1).tiering.newReplicaBytes === undefined).toBe(options !== TAIL_ONLY);
    await brokers.reassign([1, 2, 3]);
    expect([brokers.offsets(3), brokers.store.requests]).toEqual([[0, start, 5], requests]);
  });

  it('starts at the remote end if an earlier index is lost', async () => {
    const brokers = await withTwoUploads(FULL_COPY);
    brokers.store.lostPoints.add(3);
    await brokers.reassign([1, 2, 3]);
    expect(brokers.offsets(3)).toEqual([0, 4, 5]);
  });

  it('waits five seconds for a store that hangs, and then copies the log of the leader', async () => {
    const brokers = await withUpload({}, TAIL_ONLY);
    const resume = brokers.store.stall();
    await brokers.reassign([1, 2, 3]);
    expect(brokers.offsets(3)).toEqual([0, 0, 0]);
    await brokers.time.advance(3_000);
    resume();
    await brokers.time.advance(100);
    expect(brokers.offsets(3)).toEqual([0, 0, 4]);
  });

  it.each([
    ['is lost', (brokers: Brokers) => brokers.store.points.clear(), 'the object is lost'],
    [
      'is corrupt',
      (brokers: Brokers) => brokers.store.points.get(3)!.producerSnapshot.fill(7, 12),
      'producer snapshot at offset 3 is corrupt',
    ],
  ])('never starts without the producer state, which %s, and retries with a backoff', async (_name, lose, error) => {
    const brokers = await withUpload(NO_LOCAL_RETENTION);
    lose(brokers);
    await brokers.reassign([1, 2, 3]);
    const { tiering } = replicaOn(brokers, 3);
    const { sinceMs } = tiering.recoveryStatus!;
    await brokers.time.advance(10_000);
    expect(tiering.recoveryStatus).toEqual({ sinceMs, lastError: expect.stringContaining(error) });
    expect(brokers.downloads.length).toBeLessThan(10);
    expect([brokers.offsets(3), brokers.logged(3, 'error').length]).toEqual([[0, 0, 0], 1]);
  });

  it('goes offline if its disk fails during the restart', async () => {
    const brokers = await withUpload({}, { ...TAIL_ONLY, staysWithoutLogs: true });
    const resume = brokers.store.stall();
    await brokers.reassign([1, 2, 3]);
    const replica = replicaOn(brokers, 3);
    brokers.disk(3).fail({ operation: 'open', code: 'EIO', pathIncludes: 'restarting' });
    resume();
    await brokers.time.advance(100);
    expect([replica.role, replica.tiering.recoveryStatus]).toEqual(['offline', undefined]);
  });

  it('copies the log of a leader that has all of it while the store is down', async () => {
    const brokers = await withUpload();
    brokers.store.isDown = true;
    await brokers.reassign([1, 2, 3]);
    expect([brokers.partition.isr, brokers.offsets(3)]).toEqual([
      [1, 2, 3],
      [0, 0, 4],
    ]);
    expect(replicaOn(brokers, 3).tiering.recoveryStatus).toBeUndefined();
  });

  it('otherwise waits for the store, and reports why', async () => {
    const brokers = await withUpload(NO_LOCAL_RETENTION);
    brokers.store.isDown = true;
    await brokers.reassign([1, 2, 3]);
    expect(brokers.partition.isr).toEqual([1, 2]);
    expect(replicaOn(brokers, 3).tiering.recoveryStatus?.lastError).toBe('the store is down');
    brokers.store.isDown = false;
    await brokers.time.advance(7_000);
    expect(brokers.partition.isr).toEqual([1, 2, 3]);
  });

  it('moves to another log directory with its start, epochs and producers', async () => {
    const brokers = await withUpload(NO_LOCAL_RETENTION, { directories: ['/data', '/b'] });
    expect(brokers.broker(1).server.context.logDirectories.alterReplicaLogDir(PARTITION, '/b')).toBe('NONE');
    await brokers.time.advance(2_000);
    brokers.kill(1, 'power');
    await brokers.start(1);
    const { log } = replicaOn(brokers, 1);
    expect([log.dir, ...brokers.offsets(1), log.epochAt(offset(0))]).toEqual(['/b/events-0', 0, 3, 4, 0]);
    expect([...log.producers()]).toMatchObject([{ producerId: 5 }]);
  });

  it('gets lost leader epochs back from the remote log, and uploads nothing before', async () => {
    const brokers = await withUpload(NO_LOCAL_RETENTION);
    brokers.kill(2);
    loseEpochs(brokers, 2);
    brokers.store.isDown = true;
    await brokers.start(2);
    await brokers.elect(2);
    const { log, tiering, role } = replicaOn(brokers, 2);
    expect([role, log.epochAt(offset(0)), tiering.uploadBlocker]).toEqual(['leader', -1, 'restarting-log']);
    brokers.store.isDown = false;
    await brokers.time.advance(6_000);
    expect([log.epochAt(offset(0)), log.logEndOffset, tiering.uploadBlocker]).toEqual([0, 4, 'active-segment']);
  });
});

describe('a follower that is behind the remote log', () => {
  it.each([
    [7, FULL_COPY, 7, ['point 7', 'has 3..4']],
    [0, FULL_COPY, 7, ['point 0', 'has 3..4']],
    [-1, FULL_COPY, 9, ['point Infinity', 'has 3..4']],
    [7, TAIL_ONLY, 9, ['point Infinity', 'has 7..9', 'has 3..4']],
  ])('of a leader that starts at %d, with %j, restarts at %d', async (leaderStart, options, start, requests) => {
    const { brokers, store, tiering } = await withFollowerBehind(options);
    store.points.delete(3);
    expect(tiering.delaysFetch(0)).toBe(false);
    tiering.offsetMoved(leaderStart);
    expect(tiering.delaysFetch(0)).toBe(false);
    await brokers.time.advance(100);
    expect([brokers.offsets(2), store.requests]).toEqual([[0, start, start], requests]);
  });

  it.each([
    ['has a new version', 9, {}, 9, 1],
    ['has grown', 11, {}, 9, 1],
    ['starts at the former end', 11, { startOffset: offset(9) }, 11, 2],
    ['has lost its last segment', 7, {}, 7, 2],
  ])(
    'uses its download only if that is still in a remote log that %s',
    async (_name, end, change, start, downloads) => {
      const { brokers, store, tiering, log } = await withFollowerBehind();
      const resume = store.stall();
      tiering.offsetMoved(-1);
      await brokers.time.advance(100);
      await brokers.extendRemoteLog(end, change);
      resume();
      await brokers.time.advance(100);
      expect([log.localLogStartOffset, brokers.downloads.length]).toEqual([start, downloads]);
    },
  );

  it('does not restart if the metadata loses the remote log during the download', async () => {
    const { brokers, store, tiering } = await withFollowerBehind();
    const resume = store.stall();
    tiering.offsetMoved(7);
    await brokers.time.advance(100);
    tiering.committed = undefined;
    resume();
    await brokers.time.advance(100);
    expect([brokers.offsets(2), tiering.recoveryStatus]).toEqual([[0, 3, 4], undefined]);
  });

  it('quarantines no segment that is below the remote start', async () => {
    const { brokers, store, tiering, log } = await withFollowerBehind();
    store.hasLostSegments = true;
    await brokers.commit({ startOffset: offset(5) });
    tiering.offsetMoved(7);
    await brokers.time.advance(100);
    expect([log.logEndOffset, brokers.disk(2).list(log.dir).join()]).toEqual([
      7,
      expect.not.stringContaining('quarantined'),
    ]);
  });

  it('requests only the remote end, and no listing, from a store that is down when tiering is disabled', async () => {
    const { brokers, store } = await withFollowerBehind(TAIL_ONLY);
    store.isDown = true;
    await brokers.loseDisk(2);
    await brokers.time.advance(1_000);
    await brokers.configure('remote.storage.enable', 'false');
    await brokers.time.advance(6_000);
    expect([...new Set(store.requests)]).toEqual(['point Infinity']);
  });

  it('starts at its local start once the remote log is empty', async () => {
    const { brokers } = await withFollowerBehind();
    await brokers.commitEmpty(9);
    expect(brokers.offsets(2)).toEqual([3, 3, 4]);
  });

  it('does not fetch before its restart is durable, unless the remote log is emptied', async () => {
    const { brokers, tiering } = await withFollowerBehind();
    brokers.disk(2).stall();
    tiering.offsetMoved(7);
    await brokers.time.advance(100);
    expect(tiering.delaysFetch(0)).toBe(true);
    await brokers.commitEmpty(5);
    expect([tiering.delaysFetch(0), brokers.offsets(2)]).toEqual([false, [7, 7, 7]]);
  });

  it('finishes the restart that a full disk has interrupted while it was elected', async () => {
    const { brokers, tiering, log } = await withFollowerBehind();
    brokers.disk(2).fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: '.snapshot' });
    await brokers.elect(2);
    expect([log.isRestarting, tiering.recoveryStatus?.lastError]).toEqual([true, expect.stringContaining('ENOSPC')]);
    await brokers.elect(1);
    brokers.disk(2).clearFaults();
    await brokers.time.advance(6_000);
    expect([log.isRestarting, brokers.offsets(2)]).toEqual([false, [0, 9, 9]]);
  });

  it('does not fail its log directory if it is removed during the restart', async () => {
    const { brokers, tiering, log } = await withFollowerBehind();
    log.tiering.restartAt = () => {
      tiering.close();
      return Promise.reject(new DiskError('ENOENT', log.dir, 'open'));
    };
    tiering.offsetMoved(7);
    await brokers.time.advance(100);
    expect(replicaOn(brokers, 2).role).toBe('follower');
  });

  it('needs only the remote end for its lost epochs, and requests it only once, even if that has none', async () => {
    const brokers = await withUpload(NO_LOCAL_RETENTION, FULL_COPY);
    brokers.kill(2);
    loseEpochs(brokers, 2);
    brokers.store.points.set(3, { ...brokers.store.points.get(3)!, epochs: [] });
    brokers.store.isDown = true;
    await brokers.start(2);
    const { tiering } = replicaOn(brokers, 2);
    tiering.offsetMoved(3);
    Object.assign(brokers.store, { isDown: false, requests: [] });
    await brokers.time.advance(6_000);
    expect([brokers.downloads, tiering.recoveryStatus]).toEqual([['point Infinity'], undefined]);
  });
});

describe('an elected replica that is behind the remote log', () => {
  it('leads only at the latest remote end, also in the last epoch of the remote log', async () => {
    const { brokers, store, tiering } = await withFollowerBehind();
    store.isDown = true;
    tiering.offsetMoved(7);
    await brokers.elect(2);
    Object.assign(store, { isDown: false, requests: [] });
    const resume = store.stall();
    await brokers.time.advance(6_000);
    await brokers.extendRemoteLog(11, { lastEpoch: brokers.partition.leaderEpoch });
    resume();
    await brokers.time.advance(100);
    expect([replicaOn(brokers, 2).role, brokers.offsets(2)]).toEqual(['leader', [0, 11, 11]]);
    expect(brokers.downloads).toEqual(['point Infinity', 'point Infinity']);
  });

  it.each([false, true])('stops when it is closed during the download (the store is down: %s)', async (isDown) => {
    const { brokers, store, tiering } = await withFollowerBehind();
    const resume = store.stall();
    await brokers.elect(2);
    tiering.close();
    store.isDown = isDown;
    resume();
    await brokers.time.advance(10);
    expect([brokers.offsets(2), tiering.recoveryStatus]).toEqual([[0, 3, 4], undefined]);
  });

  it.each([
    ['true', 9, [9, 9, 9]],
    ['false', 0, [3, 3, 4]],
  ])('with remote.storage.enable=%s needs no store once the remote log is empty at %d', async (value, at, offsets) => {
    const { brokers, store } = await withFollowerBehind();
    store.isDown = true;
    await brokers.elect(2);
    await brokers.configure('remote.storage.enable', value);
    await brokers.commitEmpty(at);
    await brokers.time.advance(6_000);
    expect([replicaOn(brokers, 2).role, brokers.offsets(2)]).toEqual(['leader', offsets]);
  });

  it('does not restart while it is missing records, although it was about to as a follower', async () => {
    const { brokers, store } = await withFollowerBehind();
    brokers.kill(2);
    brokers.disk(2).open('/data/events-0/missing-records', { create: true }).close();
    await brokers.start(2);
    const resume = store.stall();
    replicaOn(brokers, 2).tiering.offsetMoved(7);
    await brokers.elect(2);
    resume();
    await brokers.time.advance(100);
    expect([replicaOn(brokers, 2).role, brokers.offsets(2)]).toEqual(['incomplete', [0, 3, 4]]);
  });
});

describe('a lost transaction marker', () => {
  /** Like `withUpload`, with an open transaction at the offsets 4 and 5. */
  async function withTransaction(): Promise<Brokers> {
    const brokers = await withUpload(NO_LOCAL_RETENTION);
    for (const sequence of [0, 1]) await writeInTransaction(brokers, 'a', sequence);
    return brokers;
  }

  it('is that of a transaction which began in the remote log, unless a corrupt range may hold it', async () => {
    const brokers = await withTransaction();
    const { log } = replicaOn(brokers, 2);
    const lostCount = (start: number, end: number) =>
      producersWithLostMarker(log, { ...brokers.remoteLog!, startOffset: offset(start), endOffset: offset(end) })
        .length;
    expect([lostCount(0, 4), lostCount(0, 5), lostCount(5, 5)]).toEqual([0, 1, 0]);
    log.roll();
    brokers.disk(2).flipBits(`${log.dir}/${'3'.padStart(20, '0')}.log`, log.sizeInBytes - 1, 1);
    await brokers.time.resolve(log.integrity.scan(offset(3), () => Promise.resolve(true)));
    expect(lostCount(0, 5)).toBe(0);
  });

  it('is written only for a transaction that spans the remote end, and aborts only if that one was aborted', async () => {
    const brokers = await withTransaction();
    const open = [...replicaOn(brokers, 2).log.producers()].at(-1)!;
    const outcomes = (producer: typeof open, abortedAt: number) => {
      const lastOffset = offset(abortedAt);
      const abortedTransactions = [
        { producerId: open.producerId, firstOffset: offset(0), lastOffset, lastStableOffset: lastOffset },
      ];
      const remote = { endOffset: offset(5), producers: [producer], abortedTransactions };
      return encodeLostMarkers([open], remote, timestampMs(0)).map((each) => readTransactionMarker(each)?.outcome);
    };
    const ended = { ...open, currentTxnFirstOffset: NO_OFFSET };
    expect([outcomes(open, 4), outcomes(open, 5), outcomes(ended, 5)]).toEqual([['commit'], ['abort'], []]);
  });

  it('gets its outcome from the latest remote end', async () => {
    const brokers = await withTransaction();
    brokers.kill(1);
    await brokers.extendRemoteLog(5);
    const resume = brokers.store.stall();
    await brokers.elect(2);
    await brokers.extendRemoteLog(6);
    resume();
    await brokers.time.advance(100);
    expect([replicaOn(brokers, 2).role, brokers.downloads.length]).toEqual(['leader', 2]);
  });

  it('does not make a leader replace its leader epochs if the last index is lost too', async () => {
    const brokers = await withTransaction();
    brokers.kill(1);
    await brokers.commit({ endOffset: offset(5) });
    const { log } = replicaOn(brokers, 2);
    let isRestored = false;
    log.tiering.restoreEpochs = () => void (isRestored = true);
    await brokers.elect(2);
    await brokers.time.advance(10_000);
    expect([replicaOn(brokers, 2).role, isRestored]).toEqual(['leader', false]);
  });
});

describe('after an unclean election', () => {
  it('KAFKA-19599: a leader without its disk returns a retriable error until it has restarted at the remote end', async () => {
    const brokers = await withUpload();
    brokers.store.isDown = true;
    brokers.kill(1);
    await brokers.loseDisk(2);
    await brokers.elect(2);
    const errors = [(await brokers.produced(2, ['x'])).error, (await brokers.fetched(2, 0)).error];
    expect(errors).toEqual(['KAFKA_STORAGE_ERROR', 'KAFKA_STORAGE_ERROR']);
    expect(replicaOn(brokers, 2).tiering.uploadBlocker).toBe('restarting-log');
    brokers.store.isDown = false;
    await brokers.time.advance(6_000);
    expect([brokers.latest(2)?.offset, (await brokers.produced(2, ['x'])).baseOffset]).toEqual([3, 3]);
  });

  it('a leader takes an index for lost only after five downloads', async () => {
    const brokers = await withUpload();
    brokers.store.points.clear();
    brokers.kill(1);
    await brokers.loseDisk(2);
    await brokers.elect(2);
    await brokers.time.advance(10_000);
    expect([replicaOn(brokers, 2).role, brokers.store.requests]).toEqual(['leader', Array(5).fill('point Infinity')]);
  });

  it('a broker does not lead below the epoch of the remote log, or without tiered storage', async () => {
    const brokers = await withUpload();
    brokers.kill(1);
    brokers.store.brokersWithoutTiering.add(2);
    await brokers.loseDisk(2);
    await brokers.elect(2);
    const error = () => replicaOn(brokers, 2).tiering.recoveryStatus?.lastError;
    expect(error()).toContain('remote.log.storage.system.enable');
    brokers.store.brokersWithoutTiering.clear();
    await brokers.commit({ lastEpoch: 99 });
    brokers.store.points.set(3, { ...brokers.store.points.get(3)!, epochs: [{ epoch: 99, startOffset: offset(0) }] });
    await brokers.loseDisk(2);
    await brokers.elect(2);
    expect(error()).toContain('leader epoch 99');
  });

  it('a leader continues at the remote end if its manifest or last index is lost, but never while the store is down', async () => {
    const brokers = await withUpload();
    brokers.store.points.clear();
    brokers.store.isDown = true;
    brokers.kill(1);
    await brokers.loseDisk(2);
    await brokers.elect(2);
    await brokers.time.advance(60_000);
    expect((await brokers.produced(2, ['x'])).error).toBe('KAFKA_STORAGE_ERROR');
    brokers.store.isDown = false;
    await brokers.time.advance(30_000);
    expect(await brokers.produced(2, ['x'])).toMatchObject({ error: 'NONE', baseOffset: 3 });
    expect(brokers.offsets(2)).toEqual([0, 3, 4]);
    expect(replicaOn(brokers, 2).log.epochAt(offset(2))).toBe(brokers.remoteLog?.lastEpoch);
  });

  it.each([
    ['leader', true],
    ['leader', false],
    ['follower', true],
    ['follower', false],
  ])('a %s that restarts quarantines its segments if the store has lost some: %s', async (role, isLost) => {
    const brokers = await setUp(NO_LOCAL_RETENTION);
    await brokers.write('a');
    brokers.kill(2);
    await brokers.elect(1);
    await brokers.write('b', 'c');
    brokers.roll(1);
    await brokers.write('d');
    await brokers.upload();
    brokers.store.hasLostSegments = isLost;
    if (role === 'leader') brokers.kill(1);
    await brokers.start(2);
    await brokers.elect(role === 'leader' ? 2 : 1);
    expect(brokers.offsets(2).slice(0, 2)).toEqual([0, 3]);
    expect(brokers.store.requests.filter((each) => each === 'has 0..1')).toHaveLength(isLost ? 5 : 1);
    expect(brokers.logged(2, 'warn').some((line) => line.includes('leader log is behind'))).toBe(role === 'leader');
    const names = brokers.disk(2).list(replicaOn(brokers, 2).log.dir);
    expect(names.filter((name) => name.endsWith('.quarantined'))).toHaveLength(isLost ? 1 : 0);
  });

  it('KAFKA-15241: a leader that has diverged from the remote log deletes nothing locally, and restarts', async () => {
    const brokers = await setUp(NO_LOCAL_RETENTION);
    await brokers.write('a');
    brokers.network.block('host1', 'host2');
    brokers.network.block('host2', 'host1');
    await brokers.elect(1);
    await brokers.write('lost-1', 'lost-2');
    brokers.roll(1);
    await brokers.write('lost-3');
    await brokers.elect(2);
    await brokers.write('b', 'c');
    brokers.roll(2);
    await brokers.upload();
    expect(brokers.offsets(1)).toEqual([0, 0, 4]);
    await brokers.elect(1);
    expect(brokers.offsets(1)).toEqual([0, 3, 3]);
    expect(replicaOn(brokers, 1).log.epochAt(offset(2))).toBe(brokers.remoteLog?.lastEpoch);
  });

  it.each([
    ['commit', 'restarts'],
    ['abort', 'restarts'],
    ['commit', 'agrees'],
    ['abort', 'agrees'],
  ] as const)('the lost %s marker of an uploaded transaction is written by a leader that %s', async (outcome, kind) => {
    const brokers = await setUp();
    await writeInTransaction(brokers, 'a', 0);
    brokers.roll(1);
    brokers.kill(2);
    await brokers.elect(1);
    await endTransaction(brokers, outcome);
    await brokers.upload();
    brokers.kill(1);
    if (kind === 'restarts') brokers.replaceDisk(2);
    await brokers.start(2);
    await brokers.elect(2);
    const replica = replicaOn(brokers, 2);
    expect([replica.log.logEndOffset, replica.readableEnd('committed')]).toEqual([2, 2]);
    expect(await replica.log.abortedTransactionsAsync(offset(0), offset(2))).toHaveProperty(
      'value.length',
      outcome === 'abort' ? 1 : 0,
    );
  });

  it('a restarted replica reports a less complete log than one with more records', async () => {
    const brokers = await withUpload();
    brokers.changePartition({ leader: -1, isr: [1] });
    await brokers.loseDisk(2);
    brokers.changePartition({ leader: 2, isr: [2] });
    brokers.network.block('host1', 'host2');
    await brokers.time.advance(1_000);
    const logs = [1, 2].map((id) => brokers.broker(id).server.context.replicaLogs.find(PARTITION));
    expect(logs).toMatchObject([
      { lastEpoch: 0, logEndOffset: 4 },
      { lastEpoch: 0, logEndOffset: 3 },
    ]);
  });

  it('a replica that is missing records does not come back from the remote log without consent', async () => {
    const brokers = await withUpload();
    brokers.kill(1);
    brokers.kill(2);
    brokers.disk(2).open('/data/events-0/missing-records', { create: true }).close();
    await brokers.start(2);
    await brokers.elect(2);
    expect(replicaOn(brokers, 2).role).toBe('incomplete');
  });

  it('a replica that is missing records continues the remote log after an unclean election that its topic allows', async () => {
    const brokers = await withUpload({ 'unclean.leader.election.enable': 'true' });
    brokers.kill(1);
    brokers.kill(2);
    brokers.disk(2).removeDirectory('/data/events-0');
    brokers.disk(2).makeDirectory('/data/events-0');
    brokers.disk(2).open('/data/events-0/missing-records', { create: true }).close();
    await brokers.start(2);
    brokers.changePartition({ leader: 2, isr: [2], leaderRecoveryState: 'RECOVERING' });
    await brokers.time.advance(1_000);
    expect(await brokers.produced(2, ['e'])).toMatchObject({ error: 'NONE', baseOffset: 3 });
  });
});
