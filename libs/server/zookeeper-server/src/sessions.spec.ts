import { bodyOf, readChildren, readStat } from '@milena/zookeeper/testing';
import type { ShimTestClient } from './testing/shim-test-client';
import { ShimFixture } from './testing/shim-fixture';

const EPHEMERAL = 1;
const PING_XID = -2;

/** Advances time while the clients ping like real ones: every third of their 3 s timeout. */
async function pinging(fixture: ShimFixture, clients: readonly ShimTestClient[], seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second += 1) {
    for (const client of clients) client.send('ping', undefined, PING_XID);
    await fixture.time.advance(1_000);
  }
}

describe('a session', () => {
  it('lives while its client pings, then expires after the timeout with its ephemeral znodes', async () => {
    const fixture = await ShimFixture.started();
    const lively = await fixture.connected({ timeoutMs: 3_000 });
    const silent = await fixture.connected({ timeoutMs: 3_000 });
    await lively.write('create', bodyOf.create('/lively', EPHEMERAL));
    await silent.write('create', bodyOf.create('/silent', EPHEMERAL));
    lively.watch('exists', '/silent');
    await pinging(fixture, [lively], 3);
    lively.replies();
    expect(lively.request('exists', bodyOf.watchable('/silent')).error).toBe(0);
    await pinging(fixture, [lively], 2);
    expect(lively.takeReceived()).toContain('NodeDeleted /silent');
    expect(lively.request('exists', bodyOf.watchable('/lively')).error).toBe(0);
    expect([lively.isClosed, silent.isClosed]).toEqual([false, true]);
  });

  it('moves to another shim with its ephemeral znodes when its shim dies', async () => {
    const fixture = await ShimFixture.started();
    const elsewhere = await fixture.beside();
    const client = fixture.client();
    const { sessionId, password } = (await client.connect({ timeoutMs: 3_000 }))!;
    await client.write('create', bodyOf.create('/mine', EPHEMERAL));
    fixture.server.stop();
    await fixture.time.advance(2_000);
    const moved = await elsewhere.connected({ sessionId, password, timeoutMs: 3_000 });
    await pinging(elsewhere, [moved], 5);
    moved.replies();
    expect(readChildren(moved.request('getEphemerals', bodyOf.path('/')).body)).toEqual(['/mine']);
    expect(readStat(moved.request('exists', bodyOf.watchable('/mine')).body).ephemeralOwner).toBe(sessionId);
  });

  it('appears disconnected to its client before it expires, if its shim loses the controller', async () => {
    const fixture = await ShimFixture.started({ staleReadsMs: 60_000 });
    const client = await fixture.connected({ timeoutMs: 3_000 });
    await client.write('create', bodyOf.create('/lock', EPHEMERAL));
    await pinging(fixture, [client], 5);
    client.replies();
    fixture.cluster.isReachable = false;
    const lostMs = fixture.time.nowMs();
    let lastPacketMs = lostMs;
    while (!client.isClosed) {
      client.send('ping', undefined, PING_XID);
      if (client.replies().length > 0) lastPacketMs = fixture.time.nowMs();
      await fixture.time.advance(50);
    }
    // The client considers itself disconnected after two thirds of the timeout without a packet.
    await fixture.time.advance(lastPacketMs + 2_000 - fixture.time.nowMs());
    expect(fixture.cluster.znodes.znode('/lock')).toBeDefined();
    await fixture.time.advance(2_000);
    expect(fixture.time.nowMs() - lostMs).toBeLessThan(5_000);
    expect(fixture.cluster.znodes.znode('/lock')).toBeUndefined();
  });

  it('that is not renewed receives no watch events either', async () => {
    const fixture = await ShimFixture.started({ staleReadsMs: 60_000 });
    const client = await fixture.connected({ timeoutMs: 3_000 });
    client.watch('exists', '/brokers/ids/1');
    fixture.cluster.isReachable = false;
    await fixture.time.advance(1_010);
    expect(client.isClosed).toBe(false);
    client.takeReceived();
    fixture.cluster.fence(1);
    await fixture.time.advance(1_100);
    expect([client.takeReceived(), client.isClosed]).toEqual([[], true]);
  });

  it('that is not renewed in time is disconnected with a warning, which does not flood the log', async () => {
    const fixture = await ShimFixture.started({ staleReadsMs: 60_000 });
    const clients = [await fixture.connected({ timeoutMs: 3_000 }), await fixture.connected({ timeoutMs: 3_000 })];
    const withLongTimeout = await fixture.connected({ timeoutMs: 9_000 });
    fixture.cluster.isReachable = false;
    await pinging(fixture, [...clients, withLongTimeout], 3);
    expect([...clients, withLongTimeout].map(({ isClosed }) => isClosed)).toEqual([true, true, false]);
    expect(fixture.logger.lines.filter(({ level }) => level === 'warn')).toMatchObject([
      { message: expect.stringContaining('did not renew its session'), facts: { sessionTimeoutMs: 3_000 } },
    ]);
  });

  it('survives a controller failover without its client noticing', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected({ timeoutMs: 6_000 });
    fixture.cluster.isReachable = false;
    client.send('create', bodyOf.create('/a'));
    await pinging(fixture, [client], 1);
    fixture.cluster.isReachable = true;
    await pinging(fixture, [client], 5);
    expect(client.isClosed).toBe(false);
    expect(client.replies()).toContainEqual(expect.objectContaining({ xid: 1, error: 0 }));
  });

  it('is read-only while znodes are disabled, and is replaced once they are enabled', async () => {
    const fixture = await ShimFixture.started();
    fixture.cluster.takeZnodes(0);
    const client = await fixture.connected();
    expect(client.request('getChildren', bodyOf.watchable('/brokers/ids')).error).toBe(0);
    expect(client.request('create', bodyOf.create('/a')).error).toBe(-119);
    expect(fixture.cluster.writes).toEqual([]);
    fixture.cluster.takeZnodes();
    await fixture.time.advance(200);
    expect(client.isClosed).toBe(true);
  });
});
