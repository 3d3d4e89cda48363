import { offset } from '@milena/model';
import { TOPIC, type ClusterFixtureOptions } from '../testing/cluster-fixture';
import { TieredFixture } from '../testing/tiered-fixture';
import { endTransaction, replicaOn, writeInTransaction } from '../testing/transactional-writes';

const PARTITION = { topic: TOPIC.name, partition: 0 };
const NO_LOCAL_RETENTION = { 'local.retention.bytes': '1' };

class Brokers extends TieredFixture {
  /** The log start offset, local log start offset and log end offset of a replica. */
  offsets(id: number): readonly number[] {
    const { logStartOffset, localLogStartOffset, logEndOffset } = replicaOn(this, id).log;
    return [logStartOffset, localLogStartOffset, logEndOffset];
  }

  /** Produces one batch per value to the leader. */
  async write(...values: string[]): Promise<void> {
    for (const value of values) expect((await this.produced(this.partition.leader, [value])).error).toBe('NONE');
  }

  roll(...ids: number[]): void {
    for (const id of ids) replicaOn(this, id).log.roll();
  }

  async elect(leader: number, isr = [leader]): Promise<void> {
    this.changePartition({ leader, isr });
    await this.time.advance(1_000);
  }

  async loseDisk(id: number): Promise<void> {
    this.kill(id);
    this.replaceDisk(id);
    await this.start(id);
  }

  async reassign(target: readonly number[]): Promise<void> {
    this.controller.reassign(TOPIC.name, target);
    await this.time.advance(3_000);
  }

  applyRetention(...ids: number[]): Promise<void> {
    for (const id of ids) this.broker(id).server.replicas().checkFreeSpace();
    return this.time.advance(1_000);
  }
}

/** Starts three brokers, of which 1 leads the topic and 2 follows. */
async function setUp(config: Record<string, string> = {}, options?: ClusterFixtureOptions): Promise<Brokers> {
  const brokers = new Brokers(options);
  await brokers.start(1, 2, 3);
  await brokers.createTieredTopic([1, 2], config);
  return brokers;
}

/** Like `setUp`, with the offsets 0..2 in the remote log and offset 3 in the active segments. */
async function withUpload(config: Record<string, string> = {}, options?: ClusterFixtureOptions): Promise<Brokers> {
  const brokers = await setUp(config, options);
  await brokers.produced(1, ['a'], { producer: { id: 5, sequence: 0 } });
  await brokers.write('b', 'c');
  brokers.roll(1, 2);
  await brokers.write('d');
  await brokers.upload();
  return brokers;
}

describe('the leader of a tiered partition', () => {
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
    expect(JSON.stringify(brokers.broker(2).logger)).toContain('lacks remote.log.storage.system.enable');
  });
});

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
    const brokers = await withUpload(config, { config: { 'follower.fetch.last.tiered.offset.enable': 'false' } });
    await brokers.reassign([1, 2, 3]);
    expect([brokers.partition.isr, brokers.offsets(3)]).toEqual([
      [1, 2, 3],
      [0, start, 4],
    ]);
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
    brokers.disk(2).removeFile('/data/events-0/leader-epoch-checkpoint');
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

describe('after an unclean election', () => {
  it('KAFKA-19599: a leader without its disk returns a retriable error until it has restarted at the remote end', async () => {
    const brokers = await withUpload();
    brokers.store.isDown = true;
    brokers.kill(1);
    await brokers.loseDisk(2);
    await brokers.elect(2);
    const errors = [(await brokers.produced(2, ['x'])).error, (await brokers.fetched(2, 0)).error];
    expect(errors).toEqual(['KAFKA_STORAGE_ERROR', 'KAFKA_STORAGE_ERROR']);
    brokers.store.isDown = false;
    await brokers.time.advance(6_000);
    expect([brokers.latest(2)?.offset, (await brokers.produced(2, ['x'])).baseOffset]).toEqual([3, 3]);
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
    expect(replica.log.abortedTransactions(offset(0), offset(2))).toHaveLength(outcome === 'abort' ? 1 : 0);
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
