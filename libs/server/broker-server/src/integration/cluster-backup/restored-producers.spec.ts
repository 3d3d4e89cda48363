import { NO_EPOCH, offset, producerId } from '@milena/model';
import { encodeBatch, encodeTransactionMarker } from '@milena/record-batch';
import { endTransaction, replicaOn, TOPIC, writeInTransaction } from '@milena/replica-manager/testing';
import { BackupFixture } from '../../testing/backup-fixture';

const PRODUCER = { producerId: producerId(7), producerEpoch: 0 };
const CONFIGS = {
  tiered: { 'remote.storage.enable': 'true' },
  compacted: { 'cleanup.policy': 'compact' },
};
const KINDS = ['tiered', 'compacted'] as const;

async function clusterWith(kind: (typeof KINDS)[number]): Promise<BackupFixture> {
  const cluster = new BackupFixture({ 'remote.log.backup.interval.ms': '3600000' });
  await cluster.start(1, 2);
  cluster.createTopic([1, 2], {}, CONFIGS[kind]);
  await cluster.time.advance(6_000);
  return cluster;
}

/** Deletes `TOPIC` and restores it. Returns its new id. */
async function deleteAndRestore(cluster: BackupFixture, options: { readonly asOfMs?: number } = {}) {
  cluster.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]);
  await cluster.time.advance(100);
  expect(await cluster.restore({ topic: TOPIC.name, ...options })).toMatchObject({ error: undefined });
  await cluster.time.advance(2_000);
  return cluster.log.image.topicByName(TOPIC.name)!.id;
}

const send = async (cluster: BackupFixture, key: string, baseSequence: number, producerEpoch = 0) =>
  (await cluster.append(TOPIC.name, [[key, key]], { ...PRODUCER, producerEpoch, baseSequence }))?.error;

const keysOf = async (cluster: BackupFixture) => (await cluster.records(TOPIC.name)).map((record) => record.at(-1));

describe.each(KINDS)('after the restore of a %s topic', (kind) => {
  /** The producer has written a and b before the recovery point, and c, which is lost, after it. */
  async function restoredCluster() {
    const cluster = await clusterWith(kind);
    await send(cluster, 'a', 0);
    await send(cluster, 'b', 1);
    await cluster.makePoint();
    await send(cluster, 'c', 2);
    return { cluster, topicId: await deleteAndRestore(cluster) };
  }

  it.each([
    ['continues its sequence', 3, 0],
    ['restarts its sequence', 0, 0],
    ['has a restored sequence, because its first batch after a restart has failed', 1, 0],
    ['continues the sequence of a later epoch', 3, 1],
  ])('a producer that %s has each batch appended once', async (_what, first, epoch) => {
    const { cluster } = await restoredCluster();
    const errors = [];
    for (const [key, sequence] of [['x', first] as const, ['y', first + 1] as const, ['x', first] as const])
      errors.push(await send(cluster, key, sequence, epoch));
    expect(errors).toEqual(['NONE', 'NONE', 'NONE']);
    expect(await send(cluster, 'z', first + 3, epoch)).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    expect(await keysOf(cluster)).toEqual(['a', 'b', 'x', 'y']);
  });

  it.each([0, 3])('the other replica accepts sequence %d as the leader, after a power failure', async (sequence) => {
    const { cluster, topicId } = await restoredCluster();
    const leader = 3 - cluster.log.image.partition(topicId, 0)!.leader;
    cluster.kill(leader, 'power');
    await cluster.start(leader);
    await cluster.time.advance(2_000);
    cluster.log.append([{ type: 'PartitionChangeRecord', topicId, partitionId: 0, leader, isr: [1, 2] }]);
    await cluster.time.advance(2_000);
    expect(await send(cluster, 'x', sequence)).toBe('NONE');
    expect(await keysOf(cluster)).toEqual(['a', 'b', 'x']);
  });

  /** Commits a record in the restored topic, without a transaction coordinator. */
  async function commitRecord(cluster: BackupFixture, key: string, baseSequence: number) {
    const topic = cluster.log.image.topicByName(TOPIC.name)!;
    const { asLeader } = replicaOn(cluster, topic.partition(0)!.leader, topic.id);
    const fields = { ...PRODUCER, timestamp: cluster.time.clock.wallMs() };
    const records = [{ key: Buffer.from(key), value: Buffer.from(key) }];
    const place = { baseOffset: offset(0), partitionLeaderEpoch: NO_EPOCH };
    const batch = encodeBatch({ ...fields, ...place, isTransactional: true, baseSequence, records });
    const marker = encodeTransactionMarker({ ...fields, outcome: 'commit', coordinatorEpoch: 0 });
    for (const bytes of [batch, marker]) expect(asLeader.append(bytes)).toMatchObject({ ok: true });
    await cluster.time.advance(1_000);
  }

  it.each([0, 3])('a transactional producer continues with sequence %d, and outcomes are kept', async (sequence) => {
    const cluster = await clusterWith(kind);
    for (const [at, outcome] of (['commit', 'abort'] as const).entries()) {
      await writeInTransaction(cluster, 'ab'.charAt(at), at);
      await endTransaction(cluster, outcome);
    }
    await cluster.makePoint();
    await writeInTransaction(cluster, 'c', 2);
    await deleteAndRestore(cluster);
    await commitRecord(cluster, 'x', sequence);
    expect(await keysOf(cluster)).toEqual(['a', 'x']);
  });

  it.each([0, 3])('a producer whose marker the backup lacks continues with sequence %d', async (sequence) => {
    const cluster = await clusterWith(kind);
    await cluster.makePoint();
    await writeInTransaction(cluster, 'a', 0);
    // The point ends at the first record, and waits for its marker.
    await cluster.time.resolve(cluster.backup().points.create(0));
    await cluster.time.advance(3_000);
    await endTransaction(cluster, 'commit');
    await cluster.time.advance(3_000);
    await deleteAndRestore(cluster, { asOfMs: cluster.log.image.remoteStorage!.recoveryPoints!.timeMs });
    await commitRecord(cluster, 'x', sequence);
    expect(await keysOf(cluster)).toEqual(['a', 'x']);
  });
});
