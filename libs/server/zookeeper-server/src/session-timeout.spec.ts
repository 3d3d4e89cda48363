import { bodyOf } from '@milena/zookeeper/testing';
import type { ShimTestClient } from './testing/shim-test-client';
import { SHIM_FIXTURE_SETTINGS, ShimFixture } from './testing/shim-fixture';

const EPHEMERAL = 1;
const PING_XID = -2;
const TIMEOUT_MS = 9_000;
const { tickMs } = SHIM_FIXTURE_SETTINGS;

/** A client that owns the ephemeral znode /lock. */
async function lockOwner(): Promise<{ fixture: ShimFixture; client: ShimTestClient }> {
  const fixture = await ShimFixture.started({ staleReadsMs: 60_000 });
  const client = await fixture.connected({ timeoutMs: TIMEOUT_MS });
  await client.write('create', bodyOf.create('/lock', EPHEMERAL));
  return { fixture, client };
}

/** Sends a ping after `intervalMs` of silence, and expects the response before any time passes. */
async function pingAfter(fixture: ShimFixture, client: ShimTestClient, intervalMs: number): Promise<void> {
  await fixture.time.advance(intervalMs);
  client.send('ping', undefined, PING_XID);
  await fixture.time.settle();
  expect(client.replies()).toMatchObject([{ xid: PING_XID, error: 0 }]);
}

/** Virtual milliseconds until /lock is deleted. */
async function msUntilExpiry({ time, cluster }: ShimFixture): Promise<number> {
  const startMs = time.nowMs();
  expect(await time.runUntil(() => cluster.znodes.znode('/lock') === undefined, 3 * TIMEOUT_MS)).toBe(true);
  return time.nowMs() - startMs;
}

async function expectExpiryAfterTimeout(fixture: ShimFixture, silentMs = 0): Promise<void> {
  const lifetimeMs = silentMs + (await msUntilExpiry(fixture));
  expect(lifetimeMs).toBeGreaterThanOrEqual(TIMEOUT_MS);
  expect(lifetimeMs).toBeLessThanOrEqual(TIMEOUT_MS + tickMs);
}

describe('the session timeout', () => {
  it.each([3_000, 6_000, 8_990])('counts from the last packet of a client that pings every %d ms', async (gapMs) => {
    const { fixture, client } = await lockOwner();
    for (let round = 0; round < 5; round++) await pingAfter(fixture, client, gapMs);
    expect(client.isClosed).toBe(false);
    await expectExpiryAfterTimeout(fixture);
    expect(client.isClosed).toBe(true);
  });

  it('counts from a packet that arrives just before the connection closes', async () => {
    const { fixture, client } = await lockOwner();
    await pingAfter(fixture, client, 2_000);
    client.hangUp();
    await expectExpiryAfterTimeout(fixture);
  });

  it('is not extended by watch events for a client that stopped sending', async () => {
    const { fixture, client } = await lockOwner();
    client.watch('exists', '/brokers/ids/1');
    await pingAfter(fixture, client, 3_000);
    await fixture.time.advance(5_000);
    fixture.cluster.fence(1);
    await expectExpiryAfterTimeout(fixture, 5_000);
    expect(client.takeReceived()).toEqual([]);
  });
});

describe('a client that was idle for more than a third of its session timeout', () => {
  it('receives a deferred watch event before the response that shows the change', async () => {
    const { fixture, client } = await lockOwner();
    client.watch('exists', '/brokers/ids/1');
    await fixture.time.advance(5_000);
    fixture.cluster.fence(1);
    client.send('exists', bodyOf.watchable('/brokers/ids/1'));
    await client.settled();
    expect(client.takeReceived()).toEqual(['NodeDeleted /brokers/ids/1', expect.stringContaining('error -101')]);
  });

  it('receives watch events at once if it has been idle that long before, and its session outlasts its read timeout', async () => {
    const { fixture, client } = await lockOwner();
    client.watch('exists', '/brokers/ids/1');
    await pingAfter(fixture, client, 6_000);
    await fixture.time.advance(5_900);
    fixture.cluster.fence(1);
    await fixture.time.settle();
    expect(client.takeReceived()).toEqual(['NodeDeleted /brokers/ids/1']);
    fixture.cluster.isReachable = false;
    expect(await msUntilExpiry(fixture)).toBeGreaterThanOrEqual((2 * TIMEOUT_MS) / 3);
  });

  it('receives no response while the controller has not confirmed its new packet', async () => {
    const { fixture, client } = await lockOwner();
    await fixture.time.advance(6_000);
    fixture.cluster.isReachable = false;
    client.send('ping', undefined, PING_XID);
    await msUntilExpiry(fixture);
    await client.settled();
    expect([client.takeReceived(), client.isClosed]).toEqual([[], true]);
  });

  it('receives the response to closeSession, however close to that third it is sent', async () => {
    for (let idleMs = 3_200; idleMs <= 3_300; idleMs += 10) {
      const { fixture, client } = await lockOwner();
      await fixture.time.advance(idleMs - 1_000);
      fixture.cluster.responseDelayMs = 30;
      await fixture.time.advance(1_000);
      client.send('closeSession');
      await fixture.time.advance(200);
      expect([client.replies(), client.isClosed]).toMatchObject([[{ error: 0 }], true]);
    }
  });
});
