import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

describe('read-only mode', () => {
  it('begins soon after the quorum is lost, long before zookeeper.sync.limit', async () => {
    const scene = await ShimFixture.started({ staleReadsMs: 10_000, tickMs: 2_000 });
    const established = await scene.connected({ timeoutMs: 10_000 });
    scene.isHealthy = false;
    scene.cluster.isReachable = false;
    await scene.time.advance(300);
    expect(scene.server.runFourLetterWord('isro')).toBe('rw');
    const waiting = scene.client();
    await waiting.connect({ timeoutMs: 10_000, readOnly: true });
    await scene.time.advance(400);
    expect([scene.server.runFourLetterWord('isro'), waiting.isClosed]).toEqual(['ro', true]);
    expect(scene.server.runFourLetterWord('srvr')).toMatch(
      /\nREAD-ONLY mode; serving only read-only clients\n[^]*Mode: read-only/,
    );
    expect(await scene.client().connect({ readOnly: true })).toMatchObject({ readOnly: true });
    // A controller failover may still end in time for this client.
    expect(established.request('getChildren', bodyOf.watchable('/')).error).toBe(0);
  });

  it('is not reported by a shim that serves no client', async () => {
    const scene = new ShimFixture();
    scene.isHealthy = false;
    await scene.start();
    await scene.time.advance(5_000);
    expect(await scene.client().connect({ readOnly: true })).toBeUndefined();
    expect(scene.server.runFourLetterWord('isro')).toBe('null');
  });
});
