import { bodyOf, readChildren, readData } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

const EPHEMERAL = 1;
const NO_NODE = -101;
const NO_AUTH = -102;

describe('a write', () => {
  it('is acknowledged once the tree has it, and later reads see it', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    fixture.hold();
    client.send('create', bodyOf.create('/a'));
    await fixture.time.advance(50);
    client.send('ping', undefined, -2);
    expect(client.replies()).toMatchObject([{ xid: -2, error: 0 }]);
    client.send('getChildren', bodyOf.watchable('/'));
    await fixture.time.advance(50);
    expect(client.takeReceived()).toEqual([]);
    fixture.release();
    await fixture.time.settle();
    const [created, read] = client.replies();
    expect([created, read]).toMatchObject([
      { xid: 1, zxid: fixture.cluster.zxid, error: 0 },
      { xid: 2, zxid: fixture.cluster.zxid, error: 0 },
    ]);
    expect(readChildren(read!.body)).toContain('a');
  });

  it('lets only one read queue behind it, because a read response may be large', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    fixture.hold();
    client.send('create', bodyOf.create('/a'));
    await fixture.time.resolve(client.settled(), 0);
    client.send('getData', bodyOf.watchable('/a'));
    await expect(fixture.time.resolve(client.settled(), 100)).rejects.toThrow();
    fixture.release();
    await fixture.time.resolve(client.settled(), 0);
    expect(client.replies()).toMatchObject([{ error: 0 }, { error: 0 }]);
  });

  it('notifies watchers before the writer gets its reply', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    expect(client.watch('exists', '/a')).toBe(NO_NODE);
    client.send('create', bodyOf.create('/a'));
    await fixture.time.settle();
    expect(client.takeReceived()).toEqual(['NodeCreated /a', `reply 2 zxid ${fixture.cluster.zxid} error 0`]);
  });

  it('between a read and the watch that it sets is reported, whichever client made it', async () => {
    const fixture = await ShimFixture.started();
    const reader = await fixture.connected();
    const writer = await (await fixture.beside()).connected();
    await writer.write('create', bodyOf.create('/a'));
    fixture.hold();
    await writer.write('delete', bodyOf.version('/a', -1));
    expect(reader.watch('getData', '/a')).toBe(0);
    fixture.release();
    expect(reader.takeReceived()).toEqual(['NodeDeleted /a']);
  });

  it('is batched with queued writes: 10,000 take fewer than a hundred calls, in order and within limits', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    fixture.cluster.responseDelayMs = 1;
    for (let index = 0; index < 10_000; index += 1) {
      client.send('create', bodyOf.create(`/n${index}`));
      if (index === 255) expect(fixture.server.runFourLetterWord('mntr')).toContain('zk_outstanding_requests\t256\n');
      await fixture.time.resolve(client.settled());
    }
    await fixture.time.advance(10);
    const replies = client.replies();
    expect(replies.map(({ xid }) => xid)).toEqual(Array.from({ length: 10_000 }, (_, index) => index + 1));
    expect(replies.every(({ error }) => error === 0)).toBe(true);
    expect(fixture.cluster.writes.length).toBeLessThan(100);
  });

  it('is batched across clients: 500 clients need only a few calls, and each gets its own replies', async () => {
    const fixture = await ShimFixture.started();
    const clients = await Promise.all(Array.from({ length: 500 }, () => fixture.connected()));
    fixture.cluster.responseDelayMs = 1;
    for (const [index, client] of clients.entries()) {
      client.send('create', bodyOf.create(`/n${index}`));
      client.send('delete', bodyOf.version(`/m${index}`, -1));
    }
    await fixture.time.advance(50);
    for (const client of clients)
      expect(client.replies().map(({ xid, error }) => [xid, error])).toEqual([
        [1, 0],
        [2, NO_NODE],
      ]);
    expect(fixture.cluster.writes.length).toBeLessThan(12);
    expect(Math.max(...fixture.cluster.writes)).toBe(128);
  });

  it('is still applied, in a later call, if other clients fill the current one', async () => {
    const fixture = await ShimFixture.started();
    const clients = [await fixture.connected(), await fixture.connected(), await fixture.connected()];
    fixture.cluster.responseDelayMs = 1;
    const data = 'x'.repeat(2 * 1024 * 1024);
    for (const [index, client] of clients.entries()) client.send('create', bodyOf.create(`/n${index}`, 0, { data }));
    await fixture.time.advance(10);
    for (const client of clients) expect(client.replies()).toMatchObject([{ error: 0 }]);
  });

  it('does not fail with the write of a client whose session ended', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    const gone = await fixture.connected();
    // The id of the newer session.
    const sessionId = Math.max(...[...fixture.cluster.znodes.sessions()].map(({ id }) => id));
    fixture.cluster.append([{ type: 'EndZookeeperSessionRecord', sessionId }]);
    for (const each of [gone, client]) each.send('create', bodyOf.create('/a'));
    await fixture.time.settle();
    expect([gone.isClosed, gone.replies(), client.isClosed]).toEqual([true, [], false]);
    expect(client.replies()).toMatchObject([{ error: 0 }]);
  });

  it('is retried while the controller throttles calls', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    fixture.cluster.busyCalls = 3;
    client.send('create', bodyOf.create('/a'));
    await fixture.time.advance(100);
    expect(client.replies()).toEqual([]);
    await fixture.time.advance(100);
    expect(client.replies()).toMatchObject([{ error: 0 }]);
  });

  it('that is in flight when the session is closed leaves nothing behind', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    const witness = await fixture.connected();
    fixture.cluster.responseDelayMs = 20;
    client.send('create', bodyOf.create('/first', EPHEMERAL));
    client.send('create', bodyOf.create('/second', EPHEMERAL));
    client.send('closeSession');
    client.send('create', bodyOf.create('/third'));
    await fixture.time.advance(100);
    expect(client.replies().map(({ xid, error }) => [xid, error])).toEqual([
      [1, 0],
      [2, 0],
      [3, 0],
    ]);
    expect(client.isClosed).toBe(true);
    for (const path of ['/first', '/second', '/third']) {
      expect(witness.request('exists', bodyOf.watchable(path)).error).toBe(NO_NODE);
    }
  });

  it('whose client disconnects in the meantime does not affect other clients', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    const witness = await fixture.connected();
    fixture.cluster.responseDelayMs = 20;
    client.send('create', bodyOf.create('/a'));
    client.hangUp();
    await fixture.time.advance(100);
    expect(client.replies()).toEqual([]);
    expect(witness.request('exists', bodyOf.watchable('/a')).error).toBe(0);
  });

  it('without a response from the controller closes the connection, because its outcome is unknown', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected({ timeoutMs: 3_000 });
    // Renewals still succeed and the client is not idle, so only the write's timeout can close the connection.
    fixture.cluster.busyCalls = Infinity;
    client.send('create', bodyOf.create('/a'));
    await fixture.time.advance(2_800);
    client.send('exists', bodyOf.watchable('/a'));
    expect(client.isClosed).toBe(false);
    await fixture.time.advance(400);
    expect([client.replies(), client.isClosed]).toEqual([[], true]);
  });
});

describe('an access control list', () => {
  const ann = bodyOf.auth('digest', 'ann:secret');

  it('admits clients that know the password, for reads, watches and writes', async () => {
    const fixture = await ShimFixture.started();
    const owner = await fixture.connected();
    const anonymous = await fixture.connected();
    owner.request('auth', ann, -4);
    await owner.write('create', bodyOf.create('/hers'));
    expect(anonymous.watch('getData', '/hers')).toBe(0);
    expect((await owner.write('setAcl', bodyOf.acl('/hers', 31, 'auth', ''))).error).toBe(0);
    for (const read of ['exists', 'getData', 'getChildren', 'getChildren2'] as const) {
      expect(anonymous.watch(read, '/hers')).toBe(NO_AUTH);
    }
    for (const read of ['getAcl', 'getAllChildrenNumber'] as const) {
      expect(anonymous.request(read, bodyOf.path('/hers')).error).toBe(NO_AUTH);
    }
    expect(readData(owner.request('getData', bodyOf.watchable('/hers')).body).data).toEqual(Buffer.from('x'));
    await owner.write('delete', bodyOf.version('/hers', -1));
    expect(anonymous.takeReceived()).toEqual([]);
  });

  it('is returned without the password hash to a client without the admin permission', async () => {
    const fixture = await ShimFixture.started();
    const owner = await fixture.connected();
    const reader = await fixture.connected();
    owner.request('auth', ann, -4);
    reader.request('auth', bodyOf.auth('digest', 'ann:secret'), -4);
    await owner.write('create', bodyOf.create('/hers'));
    await owner.write('setAcl', bodyOf.acl('/hers', 1, 'auth', ''));
    const { body } = reader.request('getAcl', bodyOf.path('/hers'));
    expect(body.bytes(body.remaining).toString('latin1')).toContain('ann:x');
  });
});
