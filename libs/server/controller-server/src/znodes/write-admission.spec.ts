import { createTopicsRpc } from '@milena/cluster-protocol';
import { noZnodes } from '@milena/metadata';
import { bodyOf, requestPacket } from '@milena/zookeeper/testing';
import { clientPaths, create, FLAGS, ledBy101, TestClient } from '../testing/test-client';
import { topicRequest } from '../testing/test-cluster';

const QUOTA_EXCEEDED = -125;
const created = { response: { topics: [{ result: { ok: true } }] } };

describe('znode changes', () => {
  it('are throttled beyond a limit while other operations proceed, with one warning', async () => {
    const cluster = await ledBy101();
    await cluster.startBroker(101, 1);
    const client = await TestClient.of(cluster);
    cluster.quorum.autoCommit = false;
    const many = Array.from({ length: 1_000 }, (_, index) => create(`/${index}`));
    const first = client.send(101, many);
    await cluster.time.advance(10);
    expect(await client.write(101, create('/more'))).toBe('THROTTLING_QUOTA_EXCEEDED');
    expect(await client.write(101, create('/more'))).toBe('THROTTLING_QUOTA_EXCEEDED');
    const topic = cluster.send(101, createTopicsRpc, topicRequest('orders'));
    await cluster.time.advance(1);
    cluster.quorum.autoCommit = true;
    cluster.quorum.commitAll();
    expect(await cluster.time.resolve(first)).toMatchObject({ response: { clients: [{ sessionState: 'live' }] } });
    expect(await cluster.time.resolve(topic)).toMatchObject(created);
    expect(await client.write(101, create('/more'))).toEqual([0]);
    expect(cluster.logger.lines.filter(({ message }) => message.startsWith('throttling ZooKeeper'))).toHaveLength(1);
    expect(cluster.total(101, 'milena_zookeeper_calls_refused_total')).toBe(2);
  });

  it('are rejected beyond the tree size limit, while topic creation and controller elections still work', async () => {
    const cluster = await ledBy101({ 'zookeeper.tree.bytes.max': `${noZnodes.sizeInBytes + 1_000}` });
    await cluster.startBroker(101, 1);
    const client = await TestClient.of(cluster);
    const responses = await client.write(101, create('/a'), create('/b'), create('/c'), create('/d'));
    expect([responses[0], responses[3]]).toEqual([0, QUOTA_EXCEEDED]);
    expect(await client.write(101, create('/d'))).toEqual([QUOTA_EXCEEDED]);
    expect(await cluster.createTopic(101, 'orders')).toMatchObject(created);
    cluster.quorum.elect(102);
    await cluster.heartbeat(102, 1);
    expect(await client.write(102, create('/d'))).toEqual([QUOTA_EXCEEDED]);
    expect(await cluster.createTopic(102, 'payments')).toMatchObject(created);
    const warnings = cluster.logger.lines.filter(({ message }) => message.includes('zookeeper.tree.bytes.max'));
    expect(warnings).toHaveLength(2); // one per controller
  });
});

it.each([
  [{}, 0],
  [{ 'zookeeper.enforce.quota': 'true' }, QUOTA_EXCEEDED],
])('with %j, a create beyond a hard quota returns %i', async (config, error) => {
  const client = await TestClient.of(await ledBy101(config));
  const limits = bodyOf.create('/zookeeper/quota/app/zookeeper_limits', 0, { data: 'countHardLimit=1' });
  const setup = [create('/app'), create('/zookeeper/quota/app'), requestPacket(1, 'create', limits)];
  expect(await client.write(101, ...setup, create('/app/a'))).toEqual([0, 0, 0, error]);
});

describe('a change that is retried because its response was lost', () => {
  const call = { callId: 'OzNYGJBrTPWiBNZpsvGO3w' };
  /** Changes whose results would differ if they were applied twice. */
  const changes = [create('/once'), create('/number-', FLAGS.sequential), create('/once')];

  it('is applied once, and the next controller returns the original response', async () => {
    const cluster = await ledBy101();
    const client = await TestClient.of(cluster);
    const first = await cluster.time.resolve(client.send(101, changes, call));
    cluster.quorum.elect(102);
    await client.write(102, create('/another'));
    await cluster.time.advance(50);
    expect(await cluster.time.resolve(client.send(102, changes, call))).toEqual(first);
    expect(clientPaths(cluster, 101)).toEqual(['/another', '/number-0000000001', '/once']);
  });

  it('creates only one session', async () => {
    const cluster = await ledBy101();
    const client = new TestClient(cluster);
    const first = await client.attach(101, undefined, call);
    cluster.quorum.elect(102);
    expect(await client.attach(102, undefined, call)).toEqual(first);
    expect(cluster.controller(102).committedImage().znodes.sessionCount).toBe(1);
  });
});
