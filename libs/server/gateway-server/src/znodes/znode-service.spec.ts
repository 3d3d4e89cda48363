import type { AclEntry, MetadataRecord } from '@milena/metadata';
import { Access } from '@milena/security';
import type { GatewayContext } from '../gateway-context';
import { GatewayFixture } from '../testing/gateway-fixture';
import { znodeViewer } from './znode-viewer';

const OWNER: AclEntry = { permissions: 31, scheme: 'digest', id: 'bob:hash' };
const READABLE = [OWNER, { permissions: 1, scheme: 'world', id: 'anyone' }];

const created = (path: string, acl: readonly AclEntry[], lifetime = {}): MetadataRecord => ({
  type: 'ZnodeTransactionRecord',
  timeMs: 1,
  changes: [{ kind: 'create', path, data: Buffer.from('x'), acl, lifetime }],
});

const start = (...more: MetadataRecord[]) =>
  GatewayFixture.with([
    { type: 'ZookeeperSessionRecord', timeoutMs: 6_000, attachment: 1, password: Buffer.from('secret') },
    created('/app', READABLE),
    created('/app/lock', READABLE, { sessionId: 0 }),
    created('/app/private', [OWNER]),
    created('/app/private/lock', READABLE, { sessionId: 0 }),
    ...more,
  ]);

it('returns a readable znode without password hashes, and denies a protected one', async () => {
  const fixture = await start();
  expect((await fixture.call('ZnodeService/GetZnode', { path: '/app/lock' }))['znode']).toMatchObject({
    data: 'eA==',
    stat: { czxid: '3', ephemeralOwner: '0x100000000000000' },
    acl: [
      { id: 'bob:x', permissions: 'cdrwa' },
      { id: 'anyone', permissions: 'r' },
    ],
  });
  for (const method of ['GetZnode', 'ListZnodes']) {
    const code = async (path: string) => (await fixture.call(`ZnodeService/${method}`, { path })).failure?.code;
    expect(await code('/app/private')).toBe('CLUSTER_AUTHORIZATION_FAILED');
    expect(await code('/missing')).toBe('RESOURCE_NOT_FOUND');
    expect(await code('app')).toBe('INVALID_REQUEST');
  }
});

it('pages children whatever the length of their names, without the stat of a protected one', async () => {
  const long = ['a', 'b'].map((last) => `/app/${'z'.repeat(9_000)}${last}`);
  const fixture = await start(...long.map((path) => created(path, READABLE)), created('/app/~', READABLE));
  const listed: unknown[] = [];
  for (let pageToken: unknown = ''; pageToken !== undefined;) {
    const page = await fixture.call('ZnodeService/ListZnodes', { path: '/app', pageSize: 1, pageToken });
    for (const { path, stat } of page['znodes'] as { path: string; stat?: object }[])
      listed.push([path, stat !== undefined]);
    pageToken = page['nextPageToken'];
  }
  expect(listed).toEqual([
    ['/app/lock', true],
    ['/app/private', false],
    ...long.map((path) => [path, true]),
    ['/app/~', true],
  ]);
});

it('lists a session without the ephemeral znodes below a protected one', async () => {
  const { sessions } = await (await start()).call('ZnodeService/ListSessions');
  expect(sessions).toEqual([
    { sessionId: '0x100000000000000', timeout: '6s', ephemeralCount: 2, ephemeralPaths: ['/app/lock'] },
  ]);
});

it('makes only an authenticated principal of super.users a super user', () => {
  const context = { server: { string: () => 'User:admin;User:ANONYMOUS' } } as unknown as GatewayContext;
  const isSuper = (principal: string) =>
    znodeViewer(context, { principal, remoteAddress: '', access: new Access() }).isSuperUser;
  expect(['User:admin', 'User:ANONYMOUS', 'User:bob'].map(isSuper)).toEqual([true, false, false]);
});

it('shows the metadata that brokers in ZooKeeper mode have stored only with CLUSTER_ACTION', async () => {
  const fixture = new GatewayFixture({ 'authorizer.class.name': 'any' });
  const acl = {
    type: 'AccessControlEntryRecord',
    resourceType: 'CLUSTER',
    resourceName: 'kafka-cluster',
    patternType: 'LITERAL',
    principal: 'User:*',
    host: '*',
    permissionType: 'ALLOW',
  } as const;
  const stored = ['', '/brokers', '/brokers/ids', '/config', '/config/users', '/config/users/ann', '/config/app'];
  const paths = [...stored.map((path) => `/kafka${path}`), '/app', '/app/config', '/app/config/users'];
  fixture.log.commit([{ ...acl, operation: 'DESCRIBE' }, ...paths.map((path) => created(path, READABLE))]);
  await fixture.pollReadiness(2);
  const denied = async (method: string) => {
    const found = [];
    for (const path of [...paths, '/kafka/config/users/absent']) {
      const { failure } = await fixture.call(`ZnodeService/${method}`, { path });
      if (failure?.code === 'CLUSTER_AUTHORIZATION_FAILED') found.push(path.slice('/kafka'.length));
    }
    return found;
  };
  for (const method of ['GetZnode', 'ListZnodes'])
    expect(await denied(method)).toEqual([
      '/brokers/ids',
      '/config/users',
      '/config/users/ann',
      '/config/users/absent',
    ]);
  fixture.log.commit([{ ...acl, operation: 'CLUSTER_ACTION' }]);
  await fixture.pollReadiness(2);
  expect(await denied('GetZnode')).toEqual([]);
});
