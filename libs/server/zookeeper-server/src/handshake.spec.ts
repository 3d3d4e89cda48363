import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

const EXPIRED = { timeoutMs: 0, sessionId: 0n, password: Buffer.alloc(16) };

describe('the handshake', () => {
  it('creates a session with a clamped timeout, and sends the read-only flag only if the client did', async () => {
    const fixture = await ShimFixture.started();
    const first = await fixture.client().connect({ timeoutMs: 1 });
    expect(first).toMatchObject({ timeoutMs: 1_000 });
    expect(first).not.toHaveProperty('readOnly');
    const second = await fixture.client().connect({ timeoutMs: 99_999, readOnly: false });
    expect(second).toMatchObject({ timeoutMs: 10_000, readOnly: false });
    expect(second?.sessionId).not.toBe(first?.sessionId);
    expect(second?.password).not.toEqual(first?.password);
    expect([first?.password.length, (first?.sessionId ?? 0n) >> 56n]).toEqual([16, 1n]);
  });

  it('resumes a session on another shim, after which writes from the old connection have no effect', async () => {
    const here = await ShimFixture.started();
    const there = await here.beside();
    const former = here.client();
    const { sessionId, password } = (await former.connect())!;
    const next = there.client();
    expect(await next.connect({ sessionId, password })).toMatchObject({ sessionId });
    former.send('create', bodyOf.create('/late'));
    await here.time.settle();
    expect([former.isClosed, former.replies()]).toEqual([true, []]);
    expect((await next.write('create', bodyOf.create('/late'))).error).toBe(0);
  });

  it('resumes a session on the same shim, and soon closes the old connection', async () => {
    const fixture = await ShimFixture.started();
    const former = fixture.client();
    const elsewhere = await fixture.beside();
    const { sessionId, password } = (await former.connect())!;
    const next = fixture.client();
    expect(await next.connect({ sessionId, password })).toMatchObject({ sessionId });
    expect(former.isClosed).toBe(true);
    await elsewhere.client().connect({ sessionId, password });
    await fixture.time.advance(200);
    expect(next.isClosed).toBe(true);
  });

  it('reports an expired session for a wrong password, without disturbing the owner', async () => {
    const fixture = await ShimFixture.started();
    const owner = fixture.client();
    const { sessionId, password } = (await owner.connect())!;
    for (const guess of [Buffer.alloc(16), Buffer.alloc(0), Buffer.concat([password, password])]) {
      const thief = fixture.client();
      expect(await thief.connect({ sessionId, password: guess })).toEqual(EXPIRED);
      expect([thief.isClosed, owner.isClosed]).toEqual([true, false]);
    }
  });

  it('does not resume a session that its client closed', async () => {
    const fixture = await ShimFixture.started();
    const client = fixture.client();
    const { sessionId, password } = (await client.connect())!;
    expect(await client.write('closeSession')).toMatchObject({ error: 0 });
    expect(client.isClosed).toBe(true);
    expect(await fixture.client().connect({ sessionId, password })).toEqual(EXPIRED);
  });

  it("waits briefly to reach the client's last zxid", async () => {
    const fixture = await ShimFixture.started();
    const client = fixture.client();
    fixture.hold();
    fixture.cluster.fence(1);
    expect(await client.connect({ lastZxidSeen: BigInt(fixture.cluster.zxid) })).toBeUndefined();
    await fixture.time.advance(100);
    fixture.release();
    await fixture.time.resolve(client.settled());
    expect(client.connected()).toMatchObject({ timeoutMs: 6_000 });
  });

  it('disconnects a waiting client if the quorum is lost', async () => {
    const fixture = await ShimFixture.started({ staleReadsMs: 500 });
    const client = fixture.client();
    fixture.hold();
    fixture.cluster.fence(1);
    fixture.isHealthy = false;
    expect(await client.connect({ lastZxidSeen: BigInt(fixture.cluster.zxid) })).toBeUndefined();
    await fixture.time.advance(1_900);
    fixture.release();
    await fixture.time.resolve(client.settled());
    expect([client.connected(), client.isClosed]).toEqual([undefined, true]);
  });

  it('does not resume a session that was closed during the wait', async () => {
    const fixture = await ShimFixture.started();
    const elsewhere = await fixture.beside();
    const owner = elsewhere.client();
    const { sessionId, password } = (await owner.connect())!;
    fixture.hold();
    fixture.cluster.fence(1);
    const late = fixture.client();
    expect(await late.connect({ sessionId, password, lastZxidSeen: BigInt(fixture.cluster.zxid) })).toBeUndefined();
    await owner.write('closeSession');
    fixture.release();
    await fixture.time.resolve(late.settled());
    expect(late.connected()).toEqual(EXPIRED);
  });

  it.each([1_000n, 1n << 60n])(
    'disconnects, without a response, a client that has seen zxid %s',
    async (lastZxidSeen) => {
      const fixture = await ShimFixture.started();
      const client = fixture.client();
      expect(await client.connect({ lastZxidSeen })).toBeUndefined();
      await fixture.time.advance(2_100);
      await fixture.time.resolve(client.settled());
      expect([client.connected(), client.isClosed]).toEqual([undefined, true]);
    },
  );

  it('during an election waits for the next controller', async () => {
    const fixture = await ShimFixture.started();
    fixture.cluster.isReachable = false;
    const client = fixture.client();
    expect(await client.connect()).toBeUndefined();
    await fixture.time.advance(700);
    expect(client.isClosed).toBe(false);
    fixture.cluster.isReachable = true;
    await fixture.time.resolve(client.settled());
    expect(client.connected()).toMatchObject({ timeoutMs: 6_000 });
    await fixture.time.advance(300);
    expect((await client.write('create', bodyOf.create('/a'))).error).toBe(0);
  });

  it('during a long election disconnects the client after a bounded wait', async () => {
    const fixture = await ShimFixture.started();
    fixture.cluster.isReachable = false;
    const client = fixture.client();
    await client.connect();
    await fixture.time.advance(1_100);
    expect([client.connected(), client.isClosed]).toEqual([undefined, true]);
  });

  it('closes a connection whose first packet is not a ConnectRequest', async () => {
    const fixture = await ShimFixture.started();
    const client = fixture.client();
    client.sendPacket(Buffer.from('nonsense'));
    expect(client.isClosed).toBe(true);
  });

  it('times out if the client sends nothing', async () => {
    const fixture = await ShimFixture.started();
    const mute = fixture.client();
    await fixture.time.advance(9_900);
    expect(mute.isClosed).toBe(false);
    await fixture.time.advance(300);
    expect(mute.isClosed).toBe(true);
  });
});
