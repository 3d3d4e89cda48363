import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

const NO_AUTH = -102;
const AUTH_FAILED = -115;
const LOGIN_REQUIRED = -124;

/** A SASL step that accepts any non-empty user name. */
const step = (user: string) =>
  Promise.resolve(user === '' ? { rejection: 'unknown user' } : { reply: '', proven: { user } });
const shim = (isRequired: boolean) => ShimFixture.started({}, { isRequired, begin: () => step });

describe('when SASL is required', () => {
  it('an unauthenticated write never reaches the controller, and closes the connection', async () => {
    const fixture = await shim(true);
    const client = await fixture.connected();
    const { zxid } = fixture.cluster;
    expect((await client.write('create', bodyOf.create('/a'))).error).toBe(LOGIN_REQUIRED);
    expect([client.isClosed, fixture.cluster.zxid]).toEqual([true, zxid]);
  });

  it('a resumed session must authenticate again', async () => {
    const fixture = await shim(true);
    const first = fixture.client();
    const { sessionId = 0n, password = Buffer.alloc(0) } = (await first.connect()) ?? {};
    await first.write('sasl', bodyOf.token('ann'));
    expect(first.watch('getChildren', '/')).toBe(0);
    const second = await fixture.connected({ sessionId, password });
    expect(second.watch('getChildren', '/')).toBe(LOGIN_REQUIRED);
  });

  it('a client must authenticate within ten seconds, even if it keeps sending', async () => {
    const fixture = await shim(true);
    const ann = await fixture.connected();
    const anonymous = await fixture.connected();
    await ann.write('sasl', bodyOf.token('ann'));
    const closed = [];
    for (let second = 1; second <= 11; second += 1) {
      for (const client of [ann, anonymous]) client.send('auth', bodyOf.auth('ip', ''));
      await fixture.time.advance(990);
      if (second >= 10) closed.push([ann.isClosed, anonymous.isClosed].join());
    }
    expect(closed).toEqual(['false,false', 'false,true']);
  });

  it('no four-letter word reveals znodes, sessions or clients', async () => {
    const { server, logins } = await shim(true);
    expect(server.runFourLetterWord('ruok', logins)).toBe('imok');
    for (const word of ['dump', 'cons', 'stat', 'wchc', 'wchp', 'conf', 'envi'])
      expect(server.runFourLetterWord(word, logins)).toContain('not in the whitelist');
  });
});

describe('when SASL is optional', () => {
  it('a user can protect its znodes from unauthenticated clients', async () => {
    const fixture = await shim(false);
    const ann = await fixture.connected();
    const anonymous = await fixture.connected();
    await ann.write('sasl', bodyOf.token('ann'));
    await ann.write('create', bodyOf.create('/a'));
    await ann.write('setAcl', bodyOf.acl('/a', 31, 'sasl', 'ann'));
    expect([ann.watch('getData', '/a'), anonymous.watch('getData', '/a')]).toEqual([0, NO_AUTH]);
  });

  it('failed authentication closes the connection', async () => {
    const client = await (await shim(false)).connected();
    expect([(await client.write('sasl', bodyOf.token(''))).error, client.isClosed]).toEqual([AUTH_FAILED, true]);
  });
});
