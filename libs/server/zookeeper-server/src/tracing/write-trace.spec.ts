import { createRecordingTracer, createVirtualTime } from '@milena/platform/testing';
import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from '../testing/shim-fixture';
import { ShimTestCluster } from '../testing/shim-test-cluster';

async function setUp() {
  const cluster = new ShimTestCluster(createVirtualTime({ startMs: 1_700_000_000_000 }));
  const tracer = (cluster.tracer = createRecordingTracer());
  const fixture = await ShimFixture.started({}, undefined, cluster);
  const named = (name: string) => tracer.spans.filter((span) => span.name === name);
  return { cluster, tracer, fixture, named, client: await fixture.connected() };
}

it('makes no spans for handshakes, reads, pings and session renewals', async () => {
  const { tracer, fixture, client } = await setUp();
  client.watch('exists', '/a');
  client.request('ping', undefined, -2);
  await fixture.time.advance(2_000);
  expect(tracer.spans).toEqual([]);
});

it('traces a write, and the watches that it fires on another shim', async () => {
  const { tracer, fixture, named, client } = await setUp();
  const other = await fixture.beside();
  for (const watcher of [await other.connected(), await other.connected()]) watcher.watch('exists', '/a');
  const { zxid } = await client.write('create', bodyOf.create('/a'));
  const [root] = named('zookeeper create');
  expect(root).toMatchObject({ kind: 'server', parent: undefined, error: undefined });
  expect(root?.attributes).toMatchObject({
    'milena.zookeeper.path': '/a',
    'milena.zookeeper.session.id': expect.stringMatching(/^0x1[\da-f]{14}$/),
    'milena.zookeeper.zxid': zxid,
  });
  const attributes = { 'milena.zookeeper.watch.count': 2, 'milena.zookeeper.path': '/a' };
  expect(named('fire watches')).toMatchObject([{ node: 'shim 2', traceId: root?.traceId, attributes }]);
  const parent = tracer.spans.find(({ context }) => context.traceparent === named('fire watches')[0]?.parent);
  expect(parent?.node).toBe('shim 2');
  expect(tracer.spans.filter(({ endMs }) => endMs === undefined)).toEqual([]);
});

it('marks a failed write with its error', async () => {
  const { tracer, client } = await setUp();
  await client.write('create', bodyOf.create('/a'));
  await client.write('delete', bodyOf.version('/a', 7));
  await client.write('setData');
  expect(tracer.spans.slice(-2).flatMap((span) => tracer.outline(span))).toEqual([
    'shim 1: zookeeper delete [BadVersion]',
    'shim 1: zookeeper setData [MarshallingError]',
  ]);
});

it('links the later writes of a batch to the trace of the first', async () => {
  const { tracer, fixture, named, client } = await setUp();
  for (const path of ['/a', '/b']) client.send('create', bodyOf.create(path));
  await fixture.time.settle();
  const [first, second] = named('zookeeper create');
  expect(tracer.outline(second!)).toEqual(['shim 1: zookeeper create', '  shim 1: write in a linked trace']);
  expect(named('write in a linked trace')).toMatchObject([{ links: [first?.context], endMs: 0 }]);
  expect(second?.attributes['milena.zookeeper.batch.size']).toBe(2);
});

it('ends the spans of sent and queued writes when the shim stops without a controller', async () => {
  const { cluster, tracer, fixture, client } = await setUp();
  cluster.isReachable = false;
  client.send('create', bodyOf.create('/a'));
  await fixture.time.advance(10);
  client.send('create', bodyOf.create('/b'));
  fixture.server.stop();
  await fixture.time.advance(11_000);
  expect(tracer.spans.map(({ error }) => error)).toEqual(['ConnectionLoss', 'ConnectionLoss']);
});
