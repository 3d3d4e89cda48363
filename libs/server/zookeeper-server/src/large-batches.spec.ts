import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

it('sends the watch events of a large transaction in steps, and all of them before a reply that shows it', async () => {
  const fixture = await ShimFixture.started({
    watchLimits: { watcherBytesMax: 10_000_000, totalBytesMax: 10_000_000 },
  });
  const client = await fixture.connected();
  const paths = Array.from({ length: 5_000 }, (_, index) => `/n${index}`);
  for (const path of paths) client.watch('exists', path);
  const eventsByStep: number[] = [];
  const received: string[] = [];
  fixture.betweenSteps = () => {
    const events = client.takeReceived();
    received.push(...events);
    if (events.length === 0) return;
    eventsByStep.push(events.length);
    if (eventsByStep.length === 1) client.send('exists', bodyOf.watchable('/n4999'));
  };
  const acl = [{ permissions: 31, scheme: 'world', id: 'anyone' }];
  const changes = paths.map((path) => ({ kind: 'create', path, data: undefined, acl, lifetime: {} }) as const);
  fixture.cluster.append([{ type: 'ZnodeTransactionRecord', timeMs: 1, changes }]);
  await fixture.time.settle();
  received.push(...client.takeReceived());
  expect(eventsByStep.length).toBeGreaterThan(2);
  expect(received).toEqual([...paths.map((path) => `NodeCreated ${path}`), expect.stringMatching(/^reply /)]);
});
