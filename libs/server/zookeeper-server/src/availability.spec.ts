import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

describe('a shim without a quorum', () => {
  it('accepts no client before it has caught up with the log', async () => {
    const fixture = new ShimFixture();
    const early = fixture.client();
    expect([await early.connect({ readOnly: true }), early.isClosed]).toEqual([undefined, true]);
    fixture.hold();
    fixture.cluster.leader(101);
    fixture.server.start('test-cluster');
    await fixture.time.advance(1_000);
    expect(await fixture.client().connect()).toBeUndefined();
    fixture.release();
    await fixture.time.advance(200);
    // A new cluster commits its first leader before its feature levels.
    expect(await fixture.client().connect()).toBeUndefined();
    fixture.cluster.takeZnodes();
    await fixture.time.advance(200);
    expect(await fixture.client().connect()).toMatchObject({ timeoutMs: 6_000 });
    expect(fixture.following).toEqual([true]);
  });

  it('accepts no client while it has applied only part of the committed log', async () => {
    const fixture = new ShimFixture();
    fixture.hold();
    fixture.cluster.leader(101);
    fixture.cluster.register(1);
    fixture.server.start('test-cluster');
    fixture.release(1);
    await fixture.time.advance(1_000);
    expect([fixture.server.isFollowing(), await fixture.client().connect()]).toEqual([false, undefined]);
  });

  it('keeps serving for a while, then disconnects all clients and accepts only read-only ones', async () => {
    const fixture = await ShimFixture.started();
    const strict = fixture.client();
    const lenient = fixture.client();
    await strict.connect({ timeoutMs: 10_000 });
    await lenient.connect({ timeoutMs: 10_000, readOnly: true });
    fixture.isHealthy = false;
    await fixture.time.advance(2_000);
    expect(fixture.server.isFollowing()).toBe(false);
    expect(strict.request('getChildren', bodyOf.watchable('/brokers/ids')).error).toBe(0);
    await fixture.time.advance(2_000);
    // A client must reconnect to learn that the server is now read-only.
    expect([strict.isClosed, lenient.isClosed]).toEqual([true, true]);
    expect(await fixture.client().connect()).toBeUndefined();
    const again = fixture.client();
    expect(await again.connect({ timeoutMs: 10_000, readOnly: true })).toMatchObject({ readOnly: true });
    expect(fixture.server.runFourLetterWord('isro')).toBe('ro');
    await fixture.time.advance(5_000);
    expect(again.request('getChildren', bodyOf.watchable('/brokers/ids')).error).toBe(0);
    fixture.isHealthy = true;
    await fixture.time.advance(200);
    // The client can now get a read-write session, which requires a new handshake.
    expect([again.isClosed, fixture.server.isFollowing()]).toEqual([true, true]);
  });

  it('serves again when it has caught up', async () => {
    const fixture = await ShimFixture.started();
    fixture.isHealthy = false;
    await fixture.time.advance(4_000);
    fixture.hold();
    fixture.cluster.fence(1);
    fixture.isHealthy = true;
    await fixture.time.advance(200);
    expect(await fixture.client().connect()).toBeUndefined();
    fixture.release();
    await fixture.time.advance(200);
    expect(await fixture.client().connect()).toMatchObject({ timeoutMs: 6_000 });
    expect(fixture.following).toEqual([true, false, true]);
  });

  it('closes its clients when it stops', async () => {
    const fixture = await ShimFixture.started();
    const client = fixture.client();
    await client.connect();
    fixture.server.stop();
    expect(client.isClosed).toBe(true);
  });
});
