import { createHash } from 'node:crypto';
import type { RecordingZookeeperClient, RecordingSession } from '../recording-zookeeper-client.ts';

const digestOf = (credentials: string) =>
  `${credentials.split(':')[0]}:${createHash('sha1').update(credentials).digest('base64')}`;
const entry = (permissions: number, scheme: string, id: string) => ({ permissions, scheme, id });
const anyone = (permissions: number) => [entry(permissions, 'world', 'anyone')];
const ann = 'ann:secret';

/** The ACLs to try, by description. */
const lists = {
  empty: [],
  null: null,
  digest: [entry(31, 'digest', digestOf(ann))],
  'a digest that is none': [entry(31, 'digest', 'ann')],
  'a digest with three parts': [entry(31, 'digest', 'a:b:c')],
  auth: [entry(31, 'auth', '')],
  'auth with an id': [entry(3, 'auth', 'ignored')],
  address: [entry(31, 'ip', '127.0.0.1')],
  'a range': [entry(31, 'ip', '127.0.0.0/8')],
  'another range': [entry(31, 'ip', '10.0.0.0/8')],
  'a range too long': [entry(31, 'ip', '127.0.0.1/33')],
  'no address': [entry(31, 'ip', 'localhost')],
  IPv6: [entry(31, 'ip', '::1')],
  'an IPv6 range': [entry(31, 'ip', 'fe80::/10')],
  nobody: [entry(31, 'world', 'nobody')],
  'no permission': anyone(0),
  'too many permissions': anyone(63),
  'permissions below 0': anyone(-1),
  'an unknown scheme': [entry(31, 'unknown', 'x')],
  'no scheme': [entry(31, '', '')],
  twice: [...anyone(1), ...anyone(1)],
  'twice, differently': [...anyone(1), ...anyone(2)],
  'one of two wrong': [...anyone(31), entry(31, 'world', 'nobody')],
  x509: [entry(31, 'x509', 'CN=ann')],
  sasl: [entry(31, 'sasl', 'ann')],
  super: [entry(31, 'super', 'ann')],
};

export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  const b = await server.session('b');
  await a.request('whoAmI');
  await a.request('auth', { scheme: 'digest', auth: ann });
  await a.request('whoAmI');
  for (const [what, acl] of Object.entries(lists))
    for (const [name, session] of Object.entries({ a, b })) {
      const path = `~/${what} by ${name}`;
      await session.request('create', path, { acl });
      await a.request('getACL', path);
      await b.request('getACL', path);
    }
  await permissions(a, b);
  await changes(a, b);
  await identities(server, b);
}

/** What each single permission allows on a znode and its children. */
async function permissions(a: RecordingSession, b: RecordingSession) {
  for (const permission of [1, 2, 4, 8, 16]) {
    const path = `~/only${permission}`;
    await a.request('create', path);
    await a.request('create', `${path}/child`);
    await a.request('setACL', path, { acl: [...anyone(permission), entry(31, 'digest', digestOf(ann))] });
    for (const operation of [
      'getData',
      'getChildren',
      'getChildren2',
      'exists',
      'getACL',
      'setData',
      'getAllChildrenNumber',
    ])
      await b.request(operation, path);
    await b.request('create', `${path}/new`);
    await b.request('delete', `${path}/child`);
    await b.request('multi', { steps: [['check', { path }]] });
    await b.request('multiRead', {
      steps: [
        ['getData', { path }],
        ['getChildren', { path }],
      ],
    });
    await b.request('setACL', path, { acl: anyone(permission) });
    await b.request('delete', path);
  }
}

async function changes(a: RecordingSession, b: RecordingSession) {
  await a.request('create', '~/v');
  await a.request('setACL', '~/v', { acl: anyone(31), version: 0 });
  await a.request('setACL', '~/v', { acl: anyone(31), version: 0 });
  await a.request('setACL', '~/v', { acl: anyone(17), version: 1 });
  await a.request('setACL', '~/v', { acl: [] });
  await a.request('setACL', '~/none');
  await b.request('setData', '~/v');
  // A client without READ permission gets no watch events.
  await a.request('create', '~/hidden');
  await b.request('exists', '~/hidden', { watch: 1 });
  await a.request('setACL', '~/hidden', { acl: [entry(31, 'digest', digestOf(ann))] });
  await a.request('setData', '~/hidden');
  await b.request('ping');
  await b.request('exists', '~/hidden');
  await b.request('exists', '~/hidden/none');
  await a.request('delete', '~/hidden');
  await b.request('ping');
}

/** Adding further identities to a connection, valid and invalid. */
async function identities(server: RecordingZookeeperClient, b: RecordingSession) {
  await b.request('auth', { scheme: 'digest', auth: 'bob:1' });
  await b.request('auth', { scheme: 'digest', auth: 'bob:2' });
  await b.request('auth', { scheme: 'digest', auth: 'bob:2' });
  await b.request('whoAmI');
  await b.request('create', '~/bobs', { acl: [entry(31, 'auth', '')] });
  await b.request('getACL', '~/bobs');
  for (const [scheme, auth] of Object.entries({
    unknown: 'x',
    world: 'anyone',
    ip: '10.0.0.1',
    '': '',
    digest: 'nobody',
  })) {
    const session = await server.session(`with ${scheme || 'no'}`);
    await session.request('auth', { scheme, auth });
    await session.request('whoAmI');
  }
}
