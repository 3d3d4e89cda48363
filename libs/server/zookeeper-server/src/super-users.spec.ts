import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

const NO_AUTH = -102;
const INVALID_ACL = -114;
const AUTH_FAILED = -115;
const ALL = 31;
const reopenRoot = bodyOf.acl('/', ALL, 'world', 'anyone');

/** A shim whose root only mallory can use. SASL accepts any user name. */
async function lockedShim() {
  const begin = () => (user: string) => Promise.resolve({ reply: '', proven: { user } });
  const fixture = await ShimFixture.started({ superUsers: 'User:admin; User:ANONYMOUS' }, { isRequired: false, begin });
  const connect = async ({ certificate, sasl }: { certificate?: string; sasl?: string }) => {
    const client = fixture.client(certificate && `User:${certificate}`);
    await client.connect();
    if (sasl !== undefined) await client.write('sasl', bodyOf.token(sasl));
    return client;
  };
  const mallory = await connect({ certificate: 'mallory' });
  expect((await mallory.write('setAcl', bodyOf.acl('/', ALL, 'x509', 'mallory'))).error).toBe(0);
  return connect;
}

describe('super.users', () => {
  it.each([{ certificate: 'admin' }, { sasl: 'admin' }])('lets %j read and repair a locked root', async (identity) => {
    const connect = await lockedShim();
    const admin = await connect(identity);
    const ann = await connect({ certificate: 'ann', sasl: 'ann' });
    expect([admin.watch('getChildren', '/'), ann.watch('getChildren', '/')]).toEqual([0, NO_AUTH]);
    expect((await admin.write('setAcl', reopenRoot)).error).toBe(0);
    expect((await ann.write('create', bodyOf.create('/a'))).error).toBe(0);
  });

  it('cannot be claimed with addAuth, and does not apply to unauthenticated clients', async () => {
    const connect = await lockedShim();
    const client = await connect({ certificate: 'ann' });
    client.request('auth', bodyOf.auth('digest', 'admin:secret'));
    client.request('auth', bodyOf.auth('x509', 'admin'));
    for (const each of [client, await connect({})])
      expect((await each.write('setAcl', reopenRoot)).error).toBe(NO_AUTH);
    for (const scheme of ['super', 'sasl', 'x509'])
      expect((await connect({})).request('auth', bodyOf.auth(scheme, 'admin')).error).toBe(AUTH_FAILED);
  });

  it("never appears in an ACL, and does not allow changes to Kafka's metadata", async () => {
    const admin = await (await lockedShim())({ certificate: 'admin' });
    expect((await admin.write('setAcl', bodyOf.acl('/', ALL, 'super', ''))).error).toBe(INVALID_ACL);
    expect((await admin.write('setAcl', bodyOf.acl('/', ALL, 'auth', ''))).error).toBe(0);
    expect((await admin.write('delete', bodyOf.version('/brokers/ids/1', -1))).error).toBe(NO_AUTH);
  });
});
