import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

describe('watches', () => {
  it('fire once, before any reply that shows the change', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    client.watch('getChildren', '/brokers/ids');
    client.watch('getData', '/brokers/ids/1');
    const before = fixture.cluster.zxid;
    fixture.cluster.fence(1);
    client.send('getData', bodyOf.watchable('/brokers/ids/1'));
    fixture.cluster.fence(1, false);
    expect(client.takeReceived()).toEqual([
      'NodeDeleted /brokers/ids/1',
      'NodeChildrenChanged /brokers/ids',
      `reply 3 zxid ${before + 1} error -101`,
    ]);
  });

  it('on a missing znode are set by exists, but not by other reads', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    fixture.cluster.fence(2);
    expect(client.watch('getData', '/brokers/ids/2')).toBe(-101);
    expect(client.watch('getChildren', '/brokers/ids/2')).toBe(-101);
    fixture.cluster.fence(2, false);
    fixture.cluster.fence(2);
    expect(client.takeReceived()).toEqual([]);
    expect(client.watch('exists', '/brokers/ids/2')).toBe(-101);
    fixture.cluster.fence(2, false);
    expect(client.takeReceived()).toEqual(['NodeCreated /brokers/ids/2']);
  });

  it('move with the client to another shim and miss nothing', async () => {
    const here = await ShimFixture.started();
    const there = await here.beside();
    const client = await here.connected();
    client.watch('getChildren', '/brokers/ids');
    client.watch('getData', '/brokers/ids/1');
    const seen = here.cluster.zxid;
    client.hangUp();
    there.cluster.fence(2);
    const moved = await there.connected();
    moved.send('setWatches', bodyOf.setWatches(seen, { child: ['/brokers/ids'], data: ['/brokers/ids/1'] }), -8);
    expect(moved.takeReceived()).toEqual([
      'NodeChildrenChanged /brokers/ids',
      `reply -8 zxid ${there.cluster.zxid} error 0`,
    ]);
    there.cluster.fence(1);
    expect(moved.takeReceived()).toEqual(['NodeDeleted /brokers/ids/1']);
  });

  it('of a large setWatches are restored in slices, before the response and before later requests', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    const data = Array.from({ length: 4_500 }, (_, index) => `/gone${index}`);
    client.send('setWatches', bodyOf.setWatches(0, { data }), -8);
    client.send('whoAmI', undefined, 7);
    expect(client.takeReceived()).toEqual([]);
    await fixture.time.resolve(client.settled());
    const replies = [-8, 7].map((xid) => `reply ${xid} zxid ${fixture.cluster.zxid} error 0`);
    expect(client.takeReceived()).toEqual([...data.map((path) => `NodeDeleted ${path}`), ...replies]);
  });

  it('of a large setWatches are not added after the connection has closed', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    client.send('setWatches', bodyOf.setWatches(0, { exist: Array<string>(4_500).fill('/never') }), -8);
    client.hangUp();
    await fixture.time.resolve(client.settled());
    expect(fixture.server.runFourLetterWord('mntr')).toContain('zk_watch_count\t0\n');
  });

  it('of a closed connection deliver no events and use no memory', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    client.watch('getChildren', '/brokers/ids');
    client.hangUp();
    fixture.cluster.fence(1);
    expect(client.takeReceived()).toEqual([]);
    expect(fixture.server.runFourLetterWord('mntr')).toContain('zk_watch_count\t0\n');
  });

  it('are limited: a read above the limit is throttled, and setWatches above it closes the connection', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    const long = `/${'x'.repeat(3_000)}`;
    expect(client.watch('exists', `${long}1`)).toBe(-101);
    expect(client.watch('exists', `${long}2`)).toBe(-127);
    expect(client.request('exists', bodyOf.watchable(`${long}2`)).error).toBe(-101);
    client.send('setWatches', bodyOf.setWatches(0, { exist: [`${long}3`] }), -8);
    expect(client.isClosed).toBe(true);
  });

  it('can be checked and removed', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    client.watch('getChildren', '/brokers/ids');
    expect(client.request('checkWatches', bodyOf.version('/brokers/ids', 1)).error).toBe(0);
    expect(client.request('checkWatches', bodyOf.version('/brokers/ids', 2)).error).toBe(-121);
    expect(client.request('removeWatches', bodyOf.version('/brokers/ids', 3)).error).toBe(0);
    fixture.cluster.fence(1);
    expect(client.takeReceived()).toEqual([]);
  });

  it('that are persistent fire on every change', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    expect(client.request('addWatch', bodyOf.version('/brokers', 1)).error).toBe(0);
    fixture.cluster.fence(1);
    fixture.cluster.fence(1, false);
    expect(client.takeReceived()).toEqual(['NodeDeleted /brokers/ids/1', 'NodeCreated /brokers/ids/1']);
  });
});
