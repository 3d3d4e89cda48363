import { bodyOf } from '@milena/zookeeper/testing';
import { ShimScene } from './testing/shim-scene';

const [NO_AUTH, AUTH_FAILED, LOGIN_REQUIRED] = [-102, -115, -124];

/** Whoever says a name is believed. */
const step = (user: string) => Promise.resolve(user === '' ? { refusal: 'nobody' } : { reply: '', proven: { user } });
const shim = (isRequired: boolean) => ShimScene.started({}, { isRequired, begin: () => step });

describe('where clients have to log in', () => {
  it('a write of a stranger reaches no controller, and ends its connection', async () => {
    const scene = await shim(true);
    const client = await scene.connected();
    const { zxid } = scene.cluster;
    expect((await client.write('create', bodyOf.create('/a'))).error).toBe(LOGIN_REQUIRED);
    expect([client.isClosed, scene.cluster.zxid]).toEqual([true, zxid]);
  });

  it('a session that is taken up has to log in again', async () => {
    const scene = await shim(true);
    const first = scene.client();
    const { sessionId = 0n, password = Buffer.alloc(0) } = (await first.connect()) ?? {};
    await first.write('sasl', bodyOf.token('ann'));
    expect(first.watch('getChildren', '/')).toBe(0);
    const second = await scene.connected({ sessionId, password });
    expect(second.watch('getChildren', '/')).toBe(LOGIN_REQUIRED);
  });

  it('a stranger has ten seconds, however much it says', async () => {
    const scene = await shim(true);
    const [ann, stranger] = [await scene.connected(), await scene.connected()];
    await ann.write('sasl', bodyOf.token('ann'));
    const closed = [];
    for (let second = 1; second <= 11; second += 1) {
      for (const client of [ann, stranger]) client.send('auth', bodyOf.auth('ip', ''));
      await scene.time.advance(990);
      if (second >= 10) closed.push([ann.isClosed, stranger.isClosed].join());
    }
    expect(closed).toEqual(['false,false', 'false,true']);
  });

  it('no word tells of znodes, sessions or clients', async () => {
    const { server, logins } = await shim(true);
    expect(server.answerWord('ruok', logins)).toBe('imok');
    for (const word of ['dump', 'cons', 'stat', 'wchc', 'wchp', 'conf', 'envi'])
      expect(server.answerWord(word, logins)).toContain('not in the whitelist');
  });
});

describe('where clients may log in', () => {
  it('a user keeps strangers from its znodes', async () => {
    const scene = await shim(false);
    const [ann, stranger] = [await scene.connected(), await scene.connected()];
    await ann.write('sasl', bodyOf.token('ann'));
    await ann.write('create', bodyOf.create('/a'));
    await ann.write('setAcl', bodyOf.acl('/a', 31, 'sasl', 'ann'));
    expect([ann.watch('getData', '/a'), stranger.watch('getData', '/a')]).toEqual([0, NO_AUTH]);
  });

  it('a login that fails ends its connection', async () => {
    const client = await (await shim(false)).connected();
    expect([(await client.write('sasl', bodyOf.token(''))).error, client.isClosed]).toEqual([AUTH_FAILED, true]);
  });
});
