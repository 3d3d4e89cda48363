import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

describe('a shim without a quorum', () => {
  it('accepts no client before it has caught up with the log', async () => {
    const scene = new ShimFixture();
    const early = scene.client();
    expect([await early.connect({ readOnly: true }), early.isClosed]).toEqual([undefined, true]);
    scene.hold();
    scene.cluster.leader(101);
    scene.server.start('scene-cluster');
    await scene.time.advance(1_000);
    expect(await scene.client().connect()).toBeUndefined();
    scene.release();
    await scene.time.advance(200);
    expect(await scene.client().connect()).toMatchObject({ timeoutMs: 6_000 });
    expect(scene.following).toEqual([true]);
  });

  it('accepts no client while it has applied only part of the committed log', async () => {
    const scene = new ShimFixture();
    scene.hold();
    scene.cluster.leader(101);
    scene.cluster.register(1);
    scene.server.start('scene-cluster');
    scene.release(1);
    await scene.time.advance(1_000);
    expect([scene.server.isFollowing(), await scene.client().connect()]).toEqual([false, undefined]);
  });

  it('keeps serving for a while, then disconnects all clients and accepts only read-only ones', async () => {
    const scene = await ShimFixture.started();
    const [strict, lenient] = [scene.client(), scene.client()];
    await strict.connect({ timeoutMs: 10_000 });
    await lenient.connect({ timeoutMs: 10_000, readOnly: true });
    scene.isHealthy = false;
    await scene.time.advance(2_000);
    expect(scene.server.isFollowing()).toBe(false);
    expect(strict.request('getChildren', bodyOf.watchable('/brokers/ids')).error).toBe(0);
    await scene.time.advance(2_000);
    // A client must reconnect to learn that the server is now read-only.
    expect([strict.isClosed, lenient.isClosed]).toEqual([true, true]);
    expect(await scene.client().connect()).toBeUndefined();
    const again = scene.client();
    expect(await again.connect({ timeoutMs: 10_000, readOnly: true })).toMatchObject({ readOnly: true });
    expect(scene.server.runFourLetterWord('isro')).toBe('ro');
    await scene.time.advance(5_000);
    expect(again.request('getChildren', bodyOf.watchable('/brokers/ids')).error).toBe(0);
    scene.isHealthy = true;
    await scene.time.advance(200);
    // The client can now get a read-write session, which requires a new handshake.
    expect([again.isClosed, scene.server.isFollowing()]).toEqual([true, true]);
  });

  it('serves again when it has caught up', async () => {
    const scene = await ShimFixture.started();
    scene.isHealthy = false;
    await scene.time.advance(4_000);
    scene.hold();
    scene.cluster.fence(1);
    scene.isHealthy = true;
    await scene.time.advance(200);
    expect(await scene.client().connect()).toBeUndefined();
    scene.release();
    await scene.time.advance(200);
    expect(await scene.client().connect()).toMatchObject({ timeoutMs: 6_000 });
    expect(scene.following).toEqual([true, false, true]);
  });

  it('closes its clients when it stops', async () => {
    const scene = await ShimFixture.started();
    const client = scene.client();
    await client.connect();
    scene.server.stop();
    expect(client.isClosed).toBe(true);
  });
});
