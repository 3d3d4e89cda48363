import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

describe('read-only mode', () => {
  it('begins soon after the quorum is lost, long before zookeeper.sync.limit', async () => {
    const fixture = await ShimFixture.started({ staleReadsMs: 10_000, tickMs: 2_000 });
    const established = await fixture.connected({ timeoutMs: 10_000 });
    fixture.isHealthy = false;
    fixture.cluster.isReachable = false;
    await fixture.time.advance(300);
    expect(fixture.server.runFourLetterWord('isro')).toBe('rw');
    const waiting = fixture.client();
    await waiting.connect({ timeoutMs: 10_000, readOnly: true });
    await fixture.time.advance(400);
    expect([fixture.server.runFourLetterWord('isro'), waiting.isClosed]).toEqual(['ro', true]);
    expect(fixture.server.runFourLetterWord('srvr')).toMatch(
      /\nREAD-ONLY mode; serving only read-only clients\n[^]*Mode: read-only/,
    );
    expect(await fixture.client().connect({ readOnly: true })).toMatchObject({ readOnly: true });
    // A controller failover may still end in time for this client.
    expect(established.request('getChildren', bodyOf.watchable('/')).error).toBe(0);
  });

  it('is not reported by a shim that serves no client', async () => {
    const fixture = new ShimFixture();
    fixture.isHealthy = false;
    await fixture.start();
    await fixture.time.advance(5_000);
    expect(await fixture.client().connect({ readOnly: true })).toBeUndefined();
    expect(fixture.server.runFourLetterWord('isro')).toBe('null');
  });
});
