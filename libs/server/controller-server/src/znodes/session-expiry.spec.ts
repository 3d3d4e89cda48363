import { attachZookeeperSessionRpc, createTopicsRpc } from '@milena/cluster-protocol';
import { decodeMetadataRecord, encodeMetadataRecord, imageRecords, type MetadataRecord } from '@milena/metadata';
import { offset } from '@milena/model';
import { clientPaths, create, FLAGS, ledBy101, remove, TestClient } from '../testing/test-client';
import { TestCluster, topicRequest } from '../testing/test-cluster';

const TIMEOUT_MS = 4_000;

const clientOf = (cluster: TestCluster) => TestClient.of(cluster, TIMEOUT_MS);

/** Types of the records in each batch from `first` on. */
function writtenTypes({ quorum }: TestCluster, first: number): readonly (readonly string[])[] {
  return quorum.batches.slice(first).map(({ records }) => records.map((record) => decodeMetadataRecord(record).type));
}

describe('a session of a ZooKeeper client', () => {
  it('expires with its ephemeral znodes in one record after its timeout, and not before', async () => {
    const cluster = await ledBy101();
    const client = await clientOf(cluster);
    expect(await client.write(101, create('/stays'), create('/gone', FLAGS.ephemeral))).toEqual([0, 0]);
    const before = cluster.quorum.batches.length;
    await cluster.time.advance(TIMEOUT_MS - 100);
    expect(clientPaths(cluster)).toEqual(['/gone', '/stays']);
    await cluster.time.advance(300);
    expect(clientPaths(cluster)).toEqual(['/stays']);
    const ends = writtenTypes(cluster, before).filter((types) => types.includes('EndZookeeperSessionRecord'));
    expect(ends).toEqual([['EndZookeeperSessionRecord']]);
    expect(await client.write(101, create('/late'))).toBe('expired');
    expect(await client.renew(101)).toBe(false);
    expect(cluster.total(101, 'milena_zookeeper_sessions_expired_total')).toBe(1);
  });

  it('stays alive while it is renewed', async () => {
    const cluster = await ledBy101();
    const client = await clientOf(cluster);
    for (let round = 0; round < 10; round++) {
      await cluster.time.advance(TIMEOUT_MS / 2);
      expect(await client.renew(101)).toBe(true);
    }
  });

  it('is not confirmed by a controller that has unknowingly lost its leadership', async () => {
    const cluster = await ledBy101();
    const client = await clientOf(cluster);
    await cluster.time.advance(300);
    cluster.quorum.isCutOff = true;
    expect(await client.renew(101)).toBe('REQUEST_TIMED_OUT');
  });

  it('is renewed while nothing commits, and its renewals write nothing', async () => {
    const cluster = await ledBy101();
    const client = await clientOf(cluster);
    await client.write(101, create('/mine', FLAGS.ephemeral));
    cluster.quorum.autoCommit = false;
    void client.send(101, [create('/uncommitted')]);
    await cluster.time.advance(1_000);
    const before = cluster.quorum.batches.length;
    for (let round = 0; round < 3; round++) {
      await cluster.time.advance(TIMEOUT_MS / 2);
      expect(await client.renew(101)).toBe(true);
    }
    // The controller writes one record because it is idle.
    expect(writtenTypes(cluster, before)).toEqual([['NoOpRecord']]);
    cluster.quorum.commitAll();
    expect(clientPaths(cluster)).toEqual(['/mine', '/uncommitted']);
  });

  it('has a full timeout when another controller takes over', async () => {
    const cluster = await ledBy101();
    const client = await clientOf(cluster);
    await client.write(101, create('/mine', FLAGS.ephemeral));
    await cluster.time.advance(TIMEOUT_MS - 500);
    cluster.quorum.elect(102);
    await cluster.time.advance(TIMEOUT_MS - 100);
    expect(clientPaths(cluster)).toEqual(['/mine']);
    await cluster.time.advance(300);
    expect(clientPaths(cluster)).toEqual([]);
  });

  it('that moved to a new connection does not expire with the old one, which is notified', async () => {
    const cluster = await ledBy101();
    const former = await clientOf(cluster);
    await former.write(101, create('/mine', FLAGS.ephemeral));
    await cluster.time.advance(TIMEOUT_MS - 500);
    const next = new TestClient(cluster, TIMEOUT_MS);
    await next.attach(101, former);
    expect(next.session).toEqual({ sessionId: former.session.sessionId, attachment: 2 });
    await cluster.time.advance(1_000);
    expect(await former.renew(101)).toBe(false);
    expect(await former.write(101, remove('/mine'))).toBe('moved');
    expect(await next.renew(101)).toBe(true);
    expect(clientPaths(cluster)).toEqual(['/mine']);
  });

  it('expires even if its client disappeared before receiving the connect response', async () => {
    const cluster = await ledBy101();
    void cluster.send(101, attachZookeeperSessionRpc, { timeoutMs: TIMEOUT_MS });
    await cluster.time.advance(TIMEOUT_MS - 100);
    expect(cluster.controller(102).committedImage().znodes.sessionCount).toBe(1);
    await cluster.time.advance(300);
    expect(cluster.controller(102).committedImage().znodes.sessionCount).toBe(0);
  });

  it('expires after the in-flight writes of its client, and removes their ephemeral znodes', async () => {
    const cluster = await ledBy101();
    const client = await clientOf(cluster);
    await cluster.time.advance(TIMEOUT_MS - 100);
    cluster.quorum.autoCommit = false;
    const write = client.send(101, [create('/stays'), create('/gone', FLAGS.ephemeral)]);
    await cluster.time.advance(500);
    const late = client.send(101, [create('/late')]);
    await cluster.time.advance(1);
    cluster.quorum.autoCommit = true;
    cluster.quorum.commitAll();
    expect(await cluster.time.resolve(write)).toMatchObject({ response: { clients: [{ sessionState: 'live' }] } });
    expect(await cluster.time.resolve(late)).toMatchObject({
      response: { clients: [{ sessionState: 'expired', packets: [] }] },
    });
    expect(clientPaths(cluster)).toEqual(['/stays']);
  });

  it('is not expired by a controller that is no longer active', async () => {
    const cluster = await ledBy101();
    const client = await clientOf(cluster);
    cluster.quorum.depose();
    await cluster.time.advance(3 * TIMEOUT_MS);
    cluster.quorum.elect(102);
    expect(await client.renew(102)).toBe(true);
  });

  it('survives a restart of all controllers from a snapshot, with its ephemeral znodes', async () => {
    const cluster = await ledBy101();
    const client = await clientOf(cluster);
    await client.write(101, create('/mine', FLAGS.ephemeral));
    const image = cluster.controller(101).committedImage();
    const records = [...imageRecords(image)].map((record) => Buffer.from(encodeMetadataRecord(record)));
    const restarted = new TestCluster();
    const { provenance } = image;
    restarted.quorum.load({ offset: offset(provenance.offset + 1), epoch: provenance.epoch }, records);
    restarted.quorum.elect(101);
    const survivor = new TestClient(restarted, TIMEOUT_MS);
    survivor.session = client.session;
    expect(await survivor.renew(101)).toBe(true);
    expect(clientPaths(restarted)).toEqual(['/mine']);
    await restarted.time.advance(TIMEOUT_MS + 200);
    expect(clientPaths(restarted)).toEqual([]);
  });
});

it('does not block topic creation while 10,000 sessions expire', async () => {
  const cluster = await ledBy101();
  await cluster.startBroker(101, 1);
  cluster.quorum.depose();
  const session: MetadataRecord = { type: 'ZookeeperSessionRecord', timeoutMs: 1_000, attachment: 1 };
  cluster.quorum.append(
    1,
    Array.from({ length: 10_000 }, () => encodeMetadataRecord(session)),
  );
  cluster.quorum.elect(101);
  await cluster.time.runUntil(() => cluster.controller(101).committedImage().znodes.sessionCount < 10_000);
  const before = cluster.quorum.batches.length;
  const topic = cluster.send(101, createTopicsRpc, topicRequest('orders'));
  expect(await cluster.time.resolve(topic)).toMatchObject({ response: { topics: [{ result: { ok: true } }] } });
  expect(cluster.controller(101).committedImage().znodes.sessionCount).toBeGreaterThan(5_000);
  await cluster.time.advance(1_000);
  expect(cluster.controller(101).committedImage().znodes.sessionCount).toBe(0);
  expect(Math.max(...writtenTypes(cluster, before).map(({ length }) => length))).toBe(1_000);
});
