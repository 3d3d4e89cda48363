import { streamZnodeWritesRpc, writeZnodesRpc } from '@milena/cluster-protocol';
import { callIdInSeries } from '@milena/platform';
import { clientPaths, create, FLAGS, ledBy101, TestClient } from '../testing/test-client';
import { id, type TestCluster } from '../testing/test-cluster';

/** Opens a stream to a controller. `events` receives the error name of each response, and how the stream closed. */
function openStream(cluster: TestCluster, nodeId: number, { session }: TestClient) {
  const events: string[] = [];
  const { connector } = cluster.network.join(`shim of ${nodeId}`);
  const channel = connector.connect({ host: `controller${nodeId}`, port: 9093 }, 'test');
  const stream = channel.openStream(streamZnodeWritesRpc.method, {
    onMessage(message) {
      const result = streamZnodeWritesRpc.decodeResponse(message);
      events.push(result.ok ? 'NONE' : result.error.code);
    },
    onClosed: (failure) => events.push(`closed ${failure?.failure?.code ?? failure?.reason ?? 'cleanly'}`),
  });
  const send = (packet: Buffer, origin: { callId?: string; traceparent?: string } = {}): void => {
    const request = writeZnodesRpc.encodeRequest({ clients: [{ session, identities: [], packets: [packet] }] });
    stream.send(streamZnodeWritesRpc.encodeRequest({ request, callId: '', traceparent: '', ...origin }));
  };
  return { events, stream, send };
}

async function setUp() {
  const cluster = await ledBy101();
  const client = await TestClient.of(cluster);
  return { cluster, client, ...openStream(cluster, 101, client) };
}

it('executes a retried call once, and rejects calls at a standby without ending the stream', async () => {
  const { cluster, client, events, send } = await setUp();
  const standby = openStream(cluster, 102, client);
  const callId = callIdInSeries({ series: id(3), number: 1 });
  for (const attempt of [send, standby.send, send]) {
    attempt(create('/n', FLAGS.sequential), { callId });
    await cluster.time.advance(50);
  }
  expect([events, standby.events]).toEqual([['NONE', 'NONE'], ['NOT_CONTROLLER']]);
  expect(clientPaths(cluster)).toHaveLength(1);
});

it('ignores an invalid call id and trace context', async () => {
  const { cluster, events, send } = await setUp();
  for (const path of ['/a', '/b']) {
    send(create(path), { callId: 'garbage', traceparent: 'garbage' });
    await cluster.time.advance(50);
  }
  expect([events, clientPaths(cluster)]).toEqual([
    ['NONE', 'NONE'],
    ['/a', '/b'],
  ]);
});

it('ends a stream that has two calls in flight', async () => {
  const { cluster, events, send } = await setUp();
  for (const path of ['/a', '/b']) send(create(path));
  await cluster.time.advance(50);
  expect([events, clientPaths(cluster), cluster.fatal]).toEqual([['closed INVALID_REQUEST'], ['/a'], []]);
});

it('ends a stream with a malformed message', async () => {
  const { cluster, events, stream } = await setUp();
  stream.send(Buffer.from([0xff]));
  await cluster.time.advance(50);
  expect([events, cluster.fatal]).toEqual([['closed INVALID_REQUEST'], []]);
});

it('responds before it ends a stream that the shim has closed', async () => {
  const { cluster, events, stream, send } = await setUp();
  send(create('/a'));
  stream.end();
  await cluster.time.advance(50);
  expect(events).toEqual(['NONE', 'closed cleanly']);
});

it('ends its streams when the controller stops', async () => {
  const { cluster, events } = await setUp();
  await cluster.time.advance(50);
  cluster.controller(101).stop();
  await cluster.time.advance(50);
  expect(events).toEqual(['closed cleanly']);
});
